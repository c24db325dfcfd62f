import { type Admin, type Client, succeeded, type TopicMetadata, type TopicPartition } from '@ottla/client'
import { KafkaError } from '@ottla/protocol'
import { findOffsets, type OnGap } from './gaps.ts'
import { partitionName } from './partition-order.ts'

export interface TopicFilter {
  readonly pattern?: RegExp | undefined
  readonly excludeInternal?: boolean | undefined
}

/** Returns the topics that match the filter, sorted by name. */
export async function findTopics(admin: Admin, { pattern, excludeInternal }: TopicFilter): Promise<TopicMetadata[]> {
  const topics = await admin.topics.list()
  return topics.filter(({ name, isInternal }) => (pattern?.test(name) ?? true) && !(isInternal && excludeInternal))
}

/** Returns a topic's metadata, or `undefined` if it does not exist. */
export function findTopic(client: Client, name: string): Promise<TopicMetadata | undefined> {
  return client.topic(name, { fresh: true }).catch((error: unknown) => {
    if (isUnknownTopic(error)) return undefined
    throw error
  })
}

export function isUnknownTopic(error: unknown): boolean {
  return error instanceof KafkaError && error.errorName === 'UNKNOWN_TOPIC_OR_PARTITION'
}

export function topicPartitions(topics: readonly TopicMetadata[]): TopicPartition[] {
  return topics.flatMap(({ name, partitions }) => partitions.map(({ partition }) => ({ topic: name, partition })))
}

/** Returns a topic's metadata with the offsets of each partition and its setting overrides. */
export async function describeTopic(client: Client, topic: TopicMetadata) {
  const [overrides, partitions] = await Promise.all([
    describeOverrides(client, topic),
    Promise.all(
      topic.partitions.map(async (partition) => ({
        ...partition,
        ...(await client.admin.partitions.bounds({ topic: topic.name, partition: partition.partition })),
      })),
    ),
  ])
  return { ...overrides, partitions }
}

/** Like `describeTopic`, but offsets that an outage makes unavailable are `null`, and so are settings that the user may not see. */
export async function describeTopics(client: Client, topics: readonly TopicMetadata[], onGap: OnGap) {
  const overrides = await Promise.all(
    topics.map((topic) =>
      describeOverrides(client, topic).catch((error: unknown) => {
        if (!(error instanceof KafkaError) || error.errorName !== 'TOPIC_AUTHORIZATION_FAILED') throw error
        onGap(`the settings of ${topic.name}`, error)
        return { ...identify(topic), configs: null }
      }),
    ),
  )
  const [starts, ends] = await findOffsets(client, topicPartitions(topics), ['earliest', 'latest'], onGap)
  return topics.map(({ name: topic, partitions }, index) => ({
    ...overrides[index]!,
    partitions: partitions.map((one) => {
      const name = partitionName({ topic, partition: one.partition })
      return { ...one, earliest: starts!.get(name) ?? null, latest: ends!.get(name) ?? null }
    }),
  }))
}

async function describeOverrides({ admin }: Client, topic: TopicMetadata) {
  const [described] = succeeded(await admin.configs.describe([{ type: 'topic', name: topic.name }]))
  const changed = described!.settings.filter(({ source }) => source === 'topic')
  return { ...identify(topic), configs: Object.fromEntries(changed.map(({ name, value }) => [name, value])) }
}

function identify({ name, id, isInternal }: TopicMetadata) {
  return { name, id: id ?? null, isInternal }
}

/**
 * Estimates a topic's record count from its offsets, which overcounts after compaction and transactions. Partitions
 * without a leader are skipped.
 */
export async function estimateRecords(admin: Admin, topic: TopicMetadata): Promise<number> {
  const led = topicPartitions([{ ...topic, partitions: topic.partitions.filter(({ leader }) => leader >= 0) }])
  const [starts, ends] = await Promise.all([
    admin.partitions.offsetsAt(led, 'earliest'),
    admin.partitions.offsetsAt(led, 'latest'),
  ])
  return ends.reduce((sum, end, index) => sum + end - starts[index]!, 0)
}

/** Returns the partitions that have no leader or are under-replicated. */
export function unhealthyPartitions(topics: readonly TopicMetadata[]) {
  return topics.flatMap(({ name: topic, partitions }) =>
    partitions.flatMap(({ partition, leader, replicas, isr }) => {
      const problem = leader < 0 ? 'no leader' : isr.length < replicas.length ? 'under-replicated' : undefined
      return problem === undefined
        ? []
        : [{ topic, partition, problem, leader: leader < 0 ? null : leader, replicas, isr }]
    }),
  )
}
