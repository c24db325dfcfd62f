import type { Uuid } from '@ottla/protocol'
import type { EpochEntry } from '@ottla/storage'

export interface TopicIdPartition {
  readonly topic: string
  readonly topicId: Uuid
  readonly partition: number
}

/** The states of a remote segment. A state's index is its number in the metadata topic. */
export const SEGMENT_STATES = ['copy-started', 'copy-finished', 'delete-started', 'delete-finished'] as const
export type SegmentState = (typeof SEGMENT_STATES)[number]

/** The broker id in the metadata of a restored segment. Its producer ids are those of the lost cluster. */
export const RESTORED_BROKER_ID = -1
/**
 * The broker id of a borrowed segment: one that was restored, but whose objects still belong to the original cluster. The
 * mark is in the metadata because it must outlast the topic and its settings.
 */
export const BORROWED_BROKER_ID = -2

/** One copy of a log segment in remote storage. Each attempt to copy a segment has its own `id`. */
export interface RemoteSegment {
  readonly partition: TopicIdPartition
  readonly id: Uuid
  readonly startOffset: number
  /** The next segment's base offset minus 1, whether or not a record has this offset. */
  readonly endOffset: number
  readonly brokerId: number
  readonly maxTimestampMs: number
  readonly eventTimestampMs: number
  /** The leader epochs of the segment in ascending order, each with its first offset in the segment. */
  readonly epochs: readonly EpochEntry[]
  readonly sizeBytes: number
  /** The bytes that `RemoteStorage.copySegment` returned. */
  readonly customMetadata: Uint8Array | null
  readonly state: SegmentState
  readonly isTxnIndexEmpty: boolean
}

export function topicIdPartitionKey({ topicId, partition }: Omit<TopicIdPartition, 'topic'>): string {
  return `${topicId}:${partition}`
}
