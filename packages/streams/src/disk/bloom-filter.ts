import type { RowKey } from '../state/rows/rows.ts'

const BITS_PER_KEY = 12
const PROBE_COUNT = 6
/** All bits of a key lie in one line of the processor's cache. */
const LINE_BYTES = 64
/** Leaves the 9 bits that select a bit of a line. */
const PROBE_SHIFT = 23
const PROBE_MULTIPLIER = 0x9e3779b1
const FNV_BASIS = 0x811c9dc5 | 0
const FNV_PRIME = 0x01000193

/** Rules out about 99% of the keys that a file does not have, without reading the file. */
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

/** FNV-1a. */
export function hashKey(key: RowKey): number {
  let hash = FNV_BASIS
  for (let index = 0; index < key.length; index++) hash = Math.imul(hash ^ key.charCodeAt(index), FNV_PRIME)
  return hash
}

/** Equals `hashKey` of the same bytes. */
export function hashBytes(bytes: Uint8Array, start: number, end: number): number {
  let hash = FNV_BASIS
  for (let index = start; index < end; index++) hash = Math.imul(hash ^ bytes[index]!, FNV_PRIME)
  return hash
}
