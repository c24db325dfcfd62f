import type { SharedMemory } from '@ottla/platform'
import { KafkaError } from '@ottla/protocol'
import { DecompressionError } from '@ottla/protocol/compression'
import {
  BASE_TIMESTAMP_AT,
  BatchCursor,
  BatchView,
  CorruptBatchError,
  RecordCursor,
  type RecordIterator,
  readInt32,
} from '@ottla/protocol/record'
import type { OwnCodecs } from '../../own-codecs.ts'
import type { AbortedTransactions } from './aborted-transactions.ts'

/** The limit on a batch's decompressed size. It is above what any batch within a broker's default limits needs. */
export const INFLATED_BYTES_MAX = 256 * 1024 * 1024

export interface ChunkOptions {
  readonly topic: string
  readonly partition: number
  /** The fetch offset. The first batch may contain earlier records, because brokers return whole batches. */
  readonly offset: number
  /** The aborted transactions to skip; `undefined` with `read_uncommitted`. */
  readonly aborted: AbortedTransactions | undefined
  readonly isCrcChecked: boolean
  readonly codecs?: OwnCodecs | undefined
  /**
   * The buffer of the Fetch response that contains this partition's bytes. The `FetchedChunk` holds one reference to
   * it.
   */
  readonly memory?: SharedMemory | undefined
}

/** A batch whose records can be read. */
export interface OpenBatch {
  /** Returns a new cursor over all records, including those before the fetch offset. */
  read(): RecordIterator
  /** The bytes that contain the record batch, which starts at the index `position`. */
  readonly bytes: Uint8Array
  readonly position: number
  readonly baseOffset: number
  /** The number of records, or -1 if the batch format does not state it. */
  readonly recordCount: number
  /** The size of the decompressed records, or 0 for an uncompressed batch. */
  readonly inflatedBytes: number
  readonly timestampType: 'create' | 'append'
  readonly leaderEpoch: number
  /** The offset after the batch's last record, even if compaction has removed that record. */
  readonly nextOffset: number
}

/** One partition's bytes from one Fetch response. Batches are validated and decompressed only when they are opened. */
export class FetchedChunk {
  readonly sizeBytes: number
  /** The offset after all batches that were opened or skipped. */
  nextOffset: number
  /** The leader epoch of the last of them, or -1. A transaction can end in a later epoch than its records. */
  leaderEpoch = -1
  /**
   * Whether some records of this `FetchedChunk` were delivered separately from the rest. The application may still hold
   * their bytes, so the response buffer cannot be reused.
   */
  isPartlyTaken = false
  /** The number of batches that `open` has reached, including damaged ones. The next call continues after them. */
  batchCount = 0
  readonly #options: ChunkOptions
  readonly #batches: BatchCursor

  constructor(bytes: Uint8Array, options: ChunkOptions) {
    this.sizeBytes = bytes.length
    this.nextOffset = options.offset
    this.#options = options
    this.#batches = new BatchCursor(bytes)
  }

  /**
   * The buffer of the Fetch response. A reader that takes all records of this `FetchedChunk` at once may release the
   * buffer for reuse. `undefined` if some records were delivered separately.
   */
  get memory(): SharedMemory | undefined {
    return this.isPartlyTaken ? undefined : this.#options.memory
  }

  /**
   * Returns the next batch with records for this consumer, or `undefined` at the end. Returns a promise only for
   * asynchronous decompression. Throws CORRUPT_MESSAGE with the partition and offset.
   */
  open(): OpenBatch | undefined | Promise<OpenBatch | undefined> {
    try {
      while (this.#batches.moveNext()) {
        this.batchCount += 1
        const { view } = this.#batches
        if (this.#options.isCrcChecked && !view.isCrcValid()) throw this.#corrupt('the checksum is wrong')
        const nextOffset = view.lastOffset + 1
        this.leaderEpoch = view.partitionLeaderEpoch
        const isLeftOut = this.#options.aborted?.hold(view) === true || view.isControl
        if (isLeftOut || nextOffset <= this.#options.offset) {
          this.nextOffset = Math.max(this.nextOffset, nextOffset)
          continue
        }
        return this.#read(view, nextOffset)
      }
      return undefined
    } catch (error) {
      throw this.#located(error)
    }
  }

  #read(view: BatchView, nextOffset: number): OpenBatch | Promise<OpenBatch> {
    const { timestampType, partitionLeaderEpoch: leaderEpoch, baseOffset, recordCount, bytes, position } = view
    const opened = (read: () => RecordIterator, inflatedBytes: number): OpenBatch => {
      this.nextOffset = nextOffset
      return { read, bytes, position, timestampType, leaderEpoch, baseOffset, recordCount, inflatedBytes, nextOffset }
    }
    if (view.compression === 'none' && view.magic === 2) {
      return opened(() => new BatchView(bytes, position).recordCursor(), 0)
    }
    const context = {
      baseOffset,
      recordCount,
      appendTime: timestampType === 'append' ? view.maxTimestamp : undefined,
      baseTimestampHigh: readInt32(bytes, position + BASE_TIMESTAMP_AT),
      baseTimestampLow: readInt32(bytes, position + BASE_TIMESTAMP_AT + 4),
    }
    const isLegacy = view.magic < 2
    // Keep the decompressed bytes, so that the records can be iterated again.
    const inflated = ({ bytes: plain }: RecordIterator): OpenBatch =>
      opened(
        () =>
          isLegacy
            ? new BatchView(bytes, position).decodedRecordsSync(INFLATED_BYTES_MAX)
            : new RecordCursor(plain, 0, plain.length, context),
        plain.length,
      )
    const { codecs } = this.#options
    const own =
      codecs === undefined || isLegacy || view.compression === undefined
        ? undefined
        : codecs.decompress(view.compression, view.recordsBytes)
    const records =
      own?.then((plain) => new RecordCursor(plain, 0, plain.length, context)) ?? view.decodedRecords(INFLATED_BYTES_MAX)
    if (!(records instanceof Promise)) return inflated(records)
    return records.then(inflated, (error: unknown) => {
      throw this.#located(error)
    })
  }

  #located(error: unknown): unknown {
    const isDamage = error instanceof CorruptBatchError || error instanceof DecompressionError
    return isDamage ? this.#corrupt(error.message, error) : error
  }

  #corrupt(text: string, cause?: unknown): KafkaError {
    const { topic, partition } = this.#options
    return new KafkaError('CORRUPT_MESSAGE', `${topic}-${partition} at offset ${this.nextOffset}: ${text}`, { cause })
  }
}

/**
 * Returns the offset after the last complete batch and that batch's leader epoch, or `undefined` if there is none.
 * Stops at a corrupt batch, which is reported when the reader reaches it.
 */
export function endOfBatches(bytes: Uint8Array): { readonly offset: number; readonly leaderEpoch: number } | undefined {
  const cursor = new BatchCursor(bytes)
  let end = { offset: -1, leaderEpoch: -1 }
  try {
    while (cursor.moveNext()) {
      end = { offset: cursor.view.lastOffset + 1, leaderEpoch: cursor.view.partitionLeaderEpoch }
    }
  } catch (error) {
    if (error instanceof CorruptBatchError) return end
    throw error
  }
  return end.offset < 0 ? undefined : end
}
