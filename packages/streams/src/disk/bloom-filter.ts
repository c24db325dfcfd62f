import type { RowKey } from '../state/rows/rows.ts'

const BITS_PER_KEY = 12
const PROBE_COUNT = 6
/** The size of a CPU cache line. All filter bits of a key are in one line. */
const LINE_BYTES = 64
/** The shift that leaves 9 bits of the hash, which select one bit of a cache line. */
const PROBE_SHIFT = 23
const PROBE_MULTIPLIER = 0x9e3779b1
const FNV_BASIS = 0x811c9dc5 | 0
const FNV_PRIME = 0x01000193

/** A Bloom filter that rules out about 99% of absent keys without reading the file. */
export class BloomFilter {
  readonly bits: Uint8Array
  readonly #lineCount: number

  static forKeys(count: number): BloomFilter {
    const lineCount = Math.ceil((count * BITS_PER_KEY) / (8 * LINE_BYTES)) | 1
    return new BloomFilter(new Uint8Array(lineCount * LINE_BYTES))
  }

  constructor(bits: Uint8Array) {
    this.bits = bits
    this.#lineCount = bits.length / LINE_BYTES
  }

  add(hash: number): void {
    const line = this.#lineOf(hash)
    for (let probe = 0, state = hash; probe < PROBE_COUNT; probe++) {
      state = Math.imul(state, PROBE_MULTIPLIER)
      const bit = state >>> PROBE_SHIFT
      this.bits[line + (bit >>> 3)]! |= 1 << (bit & 7)
    }
  }

  mayHave(hash: number): boolean {
    const line = this.#lineOf(hash)
    for (let probe = 0, state = hash; probe < PROBE_COUNT; probe++) {
      state = Math.imul(state, PROBE_MULTIPLIER)
      const bit = state >>> PROBE_SHIFT
      if ((this.bits[line + (bit >>> 3)]! & (1 << (bit & 7))) === 0) return false
    }
    return true
  }

  #lineOf(hash: number): number {
    return ((hash >>> 1) % this.#lineCount) * LINE_BYTES
  }
}

/** Hashes a key with FNV-1a. */
export function hashKey(key: RowKey): number {
  let hash = FNV_BASIS
  for (let index = 0; index < key.length; index++) hash = Math.imul(hash ^ key.charCodeAt(index), FNV_PRIME)
  return hash
}

/** Hashes a key given as bytes. The result equals that of `hashKey`. */
export function hashBytes(bytes: Uint8Array, start: number, end: number): number {
  let hash = FNV_BASIS
  for (let index = start; index < end; index++) hash = Math.imul(hash ^ bytes[index]!, FNV_PRIME)
  return hash
}
