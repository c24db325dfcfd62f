import type { MemoryRows } from '../state/rows/memory-rows.ts'
import { isInRange, type RowKey, type RowRange } from '../state/rows/rows.ts'
import { copyValue, entryAt, entryCount, keyOf, seekEntry } from './block.ts'
import type { SortedFile } from './sorted-file.ts'

/**
 * Iterates over write buffers and files as one sorted sequence, including tombstones. It continues after the last key
 * that it returned, so it holds no resources and survives writes, flushes and compactions.
 */
export class RangeCursor {
  readonly #range: RowRange
  #files: readonly SortedFile[] | undefined
  #cursors: FileCursor[] = []
  #last: RowKey | undefined

  constructor(range: RowRange) {
    this.#range = range
  }

  /**
   * Returns the next key and value. `buffers` and `files` are both ordered newest first. `files` must be a new array
   * whenever the files have changed.
   */
  next(buffers: readonly MemoryRows[], files: readonly SortedFile[]): [RowKey, Uint8Array] | undefined {
    if (files !== this.#files) this.#seek(files)
    let key: RowKey | undefined
    let source: Uint8Array | FileCursor | undefined
    for (const buffer of buffers) {
      const candidate = buffer.next(this.#range, this.#last)
      if (candidate === undefined || !this.#precedes(candidate[0], key)) continue
      key = candidate[0]
      source = candidate[1]
    }
    for (const cursor of this.#cursors) {
      if (cursor.key !== undefined && cursor.key === this.#last) cursor.advance()
      if (!this.#precedes(cursor.key, key)) continue
      key = cursor.key
      source = cursor
    }
    if (key === undefined || !isInRange(key, this.#range)) return undefined
    this.#last = key
    return [key, source instanceof FileCursor ? source.value() : source!]
  }

  #seek(files: readonly SortedFile[]): void {
    const { from = '', to, isReverse = false } = this.#range
    const start = this.#last ?? (isReverse ? to : from)
    this.#files = files
    this.#cursors = files.map((file) => new FileCursor(file, start, isReverse))
  }

  #precedes(key: RowKey | undefined, other: RowKey | undefined): boolean {
    if (key === undefined || other === undefined) return key !== undefined
    return this.#range.isReverse ? key > other : key < other
  }
}

class FileCursor {
  /** The current key, or undefined after the last entry. */
  key: RowKey | undefined
  readonly #file: SortedFile
  readonly #isReverse: boolean
  #blockIndex: number
  #entryIndex = 0

  /**
   * Positions the cursor at or after `start`, or before it in reverse. An undefined `start` means the end of the file.
   */
  constructor(file: SortedFile, start: RowKey | undefined, isReverse: boolean) {
    this.#file = file
    this.#isReverse = isReverse
    this.#blockIndex = start === undefined ? file.blockCount : file.seekBlock(start)
    if (this.#isInFile()) this.#entryIndex = seekEntry(this.#block(), start!)
    if (isReverse) this.#stepBack()
    this.#readKey()
  }

  value(): Uint8Array {
    const block = this.#block()
    return copyValue(block, entryAt(block, this.#entryIndex))
  }

  advance(): void {
    if (this.#isReverse) this.#stepBack()
    else this.#stepForward()
    this.#readKey()
  }

  #stepForward(): void {
    this.#entryIndex++
    if (this.#entryIndex < entryCount(this.#block())) return
    this.#blockIndex++
    this.#entryIndex = 0
  }

  #stepBack(): void {
    this.#entryIndex--
    if (this.#entryIndex >= 0) return
    this.#blockIndex--
    if (this.#isInFile()) this.#entryIndex = entryCount(this.#block()) - 1
  }

  #readKey(): void {
    const block = this.#isInFile() ? this.#block() : undefined
    this.key = block === undefined ? undefined : keyOf(block, entryAt(block, this.#entryIndex))
  }

  #isInFile(): boolean {
    return this.#blockIndex >= 0 && this.#blockIndex < this.#file.blockCount
  }

  #block(): Buffer {
    return this.#file.block(this.#blockIndex)
  }
}
