import { consumerLag } from '@ottla/protocol'
import { partitionKey, type TopicPartition } from '../../consumer/offsets/topic-partition.ts'
import type { PartitionAdmin } from '../partitions.ts'
import { nameOf } from '../results/partition-results.ts'
import type { CommittedOffset } from './group-offsets.ts'

/** A group's committed offset and lag in one partition. */
export interface PartitionLag extends TopicPartition {
  /** `undefined` if the group has not committed an offset. */
  readonly committed: CommittedOffset | undefined
  /** The high watermark; `undefined` if the partition no longer exists, because offsets outlive their topic for a while. */
  readonly endOffset: number | undefined
  /** Never negative; `undefined` unless both offsets are known. */
  readonly lag: number | undefined
}

/** Fetches the end offsets, with one request per leader, and computes each partition's lag. */
export async function measureLag(
  admin: PartitionAdmin,
  offsets: readonly CommittedOffset[],
  others: readonly TopicPartition[],
): Promise<PartitionLag[]> {
  const byPlace = new Map(offsets.map((one) => [partitionKey(one), one]))
  const partitions = new Map([...offsets, ...others].map((one) => [partitionKey(one), nameOf(one)]))
  const ends = await admin.offsets([...partitions.values()].map((one) => ({ ...one, at: 'latest' })))
  return ends.map((end) => {
    if (end.error !== undefined && end.error.errorName !== 'UNKNOWN_TOPIC_OR_PARTITION') throw end.error
    const committed = byPlace.get(partitionKey(end))
    const endOffset = end.error === undefined ? end.offset : undefined
    const lag = committed && endOffset !== undefined ? consumerLag(committed.offset, endOffset) : undefined
    return { ...nameOf(end), committed, endOffset, lag }
  })
}
