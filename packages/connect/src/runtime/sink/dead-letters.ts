import type { ConsumedRecord, Producer } from '@ottla/client'
import { ConnectError } from '@ottla/connect-data'
import { messageOf, shorten } from '@ottla/platform'
import { parseConfig } from '../../config/config-def.ts'
import { sinkSettings } from '../../settings/connector-settings.ts'
import { ensureTopic } from '../../storage/ensure-topic.ts'
import { redact, traceOf } from '../redaction.ts'
import type { TaskScope } from '../task-scope.ts'
import type { Failure } from '../tolerance.ts'

const REPLICAS = 'errors.deadletterqueue.topic.replication.factor'
const REASON_LENGTH_MAX = 1_000

/** Writes a failed record to the dead letter queue. */
export type WriteDeadLetter = (failure: Failure<ConsumedRecord>) => Promise<void>

/** Opens the dead letter queue, creating its topic if needed. Returns undefined if the sink has none. */
export async function openDeadLetters(scope: TaskScope): Promise<WriteDeadLetter | undefined> {
  const { spec, clients, counters } = scope
  const config = parseConfig(sinkSettings, spec.connector)
  const name = config['errors.deadletterqueue.topic.name']
  if (name === '') return undefined
  await clients.withAdmin(spec.connector, scope.clientId('dlq-adminclient'), async (client) => {
    const replicasMax =
      spec.connector[REPLICAS] === undefined ? (await client.admin.cluster.describe()).brokers.length : Infinity
    const replicationFactor = Math.min(config[REPLICAS], replicasMax)
    await ensureTopic(client, { name, partitions: 1, replicationFactor }, REPLICAS)
  })
  const producer: Producer = scope.producer({ 'client.id': scope.clientId('dlq-producer'), 'linger.ms': '0' })
  return async (failure) => {
    const { key, value, headers, timestampMs } = failure.item
    const context = config['errors.deadletterqueue.context.headers.enable'] ? contextHeaders(scope, failure) : []
    counters.add('deadLetters')
    try {
      await producer.send(name, {
        key,
        value,
        headers: [...headers, ...context],
        timestampMs: timestampMs < 0 ? undefined : timestampMs,
      })
      scope.host.noteDeadLetter(shorten(redact(messageOf(failure.error), spec.secrets), REASON_LENGTH_MAX))
    } catch (cause) {
      counters.add('deadLetterFailures')
      throw new ConnectError(`a dead letter could not be written to ${name}: ${messageOf(cause)}`, { cause })
    }
  }
}

function contextHeaders({ spec }: TaskScope, { item, stage, error }: Failure<ConsumedRecord>) {
  const errorName = error instanceof Error ? error.name : 'Error'
  const context = {
    topic: item.topic,
    partition: item.partition,
    offset: item.offset,
    'connector.name': spec.connectorName,
    'task.id': spec.taskId,
    stage: stage.name,
    'class.name': stage.className,
    'exception.class.name': error instanceof ConnectError ? error.javaClass : errorName,
    'exception.message': redact(messageOf(error), spec.secrets),
    'exception.stacktrace': traceOf(error, spec.secrets),
  }
  return Object.entries(context).map(([key, value]) => ({ key: `__connect.errors.${key}`, value: String(value) }))
}
