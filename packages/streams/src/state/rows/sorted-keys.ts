import { isInRange, type RowKey, type RowRange } from './rows.ts'

/** The maximum keys per chunk, which balances the cost of an insertion against the number of chunks. */
const CHUNK_SIZE_MAX = 256

/** A sorted set, split into chunks so that an insertion or deletion moves at most one chunk's keys. */
export class SortedSet<K> {
  readonly #chunks: K[][] = []
  readonly #order: { compare(key: K, other: K): number }

  constructor(sorted: readonly K[], order: { compare(key: K, other: K): number }) {
    this.#order = order
    for (let start = 0; start < sorted.length; start += CHUNK_SIZE_MAX / 2) {
      this.#chunks.push(sorted.slice(start, start + CHUNK_SIZE_MAX / 2))
    }
  }

  /** Adds a key, which must not be in the set yet. */
  add(key: K): void {
    const index = Math.max(0, this.#chunkOf(key))
    const chunk = this.#chunks[index]
    if (chunk === undefined) {
      this.#chunks.push([key])
      return
    }
    chunk.splice(this.#search(chunk, key, true), 0, key)
    if (chunk.length > CHUNK_SIZE_MAX) this.#chunks.splice(index + 1, 0, chunk.splice(CHUNK_SIZE_MAX / 2))
  }

  delete(key: K): void {
    const index = this.#chunkOf(key)
    const chunk = this.#chunks[index]
    if (chunk === undefined) return
    const place = this.#search(chunk, key, true)
    if (chunk[place] !== key) return
    chunk.splice(place, 1)
    if (chunk.length === 0) this.#chunks.splice(index, 1)
  }

  firstFrom(key: K | undefined, isInclusive: boolean): K | undefined {
    const index = key === undefined ? -1 : this.#chunkOf(key)
    if (index < 0) return this.#chunks[0]?.[0]
    const chunk = this.#chunks[index]!
    return chunk[this.#search(chunk, key!, isInclusive)] ?? this.#chunks[index + 1]?.[0]
  }

  lastBefore(key: K | undefined): K | undefined {
    if (key === undefined) return this.#chunks.at(-1)?.at(-1)
    const index = this.#chunkOf(key)
    if (index < 0) return undefined
    const chunk = this.#chunks[index]!
    const place = this.#search(chunk, key, true)
    return place > 0 ? chunk[place - 1] : this.#chunks[index - 1]?.at(-1)
  }

  /** Returns the index of the chunk in which a key belongs, or -1 if it sorts before the first chunk. */
  #chunkOf(key: K): number {
    let low = 0
    let high = this.#chunks.length
    // The search starts near the end, because new keys often have the latest id or time.
    for (let middle = Math.max(0, high - 4); low < high; middle = (low + high) >>> 1) {
      if (this.#order.compare(this.#chunks[middle]![0]!, key) <= 0) low = middle + 1
      else high = middle
    }
    return low - 1
  }

  #search(chunk: readonly K[], key: K, isInclusive: boolean): number {
    let low = 0
    let high = chunk.length
    while (low < high) {
      const middle = (low + high) >>> 1
      if (this.#order.compare(chunk[middle]!, key) < (isInclusive ? 0 : 1)) low = middle + 1
      else high = middle
    }
    return low
  }
}

const STRING_ORDER = { compare: (key: RowKey, other: RowKey) => (key < other ? -1 : Number(key !== other)) }

export class SortedKeys extends SortedSet<RowKey> {
  constructor(keys: Iterable<RowKey>) {
    super([...keys].sort(), STRING_ORDER)
  }

  /** Iterates over a range. Each step continues after the last returned key, so the set may change meanwhile. */
  *range(range: RowRange): Iterable<RowKey> {
    for (let key = this.next(range); key !== undefined; key = this.next(range, key)) yield key
  }

  /** The first key of the range, or the one that follows `last`. */
  next(range: RowRange, last?: RowKey): RowKey | undefined {
    const key = range.isReverse
      ? this.lastBefore(last ?? range.to)
      : this.firstFrom(last ?? range.from, last === undefined)
    return key !== undefined && isInRange(key, range) ? key : undefined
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
