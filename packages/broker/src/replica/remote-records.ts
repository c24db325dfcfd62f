import type { TieringReport } from '@ottla/protocol/records'
import type { RemoteBase, TimestampedOffset } from '@ottla/storage'
import type { Partition } from './partition.ts'
import type { FetchFromReplicas, FetchResult, ListOffset } from './replicas.ts'

/** The access of replicas to tiered storage. The implementation is loaded only if tiered storage is on. */
export interface RemoteRecords {
  /**
   * Completes a consumer's fetch: replaces each result with OFFSET_MOVED_TO_TIERED_STORAGE by a read from remote
   * storage, and keeps the total within the fetch's size limit. Returns false if the quota has held the remote
   * reads back, so that the fetch should wait for local records as usual.
   */
  completeFetch(request: FetchFromReplicas, results: FetchResult[]): Promise<boolean>
  /** Takes note of a follower's fetch of an offset that is only in remote storage. */
  noteFollowerMiss(partition: Partition, brokerId: number, fetchOffset: number): void
  /**
   * Looks up a timestamp, the maximum timestamp, the last copied offset or the first offset that is not copied. Rejects
   * with a `KafkaError`.
   */
  findOffset(partition: Partition, request: ListOffset): Promise<TimestampedOffset | undefined>
  /**
   * Finds the state from which a follower continues, after its leader has responded with
   * OFFSET_MOVED_TO_TIERED_STORAGE. Rejects with a `KafkaError`.
   */
  findFollowerBase(partition: Partition): Promise<RemoteBase>
  /** Returns the sizes, the copy lag and the errors of each tiered topic, for the partitions that this broker leads. */
  describeTopics(): TieringReport['topics']
  /** Returns false if this broker has read a partition's remote metadata, and no segment begins below `offset`. */
  mayHaveRecordsBelow(partition: Partition, offset: number): boolean
  /**
   * Whether a follower may give up the records below `offset`, its leader's start. It may if no finished copy begins
   * below it, according to all metadata that was recorded before the call. A copy that contains the offset stays in the
   * store, so then the leader is asked. Rejects with a `KafkaError`.
   */
  isDeletedBelow(partition: Partition, offset: number): Promise<boolean>
}
