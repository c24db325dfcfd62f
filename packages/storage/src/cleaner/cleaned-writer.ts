import type { Disk, DiskFile } from '@ottla/platform'
import { crc32c } from '@ottla/protocol'
import { OffsetIndex } from '../indexes/offset-index.ts'
import { TIME_ENTRY_BYTES, TimeIndex } from '../indexes/time-index.ts'
import type { AbortedTransaction } from '../indexes/transaction-index.ts'
import type { CleanedSegment } from './cleanable-log.ts'
import { addTimeEntry, type IndexEntries, type IndexProgress, newIndexProgress } from './index-entries.ts'
import { cleanedPath, removeCleaned } from './swap-files.ts'

/** The retained records of a segment group do not fit in one segment. */
export class CleanedTooLargeError extends Error {
  constructor(path: string, logBytesMax: number) {
    super(`${path} would exceed the segment size limit of ${logBytesMax} bytes`)
    this.name = 'CleanedTooLargeError'
  }
}

export interface CleanedWriterOptions {
  readonly baseOffset: number
  readonly indexBytesMax: number
  /** The size limit of the `.log` file. */
  readonly logBytesMax: number
}

/** Writes the files of a cleaned segment, each with a `.cleaned` suffix. */
export class CleanedWriter {
  readonly baseOffset: number
  /**
   * The state for building the cleaned segment's offset and time indexes. It is passed to each cleaning task and
   * updated from the task's result.
   */
  progress: IndexProgress
  /** The entries of the transaction index. */
  readonly aborted: AbortedTransaction[] = []
  readonly #disk: Disk
  readonly #folder: string
  readonly #indexBytesMax: number
  readonly #logBytesMax: number
  readonly #file: DiskFile
  readonly #offsetIndex = new OffsetIndex()
  readonly #timeIndex = new TimeIndex()
  #position = 0

  static async create(disk: Disk, folder: string, options: CleanedWriterOptions): Promise<CleanedWriter> {
    await removeCleaned(disk, folder, options.baseOffset)
    const file = await disk.open(cleanedPath(folder, options.baseOffset, 'log'), 'create')
    return new CleanedWriter(disk, folder, options, file)
  }

  private constructor(disk: Disk, folder: string, options: CleanedWriterOptions, file: DiskFile) {
    this.baseOffset = options.baseOffset
    this.progress = newIndexProgress(options.baseOffset)
    this.#disk = disk
    this.#folder = folder
    this.#indexBytesMax = options.indexBytesMax
    this.#logBytesMax = options.logBytesMax
    this.#file = file
  }

  /** Appends cleaned batches. Rejects with `CleanedTooLargeError` if they exceed the size limit. */
  async append(bytes: Uint8Array, entries: IndexEntries): Promise<void> {
    const position = this.#position
    if (position + bytes.length > this.#logBytesMax) {
      throw new CleanedTooLargeError(this.#file.path, this.#logBytesMax)
    }
    this.#position += bytes.length
    this.#note(entries)
    if (bytes.length > 0) await this.#file.write([bytes], position)
  }

  /** Writes the indexes and syncs all files. The directory is not synced. */
  async finish(modifiedMs: number, transactionIndex: Uint8Array): Promise<CleanedSegment> {
    const { baseOffset, progress } = this
    const entries: IndexEntries = { offsets: [], times: [] }
    addTimeEntry(progress, entries)
    this.#note(entries)
    // Sync concurrently so that the file system can use one journal commit. Each commit can stall appends to other
    // files.
    const outcomes = await Promise.allSettled([
      this.#file.sync(),
      this.#write('index', this.#offsetIndex.encode()),
      this.#write('timeindex', this.#timeIndex.encode()),
      this.#write('txnindex', transactionIndex),
    ])
    // Throw only after all writes have ended, so that the caller can safely remove the files.
    for (const outcome of outcomes) if (outcome.status === 'rejected') throw outcome.reason
    await this.#file.close()
    return {
      baseOffset,
      sizeBytes: this.#position,
      modifiedMs,
      nextOffset: Math.max(progress.nextOffset, baseOffset),
      hasTransactionIndex: transactionIndex.length > 0,
      ...(transactionIndex.length > 0 && { transactionsChecksum: crc32c(transactionIndex) }),
    }
  }

  async discard(): Promise<void> {
    await this.#file.close()
    await removeCleaned(this.#disk, this.#folder, this.baseOffset)
  }

  /** Adds index entries. A full offset index takes no more entries, which only makes lookups slower. */
  #note({ offsets, times }: IndexEntries): void {
    const { baseOffset } = this
    const countMax = Math.floor(this.#indexBytesMax / TIME_ENTRY_BYTES)
    for (let at = 0; at < offsets.length && this.#offsetIndex.count < countMax; at += 2) {
      this.#offsetIndex.append(offsets[at]! - baseOffset, offsets[at + 1]!)
    }
    for (let at = 0; at < times.length; at += 3) {
      this.#timeIndex.append(times[at]!, times[at + 1]!, times[at + 2]! - baseOffset)
    }
  }

  async #write(kind: 'index' | 'timeindex' | 'txnindex', bytes: Uint8Array): Promise<void> {
    const file = await this.#disk.open(cleanedPath(this.#folder, this.baseOffset, kind), 'create')
    try {
      if (bytes.length > 0) {
        await file.write([bytes], 0)
        await file.sync()
      }
    } finally {
      await file.close()
    }
  }
}
