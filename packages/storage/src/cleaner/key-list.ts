import { hashKey } from './key-hash.ts'

const HASH_WORDS = 4
const CAPACITY = 256

/**
 * The key hashes and offsets of one batch's records. Looking them up together lets the CPU overlap the cache misses in
 * the offset map.
 */
export class KeyList {
  count = 0
  /** The key hashes, as four 32-bit words for each key. */
  hashes = new Int32Array(CAPACITY * HASH_WORDS)
  offsets = new Float64Array(CAPACITY)
  /**
   * The first hash table slot to probe for each key. `OffsetMap` fills in this array, and stores each key's latest
   * offset in `latest`.
   */
  places = new Int32Array(CAPACITY)
  latest = new Float64Array(CAPACITY)
  /** A meaningless value from the prefetch reads. Storing it stops the compiler from removing those reads. */
  seen = 0

  clear(): void {
    this.count = 0
  }

  /** Adds the key `bytes[start..end)` of the record at `offset`. */
  add(bytes: Uint8Array, start: number, end: number, offset: number): void {
    const index = this.count
    if (index === this.offsets.length) this.#grow()
    hashKey(bytes, start, end, this.hashes, index * HASH_WORDS)
    this.offsets[index] = offset
    this.count = index + 1
  }

  #grow(): void {
    const capacity = this.offsets.length * 2
    const { hashes, offsets } = this
    this.hashes = new Int32Array(capacity * HASH_WORDS)
    this.hashes.set(hashes)
    this.offsets = new Float64Array(capacity)
    this.offsets.set(offsets)
    this.places = new Int32Array(capacity)
    this.latest = new Float64Array(capacity)
  }
}
