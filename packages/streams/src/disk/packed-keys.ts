import { writeLatin1 } from '../bytes.ts'
import type { RowKey } from '../state/rows/rows.ts'

/** The number of radix sort buckets: one for the end of a key, and one for each byte value. */
const BUCKET_COUNT = 257
const INSERTION_SORT_MAX = 24

/** A range of keys whose first `depth` bytes are equal. */
type Group = readonly [start: number, end: number, depth: number]

/**
 * Distinct keys packed into one buffer. A radix sort on it is several times faster than sorting strings scattered over
 * the heap.
 */
export class PackedKeys {
  readonly bytes: Buffer
  /** The start position of each key, followed by the end of the last key. */
  readonly starts: Uint32Array

  constructor(keys: readonly RowKey[]) {
    this.starts = new Uint32Array(keys.length + 1)
    for (let index = 0; index < keys.length; index++) this.starts[index + 1] = this.starts[index]! + keys[index]!.length
    this.bytes = Buffer.allocUnsafeSlow(this.starts[keys.length]!)
    for (let index = 0; index < keys.length; index++) writeLatin1(keys[index]!, this.bytes, this.starts[index]!)
  }

  /** Returns the indexes of the keys in ascending byte order. */
  sortedOrder(): Uint32Array {
    const order = new Uint32Array(this.starts.length - 1).map((_, index) => index)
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

  /** Returns the first depth at which the keys of a group differ. Ids and timestamps share most of their bytes. */
  #findDifference(order: Uint32Array, [start, end, depth]: Group): number {
    const { bytes, starts } = this
    const first = starts[order[start]!]!
    let common = starts[order[start]! + 1]! - first
    for (let at = start + 1; at < end && common > depth; at++) {
      const from = starts[order[at]!]!
      const limit = Math.min(common, starts[order[at]! + 1]! - from)
      for (common = depth; common < limit && bytes[from + common] === bytes[first + common]; ) common++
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
