import { DataError } from '@ottla/connect'

/** Reads the little-endian fields of MySQL's protocol from a buffer. A read past the end throws. */
export class ByteCursor {
  readonly bytes: Buffer
  position: number

  constructor(bytes: Buffer, position = 0) {
    this.bytes = bytes
    this.position = position
  }

  get isAtEnd(): boolean {
    return this.position >= this.bytes.length
  }

  /** Advances by `length` bytes, and returns the position at which they start. */
  skip(length: number): number {
    const start = this.position
    this.position += length
    if (length < 0 || this.position > this.bytes.length) throw new DataError('the server sent a truncated field')
    return start
  }

  byte(): number {
    return this.bytes[this.skip(1)]!
  }

  /** Reads an unsigned integer of up to six bytes. */
  uint(length: number): number {
    return this.bytes.readUIntLE(this.skip(length), length)
  }

  int(length: number): number {
    return this.bytes.readIntLE(this.skip(length), length)
  }

  /** Reads an unsigned big-endian integer of up to six bytes. */
  uintBigEndian(length: number): number {
    return length === 0 ? 0 : this.bytes.readUIntBE(this.skip(length), length)
  }

  /** Reads eight bytes. The result is a bigint only if it is not a safe integer. */
  int64(isUnsigned: boolean): number | bigint {
    const start = this.skip(8)
    const high = isUnsigned ? this.bytes.readUInt32LE(start + 4) : this.bytes.readInt32LE(start + 4)
    const value = high * 2 ** 32 + this.bytes.readUInt32LE(start)
    if (Number.isSafeInteger(value)) return value
    return isUnsigned ? this.bytes.readBigUInt64LE(start) : this.bytes.readBigInt64LE(start)
  }

  /** Reads a length-encoded integer, which has one, three, four or nine bytes. */
  packed(): number {
    const first = this.byte()
    if (first < 0xfc) return first
    return first === 0xfe ? Number(this.int64(true)) : this.uint(first - 0xfa)
  }

  /** Returns the next bytes as a view. */
  view(length: number): Buffer {
    return this.bytes.subarray(this.skip(length), this.position)
  }

  string(length: number): string {
    return this.bytes.toString('utf8', this.skip(length), this.position)
  }

  rest(): Buffer {
    return this.view(this.bytes.length - this.position)
  }
}
