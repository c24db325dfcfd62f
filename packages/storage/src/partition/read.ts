import { assert, type SharedMemory } from '@ottla/platform'
import type { ErrorName } from '@ottla/protocol'
import type { AbortedTransaction } from '../indexes/transaction-index.ts'
import type { FileRange } from './file-range.ts'

/** The upper bound of a read. */
export type ReadLimit = 'high-watermark' | 'last-stable' | 'log-end'

export interface ReadOptions {
  readonly offset: number
  readonly maxBytes: number
  /** Returns the first batch even if it is larger than `maxBytes`. */
  readonly minOneBatch: boolean
  readonly upTo: ReadLimit
  /** Allows the result to be a file `range` instead of chunks, for a caller that only sends the batches to a socket. */
  readonly takesRange?: boolean | undefined
}

/** A log's offsets at the time of a read. */
export interface LogOffsets {
  readonly highWatermark: number
  readonly lastStableOffset: number
  readonly logStartOffset: number
  readonly logEndOffset: number
}

/** The result of a read. The chunks are accessible only until `release` is called; the other fields stay valid. */
export class ReadResult implements LogOffsets {
  /** `NONE`, `OFFSET_OUT_OF_RANGE` or `KAFKA_STORAGE_ERROR`. */
  readonly errorName: ErrorName
  readonly sizeBytes: number
  /** The batches as a file range, if they were not read into memory. `chunks` is then empty. */
  readonly range: FileRange | undefined
  /** Whether more records are readable, because the read stopped at `maxBytes` or at the end of a segment. */
  readonly hasMore: boolean
  /**
   * For a read up to `last-stable`, the aborted transactions that overlap the batches, ordered by marker offset. It may
   * also include some that start later.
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
      /** The pooled buffers that contain `chunks`. The result holds a reference to each. */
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
   * Complete batches as stored. The first contains the requested offset, or follows it after compaction, and may start
   * before it. The bytes are shared, so callers must not modify them.
   */
  get chunks(): readonly Uint8Array[] {
    assert(this.#chunks !== undefined, 'the chunks of a read are not accessed after they are released')
    return this.#chunks
  }

  /** Releases the chunks so that their memory can be reused. Calling it is optional. */
  release(): void {
    assert(this.#chunks !== undefined, 'the chunks of a read are released only once')
    this.#chunks = undefined
    for (const memory of this.#memory) memory.release()
  }

  /** @deprecated Use `release`. */
  letGo(): void {
    this.release()
  }
}

const NO_CHUNKS: readonly Uint8Array[] = Object.freeze([])
const NO_MEMORY: readonly SharedMemory[] = Object.freeze([])
const NONE_ABORTED: readonly AbortedTransaction[] = Object.freeze([])

export interface TimestampedOffset {
  readonly offset: number
  readonly timestampMs: number
  /** The record's leader epoch, or -1 if it is unknown. */
  readonly leaderEpoch: number
  /** Set if the search decompressed a record above `max.decompressed.message.bytes`. */
  readonly isOverLimit?: true
}
