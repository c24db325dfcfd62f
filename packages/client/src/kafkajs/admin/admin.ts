import type { ClientPlatform } from '../../client-platform.ts'
import { CoreLink } from '../core-link.ts'
import { EventEmitter } from '../event-emitter.ts'
import { requestEvents } from '../request-events.ts'
import { retrySettings } from '../retry.ts'
import type { Admin, AdminConfig } from '../types/admin.ts'
import type { KafkaConfig, Logger } from '../types/config.ts'
import type { AdminEvents } from '../types/events.ts'
import { aclMethods } from './acls.ts'
import { AdminContext } from './admin-context.ts'
import { configMethods } from './configs.ts'
import { groupMethods } from './groups.ts'
import { offsetMethods } from './offsets.ts'
import { reassignmentMethods } from './reassignments.ts'
import { topicMethods } from './topics.ts'

export interface AdminOptions {
  readonly config: KafkaConfig
  readonly platform: ClientPlatform
  readonly logger: Logger
}

const events: AdminEvents = {
  CONNECT: 'admin.connect',
  DISCONNECT: 'admin.disconnect',
  REQUEST: 'admin.network.request',
  REQUEST_TIMEOUT: 'admin.network.request_timeout',
  REQUEST_QUEUE_SIZE: 'admin.network.request_queue_size',
}

export function createAdmin({ config, platform, logger: rootLogger }: AdminOptions, given: AdminConfig = {}): Admin {
  const { clock } = platform
  const retry = retrySettings(config.retry, given.retry)
  const logger = rootLogger.namespace('Admin')
  const emitter = new EventEmitter({ names: { ...events }, owner: 'admin', clock, logger })
  const observer = requestEvents(emitter, events, clock)
  const link = new CoreLink({ config, retry, platform, logger: rootLogger, observer })
  const context = new AdminContext(link)
  return {
    events,
    on: (name: string, listener: unknown) => emitter.on(name, listener as (event: unknown) => void),
    logger: () => logger,
    async connect() {
      await link.connect()
      emitter.emit(events.CONNECT)
    },
    async disconnect() {
      await link.disconnect()
      emitter.emit(events.DISCONNECT)
    },
    describeCluster: () =>
      context.retrying(async ({ cluster }) => {
        const { brokers, controllerId, clusterId } = await cluster.refresh({ topics: [] })
        return {
          brokers: [...brokers.values()].map(({ id: nodeId, host, port }) => ({ nodeId, host, port })),
          controller: controllerId < 0 ? null : controllerId,
          clusterId: clusterId ?? '',
        }
      }),
    ...topicMethods(context),
    ...offsetMethods(context),
    ...configMethods(context),
    ...groupMethods(context),
    ...aclMethods(context),
    ...reassignmentMethods(context),
  }
}
