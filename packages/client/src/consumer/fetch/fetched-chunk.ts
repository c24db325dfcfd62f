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
import type { AbortedTransactions } from '../aborted-transactions.ts'

/** More than any batch that a broker takes by default inflates to; a larger one is refused before it is inflated. */
export const INFLATED_BYTES_MAX = 256 * 1024 * 1024

export interface ChunkOptions {
  readonly topic: string
  readonly partition: number
  /** Records before this offset are in the first batch because a broker answers with whole batches. */
  readonly offset: number
  /** What a reader of committed data leaves out; the others read everything. */
  readonly aborted: AbortedTransactions | undefined
  readonly isCrcChecked: boolean
  readonly codecs?: OwnCodecs | undefined
  /** The answer that the bytes are part of; the chunk is one of its holders. */
  readonly memory?: SharedMemory | undefined
}

/** A batch whose records can be read. */
export interface OpenBatch {
  /** A new walk over the records, those before the offset of the chunk included. */
  read(): RecordIterator
  /** The batch starts at `position` in `bytes`. */
  readonly bytes: Uint8Array
  readonly position: number
  readonly baseOffset: number
  /** -1 where the batch does not say. */
  readonly recordCount: number
  /** What decompression has added to the bytes of the chunk. */
  readonly inflatedBytes: number
  readonly timestampType: 'create' | 'append'
  readonly leaderEpoch: number
  /** The offset after the last record of the batch, whether or not that record is still there. */
  readonly nextOffset: number
}

/** What one answer to Fetch held of one partition, batch by batch. Nothing is looked at before its turn. */
export class FetchedChunk {
  readonly sizeBytes: number
  /** Where reading goes on after everything that was opened or left out. */
  nextOffset: number
  /** Where a program may hold on to some of the bytes, the consumer cannot know that all of them are done with. */
  isPartlyTaken = false
  readonly #options: ChunkOptions
  readonly #batches: BatchCursor

  constructor(bytes: Uint8Array, options: ChunkOptions) {
    this.sizeBytes = bytes.length
    this.nextOffset = options.offset
    this.#options = options
    this.#batches = new BatchCursor(bytes)
  }

  /** To be let go of by the reader that gets the whole chunk at once. */
  get memory(): SharedMemory | undefined {
    return this.isPartlyTaken ? undefined : this.#options.memory
  }

  /**
   * The next batch that has records for this reader, `undefined` after the last. A promise only where decompression takes
   * one. Throws a `KafkaError` CORRUPT_MESSAGE that names the place.
   */
  open(): OpenBatch | undefined | Promise<OpenBatch | undefined> {
    try {
      while (this.#batches.moveNext()) {
        const { view } = this.#batches
        if (this.#options.isCrcChecked && !view.isCrcValid()) throw this.#corrupt('the checksum is wrong')
        const nextOffset = view.lastOffset + 1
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
    // What came out of the codec is kept, so that the records can be walked over again.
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
 * The offset after the last whole batch in the bytes, and its epoch; `undefined` where there is none. It ends before damage, which
 * a reader that comes so far is told of.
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
