const SLAB_BYTES_FIRST = 256
const SLAB_BYTES = 64 * 1024
/** Up to this length, a string's size prefix is one byte, and copying it in JavaScript is faster than a native call. */
const SHORT_STRING_LENGTH = 48
const SHORT_COPY_BYTES = 16
/** The first four bytes of a varint hold the sign and 27 bits of the magnitude. */
const LOW_FACTOR = 2 ** 27

/**
 * Writes Avro's binary encoding. Values are appended to a shared slab, so they need no allocation or copy of their own.
 * A full slab is replaced and never reused, so the bytes that `finish` returned stay valid.
 */
export class AvroOutput {
  #bytes = Buffer.allocUnsafeSlow(SLAB_BYTES_FIRST)
  #view = new DataView(this.#bytes.buffer)
  #start = 0
  #position = 0

  /** The size of the current value so far. */
  get length(): number {
    return this.#position - this.#start
  }

  /** Drops all but the first `length` bytes of the current value. */
  truncate(length: number): void {
    this.#position = this.#start + length
  }

  /** Returns the current value, and starts the next. */
  finish(): Buffer {
    const bytes = this.#bytes.subarray(this.#start, this.#position)
    this.#start = this.#position
    return bytes
  }

  /** Returns the bytes that `write` wrote. */
  collect(write: (output: AvroOutput) => void): Uint8Array {
    this.truncate(0)
    write(this)
    return this.finish()
  }

  /** Writes one byte. */
  byte(value: number): void {
    this.#reserve(1)
    this.#bytes[this.#position++] = value
  }

  /** Writes a 32-bit zigzag varint. */
  int(value: number): void {
    this.#reserve(5)
    const bytes = this.#bytes
    let position = this.#position
    let rest = (value << 1) ^ (value >> 31)
    for (; (rest & ~0x7f) !== 0; rest >>>= 7) bytes[position++] = rest | 0x80
    bytes[position] = rest
    this.#position = position + 1
  }

  /** Writes a long. The caller must check that the value is an integer of at most 64 bits. */
  long(value: number | bigint): void {
    if (typeof value === 'bigint') this.#bigLong(value)
    else if ((value | 0) === value) this.int(value)
    else if (Math.abs(value) > Number.MAX_SAFE_INTEGER) this.#bigLong(BigInt(value))
    else {
      const magnitude = value < 0 ? -value - 1 : value
      const high = Math.floor(magnitude / LOW_FACTOR)
      this.#wideLong(value < 0, magnitude - high * LOW_FACTOR, high)
    }
  }

  /** Writes a 4-byte float. */
  float(value: number): void {
    this.#reserve(4)
    this.#view.setFloat32(this.#position, value, true)
    this.#position += 4
  }

  /** Writes an 8-byte double. */
  double(value: number): void {
    this.#reserve(8)
    this.#view.setFloat64(this.#position, value, true)
    this.#position += 8
  }

  /** Writes a length-prefixed UTF-8 string. */
  string(value: string): void {
    if (value.length <= SHORT_STRING_LENGTH && this.#asciiString(value)) return
    const size = Buffer.byteLength(value)
    this.int(size)
    this.#reserve(size)
    this.#position += this.#bytes.write(value, this.#position, size)
  }

  /** Writes length-prefixed bytes. */
  bytes(value: Uint8Array): void {
    this.long(value.length)
    this.raw(value)
  }

  /** Writes bytes without their length. */
  raw(value: Uint8Array): void {
    const { length } = value
    this.#reserve(length)
    if (length > SHORT_COPY_BYTES) this.#bytes.set(value, this.#position)
    else for (let index = 0; index < length; index++) this.#bytes[this.#position + index] = value[index]!
    this.#position += length
  }

  /** Writes a short ASCII string. Writes nothing and returns false if a character is not ASCII. */
  #asciiString(value: string): boolean {
    const { length } = value
    this.#reserve(length + 1)
    const bytes = this.#bytes
    let position = this.#position
    bytes[position++] = length << 1
    for (let index = 0; index < length; index++) {
      const code = value.charCodeAt(index)
      if (code > 0x7f) return false
      bytes[position++] = code
    }
    this.#position = position
    return true
  }

  #bigLong(value: bigint): void {
    const number = Number(value)
    if (Number.isSafeInteger(number)) this.long(number)
    else {
      const magnitude = value < 0n ? ~value : value
      this.#wideLong(value < 0n, Number(BigInt.asUintN(27, magnitude)), Number(magnitude >> 27n))
    }
  }

  /** Writes the magnitude `high * 2^27 + low`, where `high` is not 0. */
  #wideLong(isNegative: boolean, low: number, high: number): void {
    this.#reserve(10)
    const bytes = this.#bytes
    let position = this.#position
    const zigzag = (low << 1) | (isNegative ? 1 : 0)
    for (let shift = 0; shift < 28; shift += 7) bytes[position++] = (zigzag >>> shift) | 0x80
    let rest = high
    for (; rest > 0x7f; rest = Math.floor(rest / 0x80)) bytes[position++] = rest | 0x80
    bytes[position] = rest
    this.#position = position + 1
  }

  #reserve(size: number): void {
    if (this.#position + size > this.#bytes.length) this.#grow(size)
  }

  #grow(size: number): void {
    const { length } = this
    const slab = Buffer.allocUnsafeSlow(Math.max(Math.min(4 * this.#bytes.length, SLAB_BYTES), 2 * length + size))
    this.#bytes.copy(slab, 0, this.#start, this.#position)
    this.#bytes = slab
    this.#view = new DataView(slab.buffer)
    this.#start = 0
    this.#position = length
  }
}
