import { assert } from '@ottla/platform'
import type { KeyList } from './key-list.ts'

/**
 * The offset map: the latest offset of each key in a log's dirty section, in a fixed block of memory.
 *
 * ```text
 * slot := hash: 4 x int32           hash of the key
 *         offset: high, low int32   offset - baseOffset + 1, or zero in a free slot
 * ```
 *
 * It is an open-addressing table in one typed array, with no allocation per key. Keys whose 128-bit hashes collide are
 * treated as equal.
 *
 * This state is passed to a worker with each chunk, and only its current holder may access it. The memory is still a
 * SharedArrayBuffer: a transferred ArrayBuffer counts as a new allocation on arrival, and transferring a hundred
 * megabytes a thousand times per second would keep both threads busy with garbage collection.
 */
export interface OffsetMapState {
  readonly memory: SharedArrayBuffer
  readonly slots: number
  readonly countMax: number
  readonly baseOffset: number
  count: number
  /** The map covers all records up to and including this offset. It is -1 while the map is empty. */
  latestOffset: number
  /**
   * Whether the memory is reused and still needs zeroing. The first worker that receives the map zeroes it, because
   * that is too slow for the event loop.
   */
  needsZeroing: boolean
}

export const SLOT_BYTES = 24
const SLOT_WORDS = SLOT_BYTES / 4
const HASH_WORDS = 4
const HIGH_AT = 4
const LOW_AT = 5
const WORD = 2 ** 32
/** The minimum table size. A smaller table would fill up immediately and save almost no memory. */
const SLOTS_MIN = 16

/** Creates an empty offset map sized for `recordsMax` keys, using at most `bytesMax` of memory. */
export function newOffsetMap(options: {
  readonly bytesMax: number
  readonly recordsMax: number
  /** `log.cleaner.io.buffer.load.factor`: the fraction of slots that may be used. */
  readonly loadFactor: number
  /** The lowest offset that will be stored. */
  readonly baseOffset: number
  readonly memory: TableMemory
}): OffsetMapState {
  const { loadFactor, baseOffset } = options
  const wanted = Math.ceil(Math.max(options.recordsMax, 1) / loadFactor) + 1
  const slots = Math.max(Math.min(wanted, Math.floor(options.bytesMax / SLOT_BYTES)), SLOTS_MIN)
  // Keep at least one slot free, so that a lookup of a missing key terminates.
  const countMax = Math.max(Math.min(Math.floor(slots * loadFactor), slots - 1), 1)
  const taken = options.memory.take(slots * SLOT_BYTES)
  return { ...taken, slots, countMax, baseOffset, count: 0, latestOffset: -1 }
}

/** Caches the memory of a released offset map for the next compaction round. */
export class TableMemory {
  #kept: SharedArrayBuffer | undefined

  take(sizeBytes: number): { memory: SharedArrayBuffer; needsZeroing: boolean } {
    const memory = this.#kept
    this.#kept = undefined
    if (memory !== undefined && memory.byteLength >= sizeBytes) return { memory, needsZeroing: true }
    return { memory: new SharedArrayBuffer(sizeBytes), needsZeroing: false }
  }

  /** Hands back an offset map's memory so that it can be reused. No thread may still be using it. */
  give(memory: SharedArrayBuffer): void {
    if (memory.byteLength > (this.#kept?.byteLength ?? 0)) this.#kept = memory
  }

  /** Releases the cached memory while the cleaner is idle. */
  trim(): void {
    this.#kept = undefined
  }
}

export class OffsetMap {
  readonly state: OffsetMapState
  readonly #words: Int32Array
  readonly #slots: number

  constructor(state: OffsetMapState) {
    this.state = state
    this.#words = new Int32Array(state.memory)
    this.#slots = state.slots
    if (!state.needsZeroing) return
    this.#words.fill(0, 0, state.slots * SLOT_WORDS)
    state.needsZeroing = false
  }

  get count(): number {
    return this.state.count
  }

  get latestOffset(): number {
    return this.state.latestOffset
  }

  set latestOffset(offset: number) {
    this.state.latestOffset = offset
  }

  /** Stores the offsets of a batch's keys. Returns false, skipping the remaining keys, if the map is full. */
  putAll(keys: KeyList): boolean {
    const words = this.#words
    const { state } = this
    const { baseOffset, countMax } = state
    const { hashes, offsets, places, count } = keys
    this.#visit(keys)
    for (let index = 0; index < count; index += 1) {
      const relative = offsets[index]! - baseOffset + 1
      assert(relative > 0, `offset ${offsets[index]} is below ${baseOffset}`)
      const at = this.#find(hashes, index * HASH_WORDS, places[index]!)
      if (words[at + HIGH_AT] === 0 && words[at + LOW_AT] === 0) {
        if (state.count >= countMax) return false
        words[at] = hashes[index * HASH_WORDS]!
        words[at + 1] = hashes[index * HASH_WORDS + 1]!
        words[at + 2] = hashes[index * HASH_WORDS + 2]!
        words[at + 3] = hashes[index * HASH_WORDS + 3]!
        state.count += 1
      } else if (relative <= words[at + HIGH_AT]! * WORD + (words[at + LOW_AT]! >>> 0)) {
        continue
      }
      words[at + HIGH_AT] = Math.floor(relative / WORD)
      words[at + LOW_AT] = relative | 0
    }
    return true
  }

  /** Stores each key's latest offset in `keys.latest`, or -1 if the key is not in the map. */
  getAll(keys: KeyList): void {
    const words = this.#words
    const { baseOffset } = this.state
    const { hashes, places, latest, count } = keys
    this.#visit(keys)
    for (let index = 0; index < count; index += 1) {
      const at = this.#find(hashes, index * HASH_WORDS, places[index]!)
      const relative = words[at + HIGH_AT]! * WORD + (words[at + LOW_AT]! >>> 0)
      latest[index] = relative === 0 ? -1 : relative - 1 + baseOffset
    }
  }

  /**
   * Computes each key's first slot and prefetches it. Most of the table is not in the CPU caches, and independent reads
   * let the cache misses overlap.
   */
  #visit(keys: KeyList): void {
    const { hashes, places, count } = keys
    const words = this.#words
    const slots = this.#slots
    let seen = 0
    for (let index = 0; index < count; index += 1) {
      const at = ((hashes[index * HASH_WORDS]! >>> 0) % slots) * SLOT_WORDS
      places[index] = at
      seen |= words[at]! | words[at + LOW_AT]!
    }
    keys.seen = seen
  }

  /** Probes from `start`, and returns the index of the key's slot or of the free slot where it belongs. */
  #find(hashes: Int32Array, hashAt: number, start: number): number {
    const words = this.#words
    const h1 = hashes[hashAt]!
    const h2 = hashes[hashAt + 1]!
    const h3 = hashes[hashAt + 2]!
    const h4 = hashes[hashAt + 3]!
    const wordsEnd = this.#slots * SLOT_WORDS
    let at = start
    for (;;) {
      if (words[at] === h1 && words[at + 1] === h2 && words[at + 2] === h3 && words[at + 3] === h4) {
        // A key whose hash is all zeros also matches a free slot. That is still correct, because the key belongs in
        // that slot.
        return at
      }
      if (words[at + LOW_AT] === 0 && words[at + HIGH_AT] === 0) return at
      at += SLOT_WORDS
      if (at === wordsEnd) at = 0
    }
  }
}
