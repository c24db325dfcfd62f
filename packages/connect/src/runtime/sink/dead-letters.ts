import type { Client, ConsumedRecord, Producer } from '@ottla/client'
import { ConnectError } from '@ottla/connect-data'
import { messageOf, shorten } from '@ottla/platform'
import { KafkaError } from '@ottla/protocol'
import { parseConfig } from '../../config/config-def.ts'
import { sinkSettings } from '../../settings/connector-settings.ts'
import { ensureTopic } from '../../storage/ensure-topic.ts'
import { redact, traceOf } from '../redaction.ts'
import type { TaskScope } from '../task-scope.ts'
import type { Failure } from '../tolerance.ts'
import type { SinkPartitions } from './sink-partitions.ts'
import { WrittenLetters } from './written-letters.ts'

const REPLICAS = 'errors.deadletterqueue.topic.replication.factor'
const REASON_LENGTH_MAX = 1_000

export interface DeadLetters {
  readonly written: WrittenLetters
  /** Writes a failed record to the dead letter queue, unless it is there already. */
  write(failure: Failure<ConsumedRecord>): Promise<void>
}

/** Opens the dead letter queue, creating its topic if needed. Returns undefined if the sink has none. */
export async function openDeadLetters(scope: TaskScope, partitions: SinkPartitions): Promise<DeadLetters | undefined> {
  const { spec, brokers, counters } = scope
  const config = parseConfig(sinkSettings, spec.connector)
  const name = config['errors.deadletterqueue.topic.name']
  if (name === '') return undefined
  const described = await scope.withAdmin('dlq-adminclient', async (client) => {
    const replicasMax =
      spec.connector[REPLICAS] === undefined ? (await client.admin.cluster.describe()).brokers.length : Infinity
    const replicationFactor = Math.min(config[REPLICAS], replicasMax)
    await ensureTopic(client, { name, partitions: 1, replicationFactor }, REPLICAS)
    return scope.retrying(() => client.topic(name, { allowAutoTopicCreation: false }))
  })
  const written = new WrittenLetters(scope, partitions, described.id ?? name)
  const producer: Producer = scope.producer({ 'client.id': scope.clientId('dlq-producer'), 'linger.ms': '0' })
  // Without the first check, a missing login or ACL would show only at the first bad record.
  let isChecked = false
  let pendingCount = 0
  let hasWritten = false
  brokers.watch('producer', {
    effect: `the sink cannot write dead letters to ${name}, so a bad record stops it`,
    isInDoubt: () => {
      isChecked ||= hasWritten
      const isStalled = pendingCount > 0 && !hasWritten
      hasWritten = false
      return !isChecked || isStalled
    },
    inspect: async (client) => {
      await checkWritable(client, name)
      isChecked = true
      return undefined
    },
  })
  const write: DeadLetters['write'] = async (failure) => {
    if (written.has(failure.item)) return
    const { key, value, headers, timestampMs } = failure.item
    const context = config['errors.deadletterqueue.context.headers.enable'] ? contextHeaders(scope, failure) : []
    counters.add('deadLetters')
    pendingCount += 1
    try {
      await producer.send(name, {
        key,
        value,
        headers: [...headers, ...context],
        timestampMs: timestampMs < 0 ? undefined : timestampMs,
      })
      hasWritten = true
      written.add(failure.item)
      scope.host.noteDeadLetter(shorten(redact(messageOf(failure.error), spec.secrets), REASON_LENGTH_MAX))
    } catch (cause) {
      counters.add('deadLetterFailures')
      const error = new ConnectError(`a dead letter could not be written to ${name}: ${messageOf(cause)}`, { cause })
      throw brokers.explain('producer', error)
    } finally {
      pendingCount -= 1
    }
  }
  return { written, write }
}

/** Throws if the brokers say that the client may not write to the topic. */
async function checkWritable({ admin }: Client, name: string): Promise<void> {
  const [topic] = await admin.topics.describe([name], { includeAuthorizedOperations: true })
  const isDenied =
    topic!.error === undefined
      ? topic!.authorizedOperations?.includes('write') === false
      : topic!.error.errorName === 'TOPIC_AUTHORIZATION_FAILED'
  if (isDenied) throw new KafkaError('TOPIC_AUTHORIZATION_FAILED', `the brokers deny access to the topic ${name}`)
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
