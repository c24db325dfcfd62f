/** Single steps of `checkPositions`, for callers that have a topic but no position. */
import type { Client } from '../client.ts'
import type { TopicPartition } from '../consumer/offsets/topic-partition.ts'
import { readLogSettings } from './log-settings.ts'
import { PartitionLog } from './partition-log.ts'
import type { LogIdentity } from './position.ts'

/** A `LogIdentity` whose IDs are known. */
export type TopicOrigin = LogIdentity & { readonly clusterId: string; readonly topicId: string }

/** Returns the `restoreEpoch` of each topic. It is unknown without DescribeConfigs, or if the topic is missing. */
export async function readRestoreEpochs(client: Client, topics: readonly string[]): Promise<(number | undefined)[]> {
  const found = await client.retrying(() => readLogSettings(client.cluster, topics))
  return topics.map((topic) => found.get(topic)?.restoreEpoch)
}

/** Returns `delete.retention.ms`, Infinity if the topic is not compacted, or undefined if the settings cannot be read. */
export async function readTombstoneRetention(client: Client, topic: string): Promise<number | undefined> {
  return (await client.retrying(() => readLogSettings(client.cluster, [topic]))).get(topic)?.tombstoneRetentionMs
}

/** Returns the `copyEnd` of a `moved` verdict, or undefined if the partition is not known to be a copy. */
export function findCopyEnd(
  client: Client,
  { topic, partition, offset }: TopicPartition & { readonly offset: number },
  before: Omit<TopicOrigin, 'clusterId'>,
  { topicId, restoreEpoch = -1 }: Omit<TopicOrigin, 'clusterId'>,
): Promise<number | undefined> {
  if (before.topicId === topicId && restoreEpoch <= (before.restoreEpoch ?? -1)) return Promise.resolve(undefined)
  return client.retrying(async () => {
    await client.topic(topic, { fresh: true })
    const { earliest: startOffset, latest: endOffset } = await client.admin.partitions.bounds({ topic, partition })
    const log = new PartitionLog(client.cluster, { topic, partition, topicId, startOffset, endOffset })
    return before.topicId === topicId
      ? Math.max(0, await log.findEpochEnd(restoreEpoch - 1))
      : log.findPromotion(offset)
  })
}
