import type { AbortedTransaction } from '../indexes/transaction-index.ts'
import type { LastRecord } from './last-records.ts'

/** The topic settings that affect compaction. */
export interface CompactionConfig {
  /** `segment.bytes` */
  readonly segmentSizeBytes: number
  /** `segment.index.bytes` */
  readonly indexSizeBytesMax: number
  /** `index.interval.bytes` */
  readonly indexIntervalBytes: number
  /** `min.cleanable.dirty.ratio` */
  readonly minCleanableDirtyRatio: number
  /** `min.compaction.lag.ms` */
  readonly minCompactionLagMs: number
  /** `max.compaction.lag.ms` */
  readonly maxCompactionLagMs: number
  /** `delete.retention.ms` */
  readonly deleteRetentionMs: number
  /** Whether `cleanup.policy` includes `compact`. */
  readonly isCompacted: boolean
}

/** The cleaner's view of a segment. */
export interface CleanableSegment {
  readonly baseOffset: number
  readonly sizeBytes: number
  /** The time of the last write to the segment. */
  readonly modifiedMs: number
  read(target: Uint8Array, position: number): Promise<number>
  /** Returns the segment's maximum timestamp, or -1 if it has none. */
  maxTimestampMs(): Promise<number>
  /** Returns the timestamp of the segment's first batch, or -1 if it has none. */
  firstTimestampMs(): Promise<number>
}

/** The replacement for a group of segments. Its files are on disk with a `.cleaned` suffix. */
export interface CleanedSegment {
  readonly baseOffset: number
  readonly sizeBytes: number
  readonly modifiedMs: number
  /** The offset after the last retained batch, or the base offset if the segment is empty. */
  readonly nextOffset: number
  readonly hasTransactionIndex: boolean
  readonly transactionsChecksum?: number
}

/** The cleaner's view of a log. The log itself still manages its segments and their readers. */
export interface CleanableLog {
  readonly topic: string
  readonly partition: number
  /** The partition directory. `directory` is the log directory that contains it. */
  readonly path: string
  readonly directory: string
  readonly config: CompactionConfig
  readonly logStartOffset: number
  readonly logEndOffset: number
  readonly lastStableOffset: number
  /** Records below this offset survive a machine crash. */
  readonly recoveryPoint: number
  readonly isOffline: boolean
  /** Returns the segments in offset order. The last is the active segment. */
  segments(): readonly CleanableSegment[]
  /** Verifies the segments in the background, after the cleaner has met a batch that it cannot read. */
  checkForDamage?(): void
  /** Syncs all records. */
  flush?(): Promise<void>
  lastRecords(): Iterable<LastRecord>
  /**
   * Returns the aborted transactions that overlap the range from `fromOffset` (inclusive) to `toOffset` (exclusive).
   */
  abortedIn(fromOffset: number, toOffset: number): Promise<readonly AbortedTransaction[]>
  /** Rejects if the transaction index lacks the abort of a transaction of these producers that is open at the offset. */
  requireListedAborts?(producerIds: ReadonlySet<number>, offset: number): Promise<void>
  /** Encodes aborted transactions in the transaction index file format. */
  encodeAborted(transactions: readonly AbortedTransaction[]): Uint8Array | Promise<Uint8Array>
  /**
   * Replaces segments with a cleaned segment, and with `overflow` if the output for a single segment was split. Returns
   * false, with nothing changed, if any of them is no longer in the log, or if the log is no longer compacted.
   */
  replace(
    segments: readonly CleanableSegment[],
    cleaned: CleanedSegment,
    overflow?: readonly CleanedSegment[],
  ): Promise<boolean>
}

/** Segments were removed from the log while they were being cleaned. */
export class SegmentsGoneError extends Error {
  constructor(path: string) {
    super(`${path}: segments were removed while they were cleaned, or compaction was turned off`)
    this.name = 'SegmentsGoneError'
  }
}
