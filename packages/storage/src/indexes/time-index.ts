import { countWithoutZeros, grown } from './offset-index.ts'

/**
 * The time index of one segment: sorted 12-byte entries in a `.timeindex` file (docs/formats/time-index.md).
 *
 * ```text
 * entry := timestamp:      int64   maximum timestamp in the segment so far
 *          relativeOffset: int32   last offset of the batch that has it, minus the base offset
 * ```
 *
 * Producers can set all 64 bits of a timestamp, so timestamps are stored as two 32-bit halves and never rounded.
 */
export const TIME_ENTRY_BYTES = 12

export class TimeIndex {
  #entries: Int32Array = EMPTY
  #count = 0

  get count(): number {
    return this.#count
  }

  /** The memory allocated for the entries. */
  get heldBytes(): number {
    return this.#entries.byteLength
  }

  /** The high half of the last entry's timestamp. An empty index reports timestamp -1 and offset 0. */
  get lastHigh(): number {
    return this.#count === 0 ? -1 : this.#entries[this.#count * 3 - 3]!
  }

  get lastLow(): number {
    return this.#count === 0 ? -1 : this.#entries[this.#count * 3 - 2]!
  }

  get lastRelativeOffset(): number {
    return this.#count === 0 ? 0 : this.#entries[this.#count * 3 - 1]!
  }

  /** Whether a timestamp is later than the last entry's, and so needs a new entry. */
  isLater(high: number, low: number): boolean {
    return compareInt64(high, low, this.lastHigh, this.lastLow) > 0
  }

  append(high: number, low: number, relativeOffset: number): void {
    const at = this.#count * 3
    if (at === this.#entries.length) this.#entries = grown(this.#entries, at)
    this.#entries[at] = high
    this.#entries[at + 1] = low
    this.#entries[at + 2] = relativeOffset
    this.#count += 1
  }

  /** Returns the relative offset of the last entry at or before the timestamp, or 0 if there is none. */
  lookup(high: number, low: number): number {
    let from = 0
    let to = this.#count
    while (from < to) {
      const middle = (from + to) >>> 1
      const order = compareInt64(this.#entries[middle * 3]!, this.#entries[middle * 3 + 1]!, high, low)
      if (order <= 0) from = middle + 1
      else to = middle
    }
    return from === 0 ? 0 : this.#entries[from * 3 - 1]!
  }

  /** Drops entries for offsets at or beyond the end of a truncated log. */
  truncate(relativeEndOffset: number): void {
    while (this.#count > 0 && this.lastRelativeOffset >= relativeEndOffset) this.#count -= 1
  }

  /** Encodes the entries from index `first` onwards in the file format. */
  encode(first = 0): Uint8Array {
    const bytes = new Uint8Array((this.#count - first) * TIME_ENTRY_BYTES)
    const view = new DataView(bytes.buffer)
    for (let at = first * 3; at < this.#count * 3; at += 1) view.setInt32((at - first * 3) * 4, this.#entries[at]!)
    return bytes
  }

  /** Decodes a time index file, or returns undefined if it is invalid. */
  static decode(bytes: Uint8Array): TimeIndex | undefined {
    if (bytes.length % TIME_ENTRY_BYTES !== 0) return undefined
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength)
    const count = countWithoutZeros(view, TIME_ENTRY_BYTES, bytes.length === TIME_ENTRY_BYTES ? 1 : 0)
    const index = new TimeIndex()
    index.#entries = new Int32Array(count * 3)
    let lastOffset = -1
    for (let entry = 0; entry < count; entry += 1) {
      const high = view.getInt32(entry * TIME_ENTRY_BYTES)
      const low = view.getInt32(entry * TIME_ENTRY_BYTES + 4)
      const relativeOffset = view.getInt32(entry * TIME_ENTRY_BYTES + 8)
      if (relativeOffset <= lastOffset || (entry > 0 && !index.isLater(high, low))) return undefined
      index.#entries[entry * 3] = high
      index.#entries[entry * 3 + 1] = low
      index.#entries[entry * 3 + 2] = relativeOffset
      index.#count += 1
      lastOffset = relativeOffset
    }
    return index
  }
}

const EMPTY = new Int32Array(0)

/** Compares two int64 values given as 32-bit halves. */
export function compareInt64(leftHigh: number, leftLow: number, rightHigh: number, rightLow: number): number {
  if (leftHigh !== rightHigh) return leftHigh < rightHigh ? -1 : 1
  const left = leftLow >>> 0
  const right = rightLow >>> 0
  return left === right ? 0 : left < right ? -1 : 1
}
