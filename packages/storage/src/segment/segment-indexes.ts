import { assert, type Logger } from '@ottla/platform'
import type { BatchView } from '@ottla/protocol/record'
import type { IndexFiles } from '../indexes/index-files.ts'
import { OFFSET_ENTRY_BYTES, OffsetIndex } from '../indexes/offset-index.ts'
import { type MaxTimestamp, timestampOf } from '../indexes/time-entry.ts'
import { compareInt64, TIME_ENTRY_BYTES, TimeIndex } from '../indexes/time-index.ts'

/**
 * The offset and time indexes of one segment, in memory and on disk. `plan` adds the entries for a batch and must be
 * called in log order; `revert` removes the latest entries. Lookups require the indexes to be loaded.
 */
export class SegmentIndexes {
  /** The maximum timestamp of all batches, including those not written yet. */
  plannedMax: MaxTimestamp | undefined
  readonly #files: IndexFiles
  readonly #intervalBytes: number
  readonly #logger: Logger | undefined
  #offsetIndex: OffsetIndex | undefined
  #timeIndex: TimeIndex | undefined
  /** Whether the index files match the indexes in memory. */
  #areWritten = false

  constructor(files: IndexFiles, intervalBytes: number, logger: Logger | undefined) {
    this.#files = files
    this.#intervalBytes = intervalBytes
    this.#logger = logger
  }

  get isLoaded(): boolean {
    return this.#offsetIndex !== undefined
  }

  /** Whether the index files are up to date. Also true if the indexes are not loaded. */
  get areWritten(): boolean {
    return this.#offsetIndex === undefined || this.#areWritten
  }

  set areWritten(areWritten: boolean) {
    this.#areWritten = areWritten
  }

  get heldBytes(): number {
    return (this.#offsetIndex?.heldBytes ?? 0) + (this.#timeIndex?.heldBytes ?? 0)
  }

  /** The position in the last offset index entry. */
  get lastPosition(): number {
    return this.#loadedOffsetIndex().lastPosition
  }

  get lastTimeEntry(): MaxTimestamp {
    const index = this.#loadedTimeIndex()
    return { high: index.lastHigh, low: index.lastLow, lastOffset: this.#files.baseOffset + index.lastRelativeOffset }
  }

  startEmpty(): void {
    this.#offsetIndex = new OffsetIndex()
    this.#timeIndex = new TimeIndex()
    this.#areWritten = false
    this.plannedMax = { high: -1, low: -1, lastOffset: this.#files.baseOffset }
  }

  drop(): void {
    this.#offsetIndex = undefined
    this.#timeIndex = undefined
  }

  /** Whether one more batch could make an index exceed `segment.index.bytes`. */
  areFull(sizeBytesMax: number): boolean {
    return (
      (this.#loadedOffsetIndex().count + 1) * OFFSET_ENTRY_BYTES > sizeBytesMax ||
      // Reserve space for the final time index entry, which is added on roll.
      (this.#loadedTimeIndex().count + 2) * TIME_ENTRY_BYTES > sizeBytesMax
    )
  }

  /** Adds index entries, if they are due, for the batch that starts at `position`. */
  plan(view: BatchView, position: number): void {
    this.noteTimestamp(view)
    const offsetIndex = this.#loadedOffsetIndex()
    if (position - offsetIndex.lastPosition > this.#intervalBytes) {
      offsetIndex.append(view.lastOffset - this.#files.baseOffset, position)
      this.#addTimeEntry()
    }
  }

  noteTimestamp(view: BatchView): void {
    const timestamp = timestampOf(view)
    if (timestamp === undefined) return
    const { high, low } = timestamp
    const max = this.plannedMax
    assert(max !== undefined, 'a segment that is written to knows its largest timestamp')
    if (compareInt64(high, low, max.high, max.low) > 0) this.plannedMax = { high, low, lastOffset: view.lastOffset }
  }

  /** Removes the entries at or after this position and offset. */
  revert(sizeBytes: number, endOffset: number): void {
    this.#loadedOffsetIndex().truncate(sizeBytes)
    this.#loadedTimeIndex().truncate(endOffset - this.#files.baseOffset)
  }

  positionFor(offset: number): number {
    return this.#loadedOffsetIndex().lookup(offset - this.#files.baseOffset)
  }

  /** Returns the largest indexed position at or before `position`, or 0 if the index is not loaded. */
  positionUpTo(position: number): number {
    return this.#offsetIndex?.positionUpTo(position) ?? 0
  }

  offsetBefore(timestampHigh: number, timestampLow: number): number {
    return this.#files.baseOffset + this.#loadedTimeIndex().lookup(timestampHigh, timestampLow)
  }

  indexedOffsetFrom(offset: number): number | undefined {
    const relativeOffset = this.#loadedOffsetIndex().firstFrom(offset - this.#files.baseOffset)
    return relativeOffset === undefined ? undefined : this.#files.baseOffset + relativeOffset
  }

  /** Loads both index files. Returns false if one is missing or invalid for a `.log` file of this size. */
  async read(logSizeBytes: number): Promise<boolean> {
    const [offsetBytes, timeBytes] = await Promise.all([this.#files.read('index'), this.#files.read('timeindex')])
    if (offsetBytes === undefined || timeBytes === undefined) {
      const path = this.#files.path(offsetBytes === undefined ? 'index' : 'timeindex')
      this.#logger?.warn({ path }, 'index is missing; rebuilt')
      return false
    }
    const offsetIndex = OffsetIndex.decode(offsetBytes, logSizeBytes)
    const timeIndex = TimeIndex.decode(timeBytes)
    if (offsetIndex === undefined || timeIndex === undefined) {
      const path = this.#files.path(offsetIndex === undefined ? 'index' : 'timeindex')
      this.#logger?.warn({ path }, 'index is damaged; rebuilt')
      return false
    }
    this.#offsetIndex = offsetIndex
    this.#timeIndex = timeIndex
    // Files with trailing zeros from preallocation count as unwritten, so that they are rewritten without them.
    this.#areWritten =
      offsetBytes.length === offsetIndex.count * OFFSET_ENTRY_BYTES &&
      timeBytes.length === timeIndex.count * TIME_ENTRY_BYTES
    return true
  }

  /** Adds the final time index entry and atomically replaces both index files. */
  replaceFiles(): Promise<void>[] {
    const { offsetIndex, timeIndex } = this.encode()
    return [this.#files.replace('index', offsetIndex), this.#files.replace('timeindex', timeIndex)]
  }

  /** Adds the final time index entry and returns the contents of both index files. */
  encode(): { offsetIndex: Uint8Array; timeIndex: Uint8Array } {
    this.#addTimeEntry()
    return { offsetIndex: this.#loadedOffsetIndex().encode(), timeIndex: this.#loadedTimeIndex().encode() }
  }

  #addTimeEntry(): void {
    const max = this.plannedMax
    assert(max !== undefined, 'a segment that is written to knows its largest timestamp')
    const timeIndex = this.#loadedTimeIndex()
    if (timeIndex.isLater(max.high, max.low))
      timeIndex.append(max.high, max.low, max.lastOffset - this.#files.baseOffset)
  }

  #loadedOffsetIndex(): OffsetIndex {
    assert(this.#offsetIndex !== undefined, 'the offset index is loaded before it is used')
    return this.#offsetIndex
  }

  #loadedTimeIndex(): TimeIndex {
    assert(this.#timeIndex !== undefined, 'the time index is loaded before it is used')
    return this.#timeIndex
  }
}
