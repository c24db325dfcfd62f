import { isInRange, type RowKey, type RowRange } from './rows.ts'

/** The maximum keys per chunk, which balances the cost of an insertion against the number of chunks. */
const CHUNK_SIZE_MAX = 512

/** A sorted set of keys, split into chunks so that an insertion or deletion moves at most one chunk's keys. */
export class SortedKeys {
  readonly #chunks: RowKey[][] = []

  constructor(keys: Iterable<RowKey>) {
    const sorted = [...keys].sort()
    for (let start = 0; start < sorted.length; start += CHUNK_SIZE_MAX / 2) {
      this.#chunks.push(sorted.slice(start, start + CHUNK_SIZE_MAX / 2))
    }
  }

  /** Adds a key, which must not be in the set yet. */
  add(key: RowKey): void {
    const index = Math.max(0, this.#chunkOf(key))
    const chunk = this.#chunks[index]
    if (chunk === undefined) {
      this.#chunks.push([key])
      return
    }
    chunk.splice(firstAtLeast(chunk, key), 0, key)
    if (chunk.length > CHUNK_SIZE_MAX) this.#chunks.splice(index + 1, 0, chunk.splice(CHUNK_SIZE_MAX / 2))
  }

  delete(key: RowKey): void {
    const index = this.#chunkOf(key)
    const chunk = this.#chunks[index]
    if (chunk === undefined) return
    const place = firstAtLeast(chunk, key)
    if (chunk[place] !== key) return
    chunk.splice(place, 1)
    if (chunk.length === 0) this.#chunks.splice(index, 1)
  }

  /** Iterates over a range. Each step continues after the last returned key, so the set may change meanwhile. */
  *range(range: RowRange): Iterable<RowKey> {
    for (let key = this.next(range); key !== undefined; key = this.next(range, key)) yield key
  }

  /** The first key of the range, or the one that follows `last`. */
  next(range: RowRange, last?: RowKey): RowKey | undefined {
    const key = range.isReverse
      ? this.#lastBefore(last ?? range.to)
      : this.#firstFrom(last ?? range.from, last === undefined)
    return key !== undefined && isInRange(key, range) ? key : undefined
  }

  /** Returns the index of the chunk in which a key belongs, or -1 if it sorts before the first chunk. */
  #chunkOf(key: RowKey): number {
    let low = 0
    let high = this.#chunks.length
    while (low < high) {
      const middle = (low + high) >>> 1
      if (this.#chunks[middle]![0]! <= key) low = middle + 1
      else high = middle
    }
    return low - 1
  }

  #firstFrom(key: RowKey | undefined, isInclusive: boolean): RowKey | undefined {
    if (key === undefined) return this.#chunks[0]?.[0]
    const index = this.#chunkOf(key)
    if (index < 0) return this.#chunks[0]?.[0]
    const chunk = this.#chunks[index]!
    let place = firstAtLeast(chunk, key)
    if (!isInclusive && chunk[place] === key) place++
    return chunk[place] ?? this.#chunks[index + 1]?.[0]
  }

  #lastBefore(key: RowKey | undefined): RowKey | undefined {
    if (key === undefined) return this.#chunks.at(-1)?.at(-1)
    const index = this.#chunkOf(key)
    if (index < 0) return undefined
    const chunk = this.#chunks[index]!
    const place = firstAtLeast(chunk, key)
    return place > 0 ? chunk[place - 1] : this.#chunks[index - 1]?.at(-1)
  }
}

export function firstAtLeast(keys: readonly RowKey[], key: RowKey): number {
  let low = 0
  let high = keys.length
  while (low < high) {
    const middle = (low + high) >>> 1
    if (keys[middle]! < key) low = middle + 1
    else high = middle
  }
  return low
}
