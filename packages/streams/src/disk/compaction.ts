import { readInt32 } from '../bytes.ts'
import type { RowKey } from '../state/rows/rows.ts'
import { ENTRY_HEADER_SIZE, entryAt, entryCount, TOMBSTONE_SIZE, valueSize } from './block.ts'
import type { SortedFile } from './sorted-file.ts'
import type { SortedFileWriter } from './sorted-file-writer.ts'

/** A file is rewritten once the newer files together are this many times its size. */
const SIZE_RATIO = 2.5
/** Compaction treats smaller files as this size, so that they do not accumulate. */
const FILE_BYTES_MIN = 256 * 1024
const READ_BYTES = 512 * 1024

/** Chooses the files to merge: a possibly empty prefix of `files`, which is ordered newest first. */
export function planCompaction(files: readonly SortedFile[]): SortedFile[] {
  let newerBytes = 0
  let newerTombstones = 0
  let count = 0
  files.forEach(({ summary }, index) => {
    const size = Math.max(FILE_BYTES_MIN, summary.sizeBytes)
    // Also merge a file if newer files have more than half as many tombstones as it has entries. Tombstones are small,
    // so merging by file size alone would never reclaim the space of deleted entries.
    const isMostlyDeleted = 2 * newerTombstones > summary.entryCount
    if (newerBytes >= SIZE_RATIO * size || isMostlyDeleted) count = index + 1
    newerBytes += size
    newerTombstones += summary.tombstoneCount
  })
  return files.slice(0, count)
}

export interface MergeOptions {
  /**
   * Whether the merged file keeps tombstones. False if there is no older file, because then they have no entries to
   * hide.
   */
  readonly keepsTombstones: boolean
  /** Blocks that end before this key are left out. */
  readonly from: RowKey
  isCancelled(): boolean
}

/**
 * Merges files, ordered newest first, keeping the newest entry of each key. A cancelled merge leaves the output
 * incomplete.
 */
export async function mergeFiles(
  files: readonly SortedFile[],
  writer: SortedFileWriter,
  options: MergeOptions,
): Promise<void> {
  let scans = files.map((file) => new FileScan(file, file.seekBlock(options.from)))
  while (!options.isCancelled()) {
    for (const scan of scans) if (scan.isEmpty) await scan.refill()
    scans = scans.filter((scan) => !scan.isEmpty)
    if (scans.length === 0) return
    mergeBuffered(scans, writer, options.keepsTombstones)
    if (writer.isFull) await writer.drain()
  }
}

/** Merges buffered entries until an input buffer is empty or the output buffer is full. */
function mergeBuffered(scans: readonly FileScan[], writer: SortedFileWriter, keepsTombstones: boolean): void {
  while (!writer.isFull) {
    let least = scans[0]!
    for (let index = 1; index < scans.length; index++) {
      const scan = scans[index]!
      const order = scan.compare(least)
      if (order < 0) least = scan
      else if (order === 0 && !scan.advance()) return
    }
    if (keepsTombstones || valueSize(least.block, least.entry) !== TOMBSTONE_SIZE) writer.copy(least.block, least.entry)
    if (!least.advance()) return
  }
}

/** Reads the entries of a file in order, many blocks at a time. */
class FileScan {
  block: Buffer
  entry = 0
  isEmpty = true
  readonly #file: SortedFile
  readonly #buffer: Buffer
  #blocks: Buffer[] = []
  #readCount: number
  #entryIndex = 0

  constructor(file: SortedFile, firstBlock: number) {
    this.#readCount = firstBlock
    this.#file = file
    this.#buffer = Buffer.allocUnsafeSlow(Math.min(READ_BYTES, file.summary.indexAt))
    this.block = this.#buffer
  }

  async refill(): Promise<void> {
    if (this.#readCount === this.#file.blockCount) return
    this.#blocks = await this.#file.readBlocks(this.#readCount, this.#buffer)
    this.#readCount += this.#blocks.length
    this.#nextBlock()
  }

  /** Moves to the next entry. Returns false when the buffered entries are used up. */
  advance(): boolean {
    this.#entryIndex++
    if (this.#entryIndex === entryCount(this.block)) this.#nextBlock()
    else this.entry = entryAt(this.block, this.#entryIndex)
    return !this.isEmpty
  }

  compare(other: FileScan): number {
    const size = readInt32(this.block, this.entry)
    const otherSize = readInt32(other.block, other.entry)
    const end = ENTRY_HEADER_SIZE + Math.min(size, otherSize)
    for (let at = ENTRY_HEADER_SIZE; at < end; at++) {
      const difference = this.block[this.entry + at]! - other.block[other.entry + at]!
      if (difference !== 0) return difference
    }
    return size - otherSize
  }

  #nextBlock(): void {
    const block = this.#blocks.shift()
    this.isEmpty = block === undefined
    if (block === undefined) return
    this.block = block
    this.#entryIndex = 0
    this.entry = entryAt(block, 0)
  }
}
