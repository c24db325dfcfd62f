import type { DiskFile } from '@ottla/platform'
import { crc32c } from '@ottla/protocol'

const BLOCK_BYTES = 4096
const CHUNK_BYTES = 1024 * 1024

/**
 * Computes the CRC-32C of any number of byte ranges while reading the file only about once. The CRC of a range is
 * derived from the CRCs of the prefixes up to its start and end. Memory use is about a thousandth of the file size.
 */
export class FileChecksums {
  readonly #file: DiskFile
  readonly #from: number
  /** The CRC of the bytes from `#from` to each block boundary. */
  readonly #sums: number[] = [0]

  /** All requested ranges must start at or after `from`. */
  constructor(file: DiskFile, from: number) {
    this.#file = file
    this.#from = from
  }

  async of(start: number, end: number): Promise<number> {
    const before = await this.#upTo(start)
    return (shifted(before, end - start) ^ (await this.#upTo(end))) >>> 0
  }

  async #upTo(position: number): Promise<number> {
    const wanted = Math.floor((position - this.#from) / BLOCK_BYTES)
    if (this.#sums.length <= wanted) await this.#extend(wanted)
    const start = this.#from + wanted * BLOCK_BYTES
    const rest = new Uint8Array(position - start)
    if (rest.length > 0) await this.#file.read(rest, start)
    return crc32c(rest, this.#sums[wanted]!)
  }

  async #extend(wanted: number): Promise<void> {
    const bytes = new Uint8Array(Math.min(CHUNK_BYTES, (wanted + 1 - this.#sums.length) * BLOCK_BYTES))
    while (this.#sums.length <= wanted) {
      await this.#file.read(bytes, this.#from + (this.#sums.length - 1) * BLOCK_BYTES)
      for (let at = 0; at < bytes.length && this.#sums.length <= wanted; at += BLOCK_BYTES) {
        this.#sums.push(crc32c(bytes.subarray(at, at + BLOCK_BYTES), this.#sums.at(-1)!))
      }
    }
  }
}

/**
 * A CRC is a polynomial over GF(2), stored with x^0 in the highest bit and reduced modulo this polynomial. Appending a
 * zero byte to the input multiplies it by x^8.
 */
const CASTAGNOLI = 0x82f63b78
const X_8 = 0x00800000

function shifted(sum: number, byteCount: number): number {
  let product = sum
  let power = X_8
  for (let left = byteCount; left > 0; left = Math.floor(left / 2)) {
    if (left % 2 === 1) product = multiplied(product, power)
    power = multiplied(power, power)
  }
  return product
}

function multiplied(left: number, right: number): number {
  let product = 0
  let term = right
  for (let bits = left; bits !== 0; bits <<= 1) {
    if (bits < 0) product ^= term
    term = (term & 1) === 0 ? term >>> 1 : (term >>> 1) ^ CASTAGNOLI
  }
  return product
}
