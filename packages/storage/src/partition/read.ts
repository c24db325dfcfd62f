import { assert, type SharedMemory } from '@ottla/platform'
import type { ErrorName } from '@ottla/protocol'
import type { AbortedTransaction } from '../indexes/transaction-index.ts'
import type { FileRange } from './file-range.ts'

/** How far a reader may see. */
export type ReadLimit = 'high-watermark' | 'last-stable' | 'log-end'

export interface ReadOptions {
  readonly offset: number
  readonly maxBytes: number
  /** Gives the first batch whole even where it is larger than `maxBytes`. */
  readonly minOneBatch: boolean
  readonly upTo: ReadLimit
  /** The reader only passes the batches on to a socket, so it may get a `range` in place of chunks. */
  readonly takesRange?: boolean | undefined
}

/** Where a log stood when it was read. */
export interface LogOffsets {
  readonly highWatermark: number
  readonly lastStableOffset: number
  readonly logStartOffset: number
  readonly logEndOffset: number
}

/** What a reader gets: how much it is can be asked for at any time, the records only until it lets go of them. */
export class ReadResult implements LogOffsets {
  /** `NONE`, `OFFSET_OUT_OF_RANGE` or `KAFKA_STORAGE_ERROR`. */
  readonly errorName: ErrorName
  readonly sizeBytes: number
  /** Where the batches stand in their file, if they were not read. There are no chunks then. */
  readonly range: FileRange | undefined
  /** The reader may see offsets behind the chunks: `maxBytes` or the end of a file came before them. */
  readonly hasMore: boolean
  /**
   * For a read up to `last-stable`: the aborted transactions that have a part in the chunks, by the offset of their
   * marker. There may be more, whose records come later.
   */
  readonly abortedTransactions: readonly AbortedTransaction[]
  readonly highWatermark: number
  readonly lastStableOffset: number
  readonly logStartOffset: number
  readonly logEndOffset: number
  #chunks: readonly Uint8Array[] | undefined
  readonly #memory: readonly SharedMemory[]

  constructor(
    log: LogOffsets,
    found: {
      readonly errorName?: ErrorName
      readonly chunks?: readonly Uint8Array[]
      readonly range?: FileRange
      readonly sizeBytes?: number
      readonly hasMore?: boolean
      /** What the chunks lie in, as far as it may be used again, with the reader as one of its holders. */
      readonly memory?: readonly SharedMemory[]
      readonly abortedTransactions?: readonly AbortedTransaction[]
    },
  ) {
    this.errorName = found.errorName ?? 'NONE'
    this.sizeBytes = found.sizeBytes ?? 0
    this.range = found.range
    this.hasMore = found.hasMore ?? false
    this.abortedTransactions = found.abortedTransactions ?? NONE_ABORTED
    this.highWatermark = log.highWatermark
    this.lastStableOffset = log.lastStableOffset
    this.logStartOffset = log.logStartOffset
    this.logEndOffset = log.logEndOffset
    this.#chunks = found.chunks ?? NO_CHUNKS
    this.#memory = found.memory ?? NO_MEMORY
  }

  /**
   * Whole batches as they lie in the file. The first one contains the wanted offset (or is the next that
   * there is, after compaction) and may begin before it. The bytes are shared: callers must not change them.
   */
  get chunks(): readonly Uint8Array[] {
    assert(this.#chunks !== undefined, 'records are not looked at after they were let go')
    return this.#chunks
  }

  /** The reader has no use for the chunks any more: their memory may be used again. A reader that does not care need not say so. */
  letGo(): void {
    assert(this.#chunks !== undefined, 'records are let go once')
    this.#chunks = undefined
    for (const memory of this.#memory) memory.release()
  }
}

const NO_CHUNKS: readonly Uint8Array[] = Object.freeze([])
const NO_MEMORY: readonly SharedMemory[] = Object.freeze([])
const NONE_ABORTED: readonly AbortedTransaction[] = Object.freeze([])

export interface TimestampedOffset {
  readonly offset: number
  readonly timestampMs: number
  /** -1 where the log has no epoch for it. */
  readonly leaderEpoch: number
}
