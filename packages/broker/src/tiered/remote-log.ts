import type { Clock, Logger } from '@ottla/platform'
import type { Uuid } from '@ottla/protocol'
import { AbortAudit, type ClosedSegment, type PartitionLog } from '@ottla/storage'
import {
  findSharedRange,
  type RemotePartition,
  type RemoteSegment,
  type SegmentFilter,
  type TopicIdPartition,
} from '@ottla/tiered-storage'
import type { Partition } from '../replica/partition.ts'
import { FollowerChase } from './follower-chase.ts'
import type { MetadataTopic } from './metadata/metadata-topic.ts'

/** A remote segment, with the offset up to which it has the same records as this replica. */
export interface MatchingSegment {
  readonly segment: RemoteSegment
  /** Exclusive. It is below the segment's end if an unclean election has replaced the segment's last records. */
  readonly endOffset: number
}

/**
 * One replica's view of its partition's remote segments. Replicas roll their segments at different offsets, and an
 * unclean election puts other records at the same offsets, so the store can hold segments that overlap or contradict
 * each other. The replica's leader epochs decide which of them count.
 */
export class RemoteLog {
  readonly partition: Partition
  readonly id: TopicIdPartition
  readonly chase: FollowerChase
  readonly abortAudit: AbortAudit
  /**
   * Whether this follower may delete local segments that the metadata lists as copied. It is false for a while after
   * tiering was turned off and on, because the leader may have deleted those copies in between.
   */
  isTrusted = true
  /** Whether `remote.copy.lag.*` held back the next segment when the copier last checked it. */
  isCopyDelayed = false
  readonly #metadata: MetadataTopic
  readonly #condemned: Pick<ReadonlySet<Uuid>, 'has'>
  #lastCopiedOffset = -1

  /** `condemned` has the ids of the segments that this broker has decided to delete. */
  constructor(
    partition: Partition,
    { metadata, clock, failureLogger }: { metadata: MetadataTopic; clock: Clock; failureLogger: Logger },
    condemned: Pick<ReadonlySet<Uuid>, 'has'>,
  ) {
    this.partition = partition
    this.id = { topic: partition.topic, topicId: partition.topicId, partition: partition.partition }
    this.#metadata = metadata
    this.#condemned = condemned
    this.chase = new FollowerChase(clock)
    this.abortAudit = new AbortAudit((markerOffset) =>
      failureLogger.warn({ ...this.id, markerOffset }, 'the transaction index lacks an abort; taken from the batches'),
    )
    const mayDeleteLocal = () => (partition.isLeader ? !this.chase.keepsLocalSegments : this.isTrusted)
    partition.log.copiedEndOffset = () => (mayDeleteLocal() ? this.copiedEndOffset : 0)
  }

  get log(): PartitionLog {
    return this.partition.log
  }

  get isLeader(): boolean {
    return this.partition.isOnlineLeader
  }

  get segments(): RemotePartition | undefined {
    return this.#metadata.segmentsOf(this.id)
  }

  /**
   * Whether the partition was restored and not yet taken over. The original cluster may still be running, so this one
   * must neither delete objects nor add any: a later restore would prefer them to the original's newer segments.
   */
  get isBorrowed(): boolean {
    const { partition, segments } = this
    return segments?.isBorrowed === true || (partition.restoredFrom !== undefined && !partition.mayTakeOver)
  }

  /**
   * The offset below which every local record is also in a remote segment that wholly belongs to this log. It is
   * computed from the segments that exist now, without gaps, so a copy that was deleted never counts.
   */
  get copiedEndOffset(): number {
    let offset = this.log.logStartOffset
    for (const { segment, endOffset } of this.matching({ fromOffset: offset })) {
      if (segment.startOffset > offset) break
      if (endOffset > segment.endOffset && !this.#condemned.has(segment.id)) offset = Math.max(offset, endOffset)
    }
    return offset
  }

  /** The closed local segments that are not copied yet. */
  get uncopied(): ClosedSegment[] {
    return this.log.closedSegmentsFrom(this.copiedEndOffset)
  }

  /**
   * Whether replicas would depend on an unfinished copy if it finished now. They would delete their local segments
   * because of it, and no other copy has all its records.
   */
  wouldDependOn(segment: RemoteSegment): boolean {
    return this.matchingEndOf(segment) > segment.endOffset && segment.endOffset >= this.copiedEndOffset
  }

  /** The last offset that was copied, or -1. As in Kafka, it stays the same when retention deletes that copy. */
  findLastCopiedOffset(): number {
    if (this.log.config.tiering === undefined) this.#lastCopiedOffset = -1
    else this.#lastCopiedOffset = this.segments?.copiedUpTo(this.log)?.offset ?? this.#lastCopiedOffset
    return this.#lastCopiedOffset
  }

  /** Returns the segment from which an offset is read. */
  find(offset: number): MatchingSegment | undefined {
    const { epochs } = this.log
    // A log that begins with a compaction gap has no leader epoch before its first batch.
    const first = Math.max(offset, epochs[0]?.startOffset ?? 0)
    const segment = this.segments?.find(this.log.epochAt(first), first)
    if (segment !== undefined) return { segment, endOffset: this.matchingEndOf(segment) }
    // A copy lists no leader epochs below the log start offset of the broker that made it. This replica may never have
    // learned of that start, and may have deleted its local records because of the copy.
    const [next] = this.matching({ fromOffset: offset })
    return next !== undefined && next.segment.startOffset <= offset ? next : undefined
  }

  /** Yields the finished segments that have records of this log, by start offset. */
  *matching(filter: SegmentFilter): Generator<MatchingSegment> {
    for (const segment of this.segments?.segments({ ...filter, state: 'copy-finished' }) ?? []) {
      const endOffset = this.matchingEndOf(segment)
      if (endOffset > (filter.fromOffset ?? 0)) yield { segment, endOffset }
    }
  }

  /**
   * Returns the offset up to which a segment has this log's records, or -1 if it has none of them. Two logs that have
   * an offset in the same leader epoch are equal up to that offset, so only the last such offset matters.
   */
  matchingEndOf(segment: RemoteSegment): number {
    const range = findSharedRange(segment, this.log.epochs, this.log.logEndOffset)
    return range === undefined ? -1 : range.last + 1
  }
}
