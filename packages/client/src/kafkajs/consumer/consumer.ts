import type { ClientPlatform } from '../../client-platform.ts'
import { describeGroup } from '../cluster/group-description.ts'
import { CoreLink, links } from '../core-link.ts'
import { KafkaJSNonRetriableError } from '../errors.ts'
import { EventEmitter } from '../event-emitter.ts'
import { requestEvents } from '../request-events.ts'
import { retrySettings } from '../retry.ts'
import { withoutNaN } from '../setting-ranges.ts'
import type { KafkaConfig, Logger } from '../types/config.ts'
import type { Consumer, ConsumerConfig } from '../types/consumer.ts'
import type { ConsumerEvents } from '../types/events.ts'
import { ConsumerLifecycle } from './consumer-lifecycle.ts'
import { GroupEvents } from './group-events.ts'
import type { GroupReaders } from './group-readers.ts'
import { OffsetTracker } from './offset-tracker.ts'
import { checkedSeek, offsetToCommit } from './offsets-to-commit.ts'
import type { TopicsToPause } from './paused-partitions.ts'
import { Topics } from './topics.ts'

export interface ConsumerContext {
  readonly config: KafkaConfig
  readonly platform: ClientPlatform
  readonly logger: Logger
  readonly readers: GroupReaders
  readonly isInstrumented?: boolean
}

const events: ConsumerEvents = {
  HEARTBEAT: 'consumer.heartbeat',
  COMMIT_OFFSETS: 'consumer.commit_offsets',
  GROUP_JOIN: 'consumer.group_join',
  FETCH: 'consumer.fetch',
  FETCH_START: 'consumer.fetch_start',
  START_BATCH_PROCESS: 'consumer.start_batch_process',
  END_BATCH_PROCESS: 'consumer.end_batch_process',
  CONNECT: 'consumer.connect',
  DISCONNECT: 'consumer.disconnect',
  STOP: 'consumer.stop',
  CRASH: 'consumer.crash',
  REBALANCING: 'consumer.rebalancing',
  RECEIVED_UNSUBSCRIBED_TOPICS: 'consumer.received_unsubscribed_topics',
  REQUEST: 'consumer.network.request',
  REQUEST_TIMEOUT: 'consumer.network.request_timeout',
  REQUEST_QUEUE_SIZE: 'consumer.network.request_queue_size',
}

export function createConsumer(context: ConsumerContext, config: ConsumerConfig): Consumer {
  const { platform } = context
  const { groupId, sessionTimeout = 30_000, heartbeatInterval = 3_000 } = config ?? {}
  if (!groupId) throw new KafkaJSNonRetriableError('Consumer groupId must be a non-empty string.')
  if (heartbeatInterval >= sessionTimeout) {
    throw new KafkaJSNonRetriableError(
      `Consumer heartbeatInterval (${heartbeatInterval}) must be lower than sessionTimeout (${sessionTimeout}). ` +
        'It is recommended to set heartbeatInterval to approximately a third of the sessionTimeout.',
    )
  }
  const { clock, random } = platform
  const retry = retrySettings(context.config.retry, config.retry)
  const logger = context.logger.namespace('Consumer')
  const emitter = new EventEmitter({ names: { ...events }, owner: 'consumer', clock, logger })
  const tracker = new OffsetTracker()
  const topics = new Topics()
  const ofRequests = requestEvents(emitter, events, clock)
  const ofGroup = new GroupEvents({
    emitter,
    events,
    clock,
    logger,
    groupId,
    tracker,
    metadata: () => (link.isConnected ? link.client.cluster.metadata : undefined),
    topics: () => topics.names,
  })
  const link = new CoreLink({
    config: context.config,
    retry,
    platform,
    logger: context.logger,
    isInstrumented: context.isInstrumented,
    metadataMaxAgeMs: config.metadataMaxAge,
    observer: {
      onSent: (exchange) => ofGroup.onSent(exchange),
      onAnswered(exchange, response, size) {
        ofRequests.onAnswered(exchange, response, size)
        ofGroup.onAnswered(exchange, response)
      },
      onTimedOut: (exchange) => ofRequests.onTimedOut(exchange),
    },
  })
  const lifecycle = new ConsumerLifecycle({
    link,
    config,
    retry,
    clock,
    random,
    logger,
    emitter,
    events,
    tracker,
    topics,
    readers: context.readers,
    rootLogger: context.logger,
    restartOnFailure: config.retry?.restartOnFailure ?? context.config.retry?.restartOnFailure,
  })

  const consumer: Consumer = {
    events,
    on: (name: string, listener: unknown) => emitter.on(name, listener as (event: unknown) => void),
    logger: () => logger,
    async connect() {
      await link.connect()
      emitter.emit(events.CONNECT)
    },
    disconnect: () => lifecycle.disconnect(),
    stop: () => lifecycle.stop(),
    async subscribe(subscription) {
      if (lifecycle.current !== undefined) {
        throw new KafkaJSNonRetriableError('Cannot subscribe to topic while consumer is running')
      }
      await topics.subscribe(subscription, link, config.allowAutoTopicCreation ?? true)
    },
    run: (settings) => lifecycle.run(withoutNaN(settings ?? {}, logger)),
    async commitOffsets(offsets = []) {
      const checked = offsets.map(offsetToCommit)
      const controls = lifecycle.requireCurrent()
      if (checked.length === 0) return
      await controls.started
      const { run } = controls
      if (run === undefined) throw new KafkaJSNonRetriableError('The consumer stopped before it had joined its group')
      await ofGroup.duringManualCommit(checked, () => link.retrying(() => run.core.commit(checked)))
    },
    seek(given) {
      const { offset, ...partition } = checkedSeek(given)
      lifecycle.requireCurrent().seek(partition, offset)
    },
    pause(given = []) {
      const checked = checkedTopics(given, 'pause')
      lifecycle.requireCurrent().pause(checked)
    },
    resume(given = []) {
      const checked = checkedTopics(given, 'resume')
      lifecycle.requireCurrent().resume(checked)
    },
    paused: () => lifecycle.current?.run?.paused ?? [],
    describeGroup: () => link.retrying((client) => describeGroup(client, groupId)),
  }
  links.set(consumer, link)
  return consumer
}

function checkedTopics(given: readonly TopicsToPause[], action: 'pause' | 'resume'): TopicsToPause[] {
  return [...given].map((one) => {
    if (!one?.topic) throw new KafkaJSNonRetriableError(`Invalid topic ${one}`)
    const { topic, partitions } = one
    if (partitions === undefined) return { topic }
    if (!Array.isArray(partitions) || partitions.map(Number).some(Number.isNaN)) {
      const text = `Array of valid partitions required to ${action} specific partitions instead of ${partitions}`
      throw new KafkaJSNonRetriableError(text)
    }
    return { topic, partitions: partitions.map(Number) }
  })
}
