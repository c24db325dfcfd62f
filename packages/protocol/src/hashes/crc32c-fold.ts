import { instantiate } from '../wasm-module.ts'
import { CRC32C_FOLD_WASM } from './crc32c-fold-code.ts'

export type CrcFunction = (bytes: Uint8Array, initial?: number) => number

const WORD_BYTES = 16
/** The size of the input that is left after folding: 209 words, the degree of the polynomial below. */
const REST_BYTES = 209 * WORD_BYTES
/** The input is copied into WebAssembly memory in chunks that fit the processor's first-level cache. */
const CHUNK_BYTES = 16 * 1024
/** The CRC to continue from so that the checksum's register starts at zero. */
const ZERO_REGISTER = 0xffffffff

/** Shorter input gains too little from folding. */
export const FOLDED_BYTES_MIN = 12 * 1024

/**
 * Returns a CRC-32C function for input of at least `FOLDED_BYTES_MIN`, or `undefined` if WebAssembly cannot run. It
 * shrinks the input to about 3 KB with the same checksum, and passes those to `finish`.
 *
 * A CRC is the remainder of a division of polynomials, so adding a multiple of the divisor does not change it.
 * x^209 + x^144 + x^54 + x^39 + x^14 + 1 is a multiple of the CRC-32C polynomial, and remains one if each exponent
 * counts words of 128 bits instead of bits. A word can therefore be dropped if it is XORed into the words that are 65,
 * 155, 170, 195 and 209 positions after it. That is done for all words but the last 209.
 */
export function loadFoldingCrc(finish: CrcFunction): CrcFunction | undefined {
  const wasm = instantiate<{ fold(at: number, end: number, earlier: number): void }>(CRC32C_FOLD_WASM)
  if (wasm === undefined) return undefined
  // The memory holds the last 209 dropped words, and after them the current chunk.
  const memory = new Uint8Array(wasm.memory.buffer)
  const view = new DataView(wasm.memory.buffer)
  return (bytes, initial = 0) => {
    const droppedBytes = bytes.length - (bytes.length % WORD_BYTES) - REST_BYTES
    memory.fill(0, 0, REST_BYTES)
    for (let from = 0; from < droppedBytes; from += CHUNK_BYTES) {
      const sizeBytes = Math.min(CHUNK_BYTES, droppedBytes - from)
      memory.set(bytes.subarray(from, from + sizeBytes), REST_BYTES)
      // A register's starting value has the same effect as XORing it into the first four bytes.
      if (from === 0) view.setInt32(REST_BYTES, view.getInt32(REST_BYTES, true) ^ ~initial, true)
      wasm.fold(REST_BYTES, REST_BYTES + sizeBytes, 0)
      memory.copyWithin(0, sizeBytes, sizeBytes + REST_BYTES)
    }
    // The last words are kept, so they must not be XORed into each other: zeros take their place after the dropped words.
    const restAt = 2 * REST_BYTES
    memory.fill(0, REST_BYTES, restAt)
    memory.set(bytes.subarray(droppedBytes), restAt)
    wasm.fold(restAt, restAt + REST_BYTES, 0)
    return finish(memory.subarray(restAt, restAt + bytes.length - droppedBytes), ZERO_REGISTER)
  }
}
