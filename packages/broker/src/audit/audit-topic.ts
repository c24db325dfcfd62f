import type { BrokerConfig } from '@ottla/broker-config'
import type { Controller } from '@ottla/controller'
import { imageWhere, type MetadataPublisher } from '@ottla/metadata'
import type { Clock } from '@ottla/platform'
import { KafkaError } from '@ottla/protocol'
import { createTopicsRequest } from '@ottla/protocol/messages'
import { RecordBatchBuilder } from '@ottla/protocol/record'
import { appendToLeader } from '../coordinator/leader-append.ts'
import type { OtherBrokers } from '../coordinator/other-brokers.ts'
import type { Replicas } from '../replica/replicas.ts'

/** The broker services needed to write the audit topic. */
export interface AuditTopicParts {
  readonly controller: Controller
  readonly metadata: MetadataPublisher
  readonly replicas: Pick<Replicas, 'produce'>
  readonly others: Pick<OtherBrokers, 'ask'>
}

export interface AuditTopicOptions extends AuditTopicParts {
  readonly name: string
  readonly clock: Clock
  readonly config: BrokerConfig
}

const TIMEOUT_MS = 10_000
const CREATE_CONTEXT = { apiVersion: 7, principal: 'User:ANONYMOUS' }
const RETENTION_MS = 90 * 24 * 60 * 60 * 1000

/**
 * Appends one record per line, with acks=all, to the partition chosen by this broker's id. A retry may duplicate a
 * line.
 */
export async function appendToTopic(options: AuditTopicOptions, lines: readonly Uint8Array[]): Promise<void> {
  const { name, clock, config, metadata, replicas, others } = options
  const topic = metadata.image.topicsByName.get(name) ?? (await createTopic(options))
  const batch = new RecordBatchBuilder()
  for (const line of lines) batch.append(clock.now(), null, line)
  const brokerId = config.nodeId
  await appendToLeader({ brokerId, replicas, others }, topic, brokerId % topic.partitions.length, batch.buildSync())
}

async function createTopic({ name, clock, config, controller, metadata }: AuditTopicOptions) {
  const settings = {
    'cleanup.policy': 'delete',
    'retention.ms': RETENTION_MS,
    'retention.bytes': -1,
    'max.message.bytes': 1_048_588,
  }
  const configs = Object.entries(settings).map(([setting, value]) => ({ name: setting, value: String(value) }))
  const topic = { name, numPartitions: 1, replicationFactor: config.offsetsTopicReplicationFactor, configs }
  const request = createTopicsRequest.create({ timeoutMs: TIMEOUT_MS, topics: [topic] })
  const { errorCode, errorMessage } = (await controller.createTopics(request, CREATE_CONTEXT)).topics[0]!
  const error = KafkaError.fromCode(errorCode, errorMessage ?? undefined)
  if (error !== undefined && error.errorName !== 'TOPIC_ALREADY_EXISTS') throw error
  const image = await imageWhere({ metadata, clock, timeoutMs: TIMEOUT_MS }, ({ topicsByName }) =>
    topicsByName.has(name),
  )
  if (image === undefined) throw new KafkaError('UNKNOWN_TOPIC_OR_PARTITION', name)
  return image.topicsByName.get(name)!
}
