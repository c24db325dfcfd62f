import { assert, type Clock, noteSituation, type SharedMemory } from '@ottla/platform'
import { RecordBatchBuilder } from '@ottla/protocol/record'
import type { Partition } from '../../replica/partition.ts'
import type { LinkedPartitionStatus } from '../link-contract.ts'
import { LinkedPartition } from './linked-partition.ts'
import { type BatchIdentity, BrokenCopyError, identityOf, inspectLastBatch, prepareBatches } from './source-batches.ts'

/** A leader stops fetching while it is this far ahead of its followers, so that they stay in the ISR. */
const UNCOMMITTED_BYTES_MAX = 64 * 1024 * 1024
const WARNING_INTERVAL_MS = 60_000
/** A shorter lag only causes a warning. A topic with a very short `delete.retention.ms` could otherwise never be copied. */
const COMPACTION_LAG_MS_MIN = 600_000
/** A throttle is reported for this long after its end, because the next one usually follows. */
const THROTTLE_REPORT_MS = 10_000
const THROTTLED =
  "the source throttles the link. Raise the quotas of the link's user there; consumer_byte_rate must be above a tenth of the largest batch"

/** One partition's part of a successful fetch response. */
export interface FetchedData {
  readonly highWatermark: number
  readonly logStartOffset: number
  readonly records: Uint8Array | null
}

/**
 * Decides what to fetch for one partition, and appends the result. After every interruption it first fetches its last
 * batch again, to verify that the source's log still continues the copy.
 */
export class CopiedPartition extends LinkedPartition {
  fetchOffset = 0
  isVerified = false
  /** The source's leader epoch of the last batch that this leader has fetched, or -1. */
  sourceEpoch = -1
  throttledUntilMs = Number.NEGATIVE_INFINITY
  readonly #clock: Clock
  readonly #onWarning: (cause: string) => void
  #warnedMs = Number.NEGATIVE_INFINITY
  #lastBatch: BatchIdentity | undefined
  #sourceStartOffset = 0
  /** The copy has all records that the source had at this time. */
  #completeAtMs: number | undefined
  /** An earlier end offset of the source. `#completeAtMs` advances to its time when the copy reaches it. */
  #milestone = { offset: 0, atMs: 0 }

  constructor(partition: Partition, clock: Clock, onWarning: (cause: string) => void) {
    super(partition)
    this.#clock = clock
    this.#onWarning = onWarning
  }

  get endOffset(): number {
    return this.partition.log.logEndOffset
  }

  get isAheadOfFollowers(): boolean {
    return this.partition.uncommittedBytes > UNCOMMITTED_BYTES_MAX
  }

  override status(): LinkedPartitionStatus {
    const isThrottled = this.#clock.monotonicMs() < this.throttledUntilMs + THROTTLE_REPORT_MS
    return { ...super.status(), problem: this.problem ?? (isThrottled ? THROTTLED : null), isVerified: this.isVerified }
  }

  /** Called when fetching is interrupted. */
  interrupt(): void {
    this.#noteProgress()
    this.isVerified = false
  }

