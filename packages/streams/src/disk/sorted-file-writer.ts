import { assert, type DiskFile } from '@ottla/platform'
import { crc32c } from '@ottla/protocol'
import { copyRange, writeInt32 } from '../bytes.ts'
import type { ListedRows, MemoryRows } from '../state/rows/memory-rows.ts'
import {
  BLOCK_BYTES,
  BLOCK_HEADER_SIZE,
  compareKey,
  DIRECTORY_ENTRY_SIZE,
  ENTRY_HEADER_SIZE,
  keyEnd,
  keyOf,
  sealBlock,
  TOMBSTONE_SIZE,
  valueSize,
} from './block.ts'
import type { BlockCache } from './block-cache.ts'
import { BloomFilter, hashBytes } from './bloom-filter.ts'
import { encodeIndex, type FileIndex } from './file-index.ts'
import { SortedFile } from './sorted-file.ts'

/** The size of one write. It limits the writer's memory and how long it blocks the event loop. */
const WRITE_BYTES = 1000 * 1024

/** Writes a sorted file. The caller adds entries in key order, and awaits `drain` whenever `isFull`. */
export class SortedFileWriter {
  readonly #handle: DiskFile
  readonly #index: FileIndex
  #buffer = Buffer.allocUnsafeSlow(BLOCK_BYTES)
  #writtenBytes = 0
  #blockStart = 0
  #end = 0
  /** The positions of the entries in the open block. */
  #entries: number[] = []
  #entryCount = 0
  #tombstoneCount = 0

  constructor(handle: DiskFile, entryCountMax: number) {
    this.#handle = handle
    this.#index = { lastKeys: [], positions: [0], filter: BloomFilter.forKeys(entryCountMax) }
  }

  get isFull(): boolean {
    return this.#end >= WRITE_BYTES
  }

  /** Sorts and adds a write buffer, which must not change in the meantime. */
  async addAll(buffer: MemoryRows): Promise<void> {
    const rows = buffer.list()
    // An iterator would allocate for each entry, because it lives across an await.
    for (let at = 0; at < rows.order.length; at++) {
      this.#add(rows, rows.order[at]!)
      if (this.isFull) await this.drain()
    }
  }

  /** Adds an entry of another file without decoding it. */
  copy(block: Buffer, entry: number): void {
    const end = keyEnd(block, entry) + Math.max(0, valueSize(block, entry))
    const at = this.#reserve(end - entry)
    copyRange(block, entry, end, this.#buffer, at)
    this.#register(at)
  }

  async drain(): Promise<void> {
    this.#sealBlock()
    await this.#handle.write([this.#buffer.subarray(0, this.#end)], this.#writtenBytes)
    this.#writtenBytes += this.#end
    this.#blockStart = 0
    this.#end = 0
  }

  async finish(id: number, cache: BlockCache): Promise<SortedFile> {
    await this.drain()
    const index = encodeIndex(this.#index)
    await this.#handle.write([index], this.#writtenBytes)
    const summary = {
      id,
      sizeBytes: this.#writtenBytes + index.length,
      indexAt: this.#writtenBytes,
      indexCrc: crc32c(index),
      entryCount: this.#entryCount,
      tombstoneCount: this.#tombstoneCount,
    }
    return new SortedFile(this.#handle, summary, this.#index, cache)
  }

  #add(rows: ListedRows, index: number): void {
    const { bytes, starts } = rows.keys
    const size = rows.sizeOfValue(index)
    const keySize = starts[index + 1]! - starts[index]!
    const at = this.#reserve(ENTRY_HEADER_SIZE + keySize + (size ?? 0))
    writeInt32(this.#buffer, at, keySize)
    writeInt32(this.#buffer, at + 4, size ?? TOMBSTONE_SIZE)
    copyRange(bytes, starts[index]!, starts[index + 1]!, this.#buffer, at + ENTRY_HEADER_SIZE)
    if (size !== undefined) rows.copyValue(index, this.#buffer, at + ENTRY_HEADER_SIZE + keySize)
    this.#register(at)
  }

  #reserve(size: number): number {
    const directorySize = (this.#entries.length + 1) * DIRECTORY_ENTRY_SIZE
    if (this.#end - this.#blockStart + size + directorySize > BLOCK_BYTES) this.#sealBlock()
    const at = this.#entries.length === 0 ? this.#end + BLOCK_HEADER_SIZE : this.#end
    const needed = at + size + directorySize
    if (needed > this.#buffer.length) {
      const grown = Buffer.allocUnsafeSlow(Math.max(needed, 4 * this.#buffer.length))
      this.#buffer.copy(grown, 0, 0, this.#end)
      this.#buffer = grown
    }
    this.#entries.push(at - this.#blockStart)
    this.#end = at + size
    return at
  }

  #register(entry: number): void {
    this.#index.filter.add(hashBytes(this.#buffer, entry + ENTRY_HEADER_SIZE, keyEnd(this.#buffer, entry)))
    this.#entryCount++
    if (valueSize(this.#buffer, entry) === TOMBSTONE_SIZE) this.#tombstoneCount++
  }

  #sealBlock(): void {
    const last = this.#entries.at(-1)
    if (last === undefined) return
    this.#end += this.#entries.length * DIRECTORY_ENTRY_SIZE
    const block = this.#buffer.subarray(this.#blockStart, this.#end)
    sealBlock(block, this.#entries)
    const previous = this.#index.lastKeys.at(-1)
    assert(
      previous === undefined || compareKey(block, BLOCK_HEADER_SIZE, previous) > 0,
      'the blocks of a sorted file are out of order',
    )
    this.#index.lastKeys.push(keyOf(block, last))
    this.#index.positions.push(this.#writtenBytes + this.#end)
    this.#blockStart = this.#end
    this.#entries = []
  }
}
