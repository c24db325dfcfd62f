import { randomInt } from 'node:crypto'
import type { RowKey } from './rows.ts'

/** Producers must not be able to choose keys that collide. No result depends on this number. */
export const HASH_SEED = randomInt(2 ** 30)

/** The number of radix sort buckets: one for the end of a key, and one for each byte value. */
const BUCKET_COUNT = 257
const INSERTION_SORT_MAX = 24

/** A range of keys whose first `depth` bytes are equal. */
type Group = readonly [start: number, end: number, depth: number]

/**
 * Distinct keys packed into one buffer, and numbered from 0. Unlike strings in a `Map`, they cost the garbage collector
 * nothing, and they sort several times faster.
 */
export class PackedKeys {
  count = 0
  bytes: Buffer = Buffer.allocUnsafeSlow(128)
  /** The start position of each key. The last one is followed by the key of the last `load`, and by its end. */
  starts: Uint32Array = new Uint32Array(8)
  #view = new DataView(this.bytes.buffer)
  /** A hash table with linear probing. Each slot has a hash, and then the number of its key plus one. */
  #slots = new Int32Array(16)
  #hash = 0
  #freeSlot = 0

  /** Makes a key comparable without adding it, and returns a number that is valid until the next `load` or `find`. */
  load(key: RowKey): number {
    const { count } = this
    const { length } = key
    const start = this.starts[count]!
    if (start + length > this.bytes.length) this.#growBytes(start + length)
    const { bytes } = this
    let hash = HASH_SEED
    for (let index = 0; index < length; index++) {
      const byte = key.charCodeAt(index)
      bytes[start + index] = byte
      hash = Math.imul(hash ^ (hash >>> 15) ^ byte, 0x2c1b3c6d)
    }
    this.#hash = hash ^ (hash >>> 16)
    this.starts[count + 1] = start + length
    return count
  }

  /** Returns the number of a key, or -1. */
  find(key: RowKey): number {
    const loaded = this.load(key)
    const slots = this.#slots
    const mask = slots.length - 2
    let slot = this.#hash & mask
    for (; slots[slot + 1] !== 0; slot = (slot + 2) & mask)
      if (slots[slot] === this.#hash && this.compare(slots[slot + 1]! - 1, loaded) === 0) return slots[slot + 1]! - 1
    this.#freeSlot = slot
    return -1
  }

  /** Adds the key for which `find` has just returned -1, and returns its number. */
  addMissing(): number {
    this.#slots[this.#freeSlot] = this.#hash
    this.#slots[this.#freeSlot + 1] = ++this.count
    if (3 * this.count > this.#slots.length) this.#growSlots()
    return this.count - 1
  }

  keyOf(key: number): RowKey {
    return this.bytes.toString('latin1', this.starts[key], this.starts[key + 1])
  }

  compare(key: number, other: number): number {
    const { starts, bytes } = this
    const view = this.#view
    let at = starts[key]!
    let otherAt = starts[other]!
    const size = starts[key + 1]! - at
    const otherSize = starts[other + 1]! - otherAt
    const end = at + Math.min(size, otherSize)
    for (; at + 4 <= end && view.getInt32(at, true) === view.getInt32(otherAt, true); at += 4) otherAt += 4
    for (; at < end; at++, otherAt++) if (bytes[at] !== bytes[otherAt]) return bytes[at]! - bytes[otherAt]!
    return size - otherSize
  }

  /** Sorts the numbers of distinct keys in place, in ascending byte order. */
  sort(order: Uint32Array): Uint32Array {
    const scratch = new Uint32Array(order.length)
    const places = new Uint32Array(BUCKET_COUNT)
    const groups: Group[] = order.length > 1 ? [[0, order.length, 0]] : []
    for (let group = groups.pop(); group !== undefined; group = groups.pop()) {
      const [start, end] = group
      const depth = this.#findDifference(order, group)
      if (end - start <= INSERTION_SORT_MAX) {
        this.#insertionSort(order, [start, end, depth])
        continue
      }
      places.fill(0)
      for (let at = start; at < end; at++) places[this.#bucketOf(order[at]!, depth)]!++
      for (let bucket = 0, place = start; bucket < BUCKET_COUNT; bucket++) {
        const size = places[bucket]!
        if (size > 1) groups.push([place, place + size, depth + 1])
        places[bucket] = place
        place += size
      }
      for (let at = start; at < end; at++) scratch[places[this.#bucketOf(order[at]!, depth)]!++] = order[at]!
      order.set(scratch.subarray(start, end), start)
    }
    return order
  }

  #growBytes(neededBytes: number): void {
    const grown = Buffer.allocUnsafeSlow(Math.ceil(1.5 * neededBytes))
    this.bytes.copy(grown)
    this.bytes = grown
    this.#view = new DataView(grown.buffer)
  }

  #growSlots(): void {
    const old = this.#slots
    const slots = new Int32Array(2 * old.length)
    const mask = slots.length - 2
    for (let from = 0; from < old.length; from += 2) {
      if (old[from + 1] === 0) continue
      let slot = old[from]! & mask
      while (slots[slot + 1] !== 0) slot = (slot + 2) & mask
      slots[slot] = old[from]!
      slots[slot + 1] = old[from + 1]!
    }
    this.#slots = slots
    const starts = new Uint32Array(old.length)
    starts.set(this.starts)
    this.starts = starts
  }

  /** Returns the first depth at which the keys of a group differ. Ids and timestamps share most of their bytes. */
  #findDifference(order: Uint32Array, [start, end, depth]: Group): number {
    const { bytes, starts } = this
    const first = starts[order[start]!]!
    let common = starts[order[start]! + 1]! - first
    for (let at = start + 1; at < end && common > depth; at++) {
      const from = starts[order[at]!]!
      const limit = Math.min(common, starts[order[at]! + 1]! - from)
      for (common = depth; common < limit && bytes[from + common] === bytes[first + common];) common++
    }
    return common
  }

  #insertionSort(order: Uint32Array, [start, end, depth]: Group): void {
    for (let next = start + 1; next < end; next++) {
      const key = order[next]!
      let at = next
      for (; at > start && this.#precedes(key, order[at - 1]!, depth); at--) order[at] = order[at - 1]!
      order[at] = key
    }
  }

  #precedes(key: number, other: number, fromDepth: number): boolean {
    for (let depth = fromDepth; ; depth++) {
      const difference = this.#bucketOf(key, depth) - this.#bucketOf(other, depth)
      if (difference !== 0) return difference < 0
    }
  }

  #bucketOf(key: number, depth: number): number {
    const at = this.starts[key]! + depth
    return at < this.starts[key + 1]! ? this.bytes[at]! + 1 : 0
  }
}
