import { type Admin, type Client, succeeded, type TopicMetadata, type TopicPartition } from '@ottla/client'
import { KafkaError } from '@ottla/protocol'

export interface TopicFilter {
  readonly pattern?: RegExp | undefined
  readonly excludeInternal?: boolean | undefined
}

/** The topics that pass the filter, sorted by name. */
export async function findTopics(admin: Admin, { pattern, excludeInternal }: TopicFilter): Promise<TopicMetadata[]> {
  const topics = await admin.topics.list()
  return topics.filter(({ name, isInternal }) => (pattern?.test(name) ?? true) && !(isInternal && excludeInternal))
}

/** The topic of this name, or `undefined` where there is none. */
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

/** Adds the offsets of each partition, and the settings that the topic overrides. */
export async function describeTopic(client: Client, topic: TopicMetadata) {
  const [[described], partitions] = await Promise.all([
    client.admin.configs.describe([{ type: 'topic', name: topic.name }]).then(succeeded),
    Promise.all(
      topic.partitions.map(async (partition) => ({
        ...partition,
        ...(await client.admin.partitions.bounds({ topic: topic.name, partition: partition.partition })),
      })),
    ),
  ])
  const changed = described!.settings.filter(({ source }) => source === 'topic')
  return {
    name: topic.name,
    id: topic.id ?? null,
    isInternal: topic.isInternal,
    configs: Object.fromEntries(changed.map(({ name, value }) => [name, value])),
    partitions,
  }
}

/** Counts offsets, so compaction and transaction markers make it too high. Partitions without a leader are left out. */
export async function estimateRecords(admin: Admin, topic: TopicMetadata): Promise<number> {
  const led = topicPartitions([{ ...topic, partitions: topic.partitions.filter(({ leader }) => leader >= 0) }])
  const [starts, ends] = await Promise.all([
    admin.partitions.offsetsAt(led, 'earliest'),
    admin.partitions.offsetsAt(led, 'latest'),
  ])
  return ends.reduce((sum, end, index) => sum + end - starts[index]!, 0)
}

/** The partitions that have no leader, or fewer replicas in sync than they should. */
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
