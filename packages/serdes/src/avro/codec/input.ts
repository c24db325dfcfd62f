import { bufferOf } from '@ottla/platform'
import { DEPTH_MAX, TOO_DEEP, VALUES_FREE, VALUES_PER_BYTE } from './limits.ts'
import { shortAscii } from './short-ascii.ts'

/** The first four bytes of a varint hold the sign and 27 bits of the magnitude. */
const LOW_FACTOR = 2 ** 27
const SAFE_HIGH = 2 ** 26

/** Reads one value in Avro's binary encoding. Every length and count is checked against the input and the limits. */
export class AvroInput {
  readonly #bytes: Buffer
  readonly #start: number
  #position: number
  #valuesLeft: number

  constructor(bytes: Uint8Array, start = 0) {
    this.#bytes = bufferOf(bytes)
    this.#start = start
    this.#position = start
    this.#valuesLeft = VALUES_FREE + VALUES_PER_BYTE * (bytes.length - start)
  }

  /** Reads a boolean. */
  boolean(): boolean {
    return this.#byte() === 1
  }

  /** Reads a 32-bit zigzag varint. */
  int(): number {
    let byte = this.#byte()
    let zigzag = byte & 0x7f
    for (let shift = 7; byte > 0x7f; shift += 7) {
      byte = this.#byte()
      if (shift === 28 && byte > 0x0f) throw this.error('an int in the data has more than 32 bits')
      zigzag |= (byte & 0x7f) << shift
    }
    return (zigzag >>> 1) ^ -(zigzag & 1)
  }

  /** Reads a long. Returns a number if it is a safe integer, and a bigint otherwise. */
  long(): number | bigint {
    let low = 0
    for (let shift = 0; shift < 28; shift += 7) {
      const byte = this.#byte()
      low |= (byte & 0x7f) << shift
      if (byte < 0x80) return (low >>> 1) ^ -(low & 1)
    }
    return this.#wideLong(low)
  }

  /** Reads a long as a number. Throws if a number cannot hold it exactly. */
  safeLong(): number {
    const value = this.long()
    if (typeof value === 'number') return value
    throw this.error(`the long ${value} cannot be a number without precision loss; set longs: 'bigint'`)
  }

  /** Reads a 4-byte float. */
  float(): number {
    return this.#bytes.readFloatLE(this.#take(4))
  }

  /** Reads an 8-byte double. */
  double(): number {
    return this.#bytes.readDoubleLE(this.#take(8))
  }

  /** Reads a length-prefixed UTF-8 string. */
  string(): string {
    const size = this.#size()
    const start = this.#take(size)
    return shortAscii(this.#bytes, start, size) ?? this.#bytes.toString('utf8', start, start + size)
  }

  /** Reads bytes as a view of the input. Pass the size to read a `fixed`. */
  bytes(size = this.#size()): Buffer {
    const start = this.#take(size)
    return this.#bytes.subarray(start, start + size)
  }

  /** Skips a string, bytes or, with a size, a `fixed`. */
  skipBytes(size = this.#size()): void {
    this.#take(size)
  }

  /** Reads the branch index of a union with `count` branches. */
  branch(count: number): number {
    const index = this.int()
    if (index >= 0 && index < count) return index
    throw this.error(`the data have the branch ${index} of a union, which has ${count}`)
  }

  /** Reads the symbol index of an enum with `count` symbols. */
  symbol(count: number): number {
    const index = this.int()
    if (index >= 0 && index < count) return index
    throw this.error(`the data have the symbol ${index} of an enum, which has ${count}`)
  }

  /** Reads the item count of the next block of an array or map. Returns 0 after the last block. */
  blockCount(): number {
    let count = Number(this.long())
    if (count < 0) {
      count = -count
      // Skip the block's size in bytes, which only helps readers that skip blocks unchecked.
      this.long()
    }
    this.#valuesLeft -= count
    if (this.#valuesLeft < 0) throw this.#tooMany(`${count} items`)
    return count
  }

  /** Calls `read` for each item of an array or a map. */
  items(read: () => void): void {
    for (let count = this.blockCount(); count > 0; count = this.blockCount()) {
      for (; count > 0; count--) read()
    }
  }

  /** Applies the limits at the start of a record, an array or a map. */
  enter(depth: number, fieldCount: number): void {
    if (depth >= DEPTH_MAX) throw this.error(TOO_DEEP)
    this.#valuesLeft -= fieldCount
    if (this.#valuesLeft < 0) throw this.#tooMany('so many fields')
  }

  /** Throws if bytes are left, which means that the data were written with another schema. */
  end(): void {
    const left = this.#bytes.length - this.#position
    if (left !== 0) throw this.error(`trailing data: ${left} of ${this.#sizeBytes} bytes are left after the value`)
  }

  /** Creates the error for invalid data. A subclass can use its own error class. */
  protected error(message: string): Error {
    return new RangeError(message)
  }

  get #sizeBytes(): number {
    return this.#bytes.length - this.#start
  }

  #tooMany(what: string): Error {
    const limit = VALUES_FREE + VALUES_PER_BYTE * this.#sizeBytes
    return this.error(`${what} do not fit into ${this.#sizeBytes} bytes, which may hold ${limit} fields and items`)
  }

  /**
   * Reads the rest of a long varint. Sign and magnitude are kept separate, because the zigzag form of a safe integer
   * may be unsafe.
   */
  #wideLong(low: number): number | bigint {
    let high = 0
    for (let factor = 1; ; factor *= 0x80) {
      const byte = this.#byte()
      if (factor === 2 ** 35 && byte > 1) throw this.error('a long in the data has more than 64 bits')
      high += (byte & 0x7f) * factor
      if (byte < 0x80) break
    }
    const isNegative = (low & 1) === 1
    if (high < SAFE_HIGH) {
      const magnitude = high * LOW_FACTOR + (low >>> 1)
      if (!isNegative) return magnitude
      if (magnitude < Number.MAX_SAFE_INTEGER) return -magnitude - 1
    }
    const magnitude = (BigInt(high) << 27n) | BigInt(low >>> 1)
    return isNegative ? ~magnitude : magnitude
  }

  #size(): number {
    const size = this.long()
    if (typeof size === 'number' && size >= 0) return size
    throw this.error(`the data have a string or bytes value with the invalid size ${size}`)
  }

  #byte(): number {
    const position = this.#position++
    if (position >= this.#bytes.length) throw this.#truncated()
    return this.#bytes[position]!
  }

  #take(size: number): number {
    const start = this.#position
    if (size > this.#bytes.length - start) throw this.#truncated()
    this.#position = start + size
    return start
  }

  #truncated(): Error {
    return this.error(`truncated value: the data end after ${this.#sizeBytes} bytes, in the middle of a value`)
  }
}
