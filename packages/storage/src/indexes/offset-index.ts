/**
 * The offset index of one segment: sorted 8-byte entries in an `.index` file (docs/formats/offset-index.md).
 *
 * ```text
 * entry := relativeOffset: int32   last offset of a batch, minus the segment's base offset
 *          position:       int32   start of that batch in the .log file
 * ```
 *
 * The index is sparse: `lookup` returns a position at or before the target batch, and the reader scans from there. A
 * missing entry only costs time, but a wrong entry hides records. An invalid file is therefore rebuilt from the log,
 * never repaired.
 */
export const OFFSET_ENTRY_BYTES = 8

export class OffsetIndex {
  #entries: Int32Array = EMPTY
  #count = 0

  get count(): number {
    return this.#count
  }

  /** The memory allocated for the entries. */
  get heldBytes(): number {
    return this.#entries.byteLength
  }

  /** The relative offset of the last entry, or -1 if the index is empty. */
  get lastRelativeOffset(): number {
    return this.#count === 0 ? -1 : this.#entries[this.#count * 2 - 2]!
  }

  /** The position in the last entry, or 0 if the index is empty. */
  get lastPosition(): number {
    return this.#count === 0 ? 0 : this.#entries[this.#count * 2 - 1]!
  }

  append(relativeOffset: number, position: number): void {
    const at = this.#count * 2
    if (at === this.#entries.length) this.#entries = grown(this.#entries, at)
    this.#entries[at] = relativeOffset
    this.#entries[at + 1] = position
    this.#count += 1
  }

  /** Returns the position of a batch at or before the one that contains this offset. */
  lookup(relativeOffset: number): number {
    const above = this.#firstFrom(relativeOffset + 1)
    return above === 0 ? 0 : this.#entries[above * 2 - 1]!
  }

  /** Returns the first indexed offset at or after `relativeOffset`, or undefined if there is none. */
  firstFrom(relativeOffset: number): number | undefined {
    const first = this.#firstFrom(relativeOffset)
    return first === this.#count ? undefined : this.#entries[first * 2]!
  }

  /** Returns the largest indexed position at or before `position`, or 0 if there is none. */
  positionUpTo(position: number): number {
    let low = 0
    let high = this.#count
    while (low < high) {
      const middle = (low + high) >>> 1
      if (this.#entries[middle * 2 + 1]! <= position) low = middle + 1
      else high = middle
    }
    return low === 0 ? 0 : this.#entries[low * 2 - 1]!
  }

  #firstFrom(relativeOffset: number): number {
    let low = 0
    let high = this.#count
    while (low < high) {
      const middle = (low + high) >>> 1
      if (this.#entries[middle * 2]! < relativeOffset) low = middle + 1
      else high = middle
    }
    return low
  }

  /** Drops entries that point at or beyond the end of a truncated `.log`. */
  truncate(logSizeBytes: number): void {
    while (this.#count > 0 && this.lastPosition >= logSizeBytes) this.#count -= 1
  }

  /** Encodes the entries from index `first` onwards in the file format. */
  encode(first = 0): Uint8Array {
    const bytes = new Uint8Array((this.#count - first) * OFFSET_ENTRY_BYTES)
    const view = new DataView(bytes.buffer)
    for (let at = first * 2; at < this.#count * 2; at += 1) view.setInt32((at - first * 2) * 4, this.#entries[at]!)
    return bytes
  }

  /** Decodes an index file. Returns undefined if it is invalid for a `.log` file of `logSizeBytes`. */
  static decode(bytes: Uint8Array, logSizeBytes: number): OffsetIndex | undefined {
    if (bytes.length % OFFSET_ENTRY_BYTES !== 0) return undefined
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength)
    const count = countWithoutZeros(view, OFFSET_ENTRY_BYTES, 0)
    const index = new OffsetIndex()
    index.#entries = new Int32Array(count * 2)
    let lastOffset = -1
    let lastPosition = -1
    for (let entry = 0; entry < count; entry += 1) {
      const relativeOffset = view.getInt32(entry * OFFSET_ENTRY_BYTES)
      const position = view.getInt32(entry * OFFSET_ENTRY_BYTES + 4)
      if (relativeOffset <= lastOffset || position <= lastPosition || position >= logSizeBytes) return undefined
      index.#entries[entry * 2] = relativeOffset
      index.#entries[entry * 2 + 1] = position
      lastOffset = relativeOffset
      lastPosition = position
    }
    index.#count = count
    return index
  }
}

const EMPTY = new Int32Array(0)

export function grown(entries: Int32Array, neededLength: number): Int32Array<ArrayBuffer> {
  const larger = new Int32Array(Math.max(48, neededLength * 2))
  larger.set(entries)
  return larger
}

/**
 * Counts the entries of an index file, excluding the trailing zeros from preallocation. A real entry is never all
 * zeros, because it would refer to the segment's first batch, which is not indexed. The exception is a first time index
 * entry with timestamp 0; the minimum count `keepAtLeast` preserves it.
 */
export function countWithoutZeros(view: DataView, entryBytes: number, keepAtLeast: number): number {
  let end = view.byteLength
  while (end >= 4 && view.getInt32(end - 4) === 0) end -= 4
  return Math.max(Math.ceil(end / entryBytes), keepAtLeast)
}