  /** Sets the fetch offset for a verification. */
  async rewind(): Promise<void> {
    const { log, linked } = this.partition
    // An append of an earlier leader epoch may still be in flight.
    await log.whenWritten()
    if (this.#lastBatch?.lastOffset !== this.endOffset - 1) this.#lastBatch = await inspectLastBatch(log, identityOf)
    this.fetchOffset = this.#lastBatch?.lastOffset ?? this.endOffset
    // A new leader does not know how long the copy has lagged, so it estimates that from the last batch.
    const copiedAtMs = Math.max(this.#lastBatch?.maxTimestamp ?? Number.POSITIVE_INFINITY, linked?.createdMs ?? 0)
    this.#completeAtMs ??= Math.min(copiedAtMs, this.#clock.now())
  }

  /** Continues at the source's log start offset, which is above the fetch offset. */
  startAt(startOffset: number): void {
    const { endOffset } = this
    if (endOffset > 0 && startOffset > endOffset) {
      const range = `${endOffset} to ${startOffset - 1}`
      throw new BrokenCopyError(`the source deleted the offsets ${range} before they were copied`)
    }
    this.fetchOffset = startOffset
    this.#lastBatch = undefined
  }

  /** Applies a response for `fetchOffset`, and returns the number of appended bytes. */
  async accept(data: FetchedData, memory?: SharedMemory): Promise<number> {
    const { endOffset, leaderEpoch } = this
    // Only an empty copy may start at the source's log start offset.
    assert(endOffset === 0 || this.fetchOffset <= endOffset, 'a fetch has skipped records of the source')
    this.#noteProgress()
    this.sourceEndOffset = data.highWatermark
    if (!this.isVerified && !this.#canVerify()) return 0
    const found = data.records && prepareBatches(data.records, { endOffset, leaderEpoch, lastBatch: this.#lastBatch })
    const sizeBytes = found?.batches.length ?? 0
    this.problem = null
    if (found) {
      if (found.hasGaps) this.#checkCompactionLag()
      if (!found.hasLastBatch) this.#warnIfUnverifiable()
      if (sizeBytes > 0) await this.append(found.batches, memory)
      this.sourceEpoch = found.sourceEpoch
      this.fetchOffset = this.endOffset
      this.isVerified = true
    } else if (this.fetchOffset === data.highWatermark) {
      await this.skipTo(data.highWatermark)
    }
    if (this.isVerified) this.#sourceStartOffset = data.logStartOffset
    return sizeBytes
  }

  /**
   * Moves the copy's end to the source's, if the source has no batch from the fetch offset on. An empty batch takes the
   * gap to the followers. The fetch offset stays, so a batch that does turn up in the gap fails the topic.
   */
  async skipTo(sourceEndOffset: number): Promise<void> {
    if (sourceEndOffset > this.endOffset) {
      noteSituation('link-copies-gap-at-end')
      this.#checkCompactionLag()
      const options = { baseOffset: sourceEndOffset - 1, partitionLeaderEpoch: this.leaderEpoch, initialBytes: 0 }
      await this.append(new RecordBatchBuilder(options).buildSync())
    }
    this.#warnIfUnverifiable()
    this.isVerified = true
  }

  /** Deletes the records that the source has deleted, as far as they are committed here. */
  followLogStart(): void {
    const { log } = this.partition
    if (this.#sourceStartOffset <= log.retainedStartOffset || !this.isCurrent) return
    log.incrementLogStartOffset(Math.min(this.#sourceStartOffset, log.highWatermark))
  }

  /**
   * A new leader of the source may not serve the last batch yet. The copy then waits at its own end offset, which the
   * source rejects if its log really is shorter, and steps back once the high watermark has arrived.
   */
  #canVerify(): boolean {
    const { endOffset, sourceEndOffset, fetchOffset } = this
    if (sourceEndOffset < endOffset) {
      this.problem = `the source's high watermark ${sourceEndOffset} is below the copy's end offset ${endOffset}`
      this.fetchOffset = endOffset
      return false
    }
    this.fetchOffset = this.#lastBatch?.lastOffset ?? fetchOffset
    return this.fetchOffset === fetchOffset
  }

  #noteProgress(): void {
    const { endOffset, sourceEndOffset } = this
    const isComplete = endOffset === 0 || (this.isVerified && endOffset >= sourceEndOffset)
    if (!isComplete && (!this.isVerified || endOffset < this.#milestone.offset)) return
    const nowMs = this.#clock.now()
    this.#completeAtMs = isComplete ? nowMs : Math.max(this.#completeAtMs ?? 0, this.#milestone.atMs)
    this.#milestone = { offset: sourceEndOffset, atMs: nowMs }
  }

  /** Called if the source no longer has the last batch. Only a known leader epoch then lets it detect a truncation. */
  #warnIfUnverifiable(): void {
    if (this.isVerified || this.sourceEpoch >= 0 || this.#lastBatch?.isEmpty !== false) return
    this.#warn(
      `the source no longer has offset ${this.#lastBatch.lastOffset}, so a truncation by an unclean election there cannot be ruled out`,
    )
  }

  #warn(cause: string): void {
    if (this.#clock.now() - this.#warnedMs < WARNING_INTERVAL_MS) return
    this.#warnedMs = this.#clock.now()
    this.#onWarning(cause)
  }

  /** A gap may have had a tombstone or a transaction marker for records that are already in the copy. */
  #checkCompactionLag(): void {
    const { isCompacted, deleteRetentionMs } = this.partition.log.config
    noteSituation('link-copies-compacted-records', isCompacted)
    const lagMs = this.#clock.now() - (this.#completeAtMs ?? 0)
    if (!isCompacted || this.endOffset === 0 || lagMs <= deleteRetentionMs) return
    const cause = `the copy lagged for longer than delete.retention.ms (${deleteRetentionMs})`
    const lost = `tombstones or transaction markers after offset ${this.endOffset - 1}`
    const message = `${cause}, so compaction on the source may have removed ${lost}`
    if (lagMs > COMPACTION_LAG_MS_MIN) throw new BrokenCopyError(message)
    this.#warn(message)
  }
}
