import { type BytesInput, sizeOfBytes } from './bytes-input.ts'
import { highOf, lowOf, writeInt16, writeInt32 } from './record/fixed-int.ts'
import { sizeOfUnsignedVarint, writeUnsignedVarint } from './record/varint.ts'
import { STRING_BYTES_MAX } from './string-limit.ts'
import type { UnknownTag } from './unknown-tag.ts'
import { UUID_BYTES, type Uuid, writeUuid } from './uuid.ts'

/** Shorter byte fields are copied, which is cheaper than a separate chunk in `writev`. */
const BY_REFERENCE_BYTES = 4096

/**
 * The length of the longest string whose compact length prefix fits in one byte. The prefix stores the length plus one.
 */
const ONE_BYTE_PREFIX_MAX = 126

/** A message has outgrown `Writer.bufferBytesMax`. */
export class MessageTooLargeError extends RangeError {
  constructor(bytesMax: number) {
    super(`the message is larger than ${bytesMax} bytes`)
    this.name = 'MessageTooLargeError'
  }
}

/**
 * Encodes one message into a growing buffer, and keeps long byte fields by reference.
 *
 * The output is a list of segments: views of the buffer, interleaved with the uncopied byte fields. `chunks()` returns
 * them for `writev`, and `finish()` joins them. When the buffer is full, only the open segment is copied to a larger
 * one; closed segments remain views of the old buffer.
 *
 * docs/decisions/0002-growing-writer.md explains why the size is not computed first.
 */
export class Writer {
  /** The buffer does not grow beyond this size. Byte fields that are carried by reference do not count. */
  bufferBytesMax = Number.POSITIVE_INFINITY
  /**
   * Called for a string that exceeds Kafka's length limit. It returns the string to write instead, or throws. If it is
   * not set, a compact string may have any length.
   */
  onOverlongString: ((value: string) => string) | undefined
  #buffer: Buffer
  /** The buffer position of the first byte that has not yet been added to `#segments`. */
  #start = 0
  #position = 0
  readonly #segments: Uint8Array[] = []
  #segmentBytes = 0
  /**
   * The nesting depth of tagged fields. Inside one, all bytes are copied, because its size prefix is written
   * afterwards.
   */
  #tagDepth = 0

  constructor(capacityBytes = 512) {
    // The buffer need not be zeroed, because only written bytes are exposed.
    this.#buffer = Buffer.allocUnsafe(capacityBytes)
  }

  /** Bytes written so far. */
  get length(): number {
    return this.#segmentBytes + this.#position - this.#start
  }

  int8(value: number): void {
    const at = this.#advance(1)
    this.#buffer[at] = value
  }

  bool(value: boolean): void {
    const at = this.#advance(1)
    this.#buffer[at] = value ? 1 : 0
  }

  int16(value: number): void {
    const at = this.#advance(2)
    writeInt16(this.#buffer, at, value)
  }

  uint16(value: number): void {
    this.int16(value)
  }

  int32(value: number): void {
    const at = this.#advance(4)
    writeInt32(this.#buffer, at, value)
  }

  uint32(value: number): void {
    this.int32(value)
  }

  /**
   * Writes an int64. A number at or beyond 2^63 is written as 2^63-1, so that the maximum int64, which is rounded up
   * when it is read, is written back unchanged.
   */
  int64(value: number): void {
    const at = this.#advance(8)
    writeInt32(this.#buffer, at, highOf(value))
    writeInt32(this.#buffer, at + 4, lowOf(value))
  }

  float64(value: number): void {
    const at = this.#advance(8)
    this.#buffer.writeDoubleBE(value, at)
  }

  uuid(value: Uuid): void {
    const at = this.#advance(UUID_BYTES)
    writeUuid(this.#buffer, at, value)
  }

  /** Writes `value` as an unsigned 32-bit varint. */
  unsignedVarint(value: number): void {
    const at = this.#advance(sizeOfUnsignedVarint(value))
    writeUnsignedVarint(this.#buffer, at, value)
  }

  /** Writes a 32-bit zigzag varint. */
  varint(value: number): void {
    this.unsignedVarint((value << 1) ^ (value >> 31))
  }

  string(value: string): void {
    if (typeof value !== 'string') rejectNonString(value)
    const { length } = value
    if (length <= ONE_BYTE_PREFIX_MAX) {
      this.#reserve(2 + length)
      const at = this.#position
      if (this.#ascii(value, at + 2)) {
        writeInt16(this.#buffer, at, length)
        this.#position = at + 2 + length
        return
      }
    }
    const size = Buffer.byteLength(value)
    if (size > STRING_BYTES_MAX) {
      this.string((this.onOverlongString ?? rejectOverlongString)(value))
      return
    }
    this.int16(size)
    this.#utf8(value, size)
  }

  nullableString(value: string | null): void {
    if (value === null) this.int16(-1)
    else this.string(value)
  }

  compactString(value: string): void {
    if (typeof value !== 'string') rejectNonString(value)
    const { length } = value
    if (length <= ONE_BYTE_PREFIX_MAX) {
      this.#reserve(1 + length)
      const at = this.#position
      if (this.#ascii(value, at + 1)) {
        this.#buffer[at] = length + 1
        this.#position = at + 1 + length
        return
      }
    }
    const size = Buffer.byteLength(value)
    if (size > STRING_BYTES_MAX && this.onOverlongString !== undefined) {
      this.compactString(this.onOverlongString(value))
      return
    }
    this.unsignedVarint(size + 1)
    this.#utf8(value, size)
  }

  compactNullableString(value: string | null): void {
    if (value === null) this.unsignedVarint(0)
    else this.compactString(value)
  }

  bytes(value: BytesInput): void {
    this.int32(sizeOfBytes(value))
    this.raw(value)
  }

  nullableBytes(value: BytesInput | null): void {
    if (value === null) this.int32(-1)
    else this.bytes(value)
  }

  compactBytes(value: BytesInput): void {
    this.unsignedVarint(sizeOfBytes(value) + 1)
    this.raw(value)
  }

  compactNullableBytes(value: BytesInput | null): void {
    if (value === null) this.unsignedVarint(0)
    else this.compactBytes(value)
  }

  /**
   * Writes bytes without a length prefix. Long byte arrays are not copied, so they must not change until the message
   * has been sent.
   */
  raw(value: BytesInput): void {
    if (value instanceof Uint8Array) this.#rawChunk(value)
    else for (const chunk of value) this.#rawChunk(chunk)
  }

  /** Writes an array length; -1 means null. */
  arrayLength(length: number): void {
    this.int32(length)
  }

  /** Writes a compact array length; -1 means null. */
  compactArrayLength(length: number): void {
    this.unsignedVarint(length + 1)
  }

  /** Begins a tagged field. Pass the result to `endTag`, which writes the field's size before its content. */
  beginTag(tag: number): number {
    this.unsignedVarint(tag)
    this.#advance(1)
    this.#tagDepth++
    return this.#position - this.#start
  }

  endTag(mark: number): void {
    const size = this.#position - this.#start - mark
    // One byte was reserved for the size. If more are needed, shift the field's content.
    const missing = sizeOfUnsignedVarint(size) - 1
    if (missing > 0) {
      this.#advance(missing)
      const from = this.#start + mark
      this.#buffer.copyWithin(from + missing, from, from + size)
    }
    writeUnsignedVarint(this.#buffer, this.#start + mark - 1, size)
    this.#tagDepth--
  }

  /** Writes the count and the tagged fields of a struct that has no known tags. */
  unknownTags(tags: readonly UnknownTag[] | undefined): void {
    if (tags === undefined) {
      this.unsignedVarint(0)
      return
    }
    this.unsignedVarint(tags.length)
    this.unknownTagsBetween(tags, 0, Number.POSITIVE_INFINITY)
  }

  /** Writes the unknown tagged fields with `from <= tag < to` in tag order, without their count. */
  unknownTagsBetween(tags: readonly UnknownTag[], from: number, to: number): void {
    const wanted = tags.filter(({ tag }) => tag >= from && tag < to).sort((left, right) => left.tag - right.tag)
    for (const { tag, bytes } of wanted) {
      this.unsignedVarint(tag)
      this.unsignedVarint(bytes.byteLength)
      this.raw(bytes)
    }
  }

  /** Returns the encoded message as one byte array. */
  finish(): Uint8Array {
    if (this.#segments.length === 0) return this.#open()
    const whole = new Uint8Array(this.length)
    let position = 0
    for (const chunk of this.chunks()) {
      whole.set(chunk, position)
      position += chunk.byteLength
    }
    return whole
  }

  /**
   * Returns the encoded message as a list of chunks, without copying long byte fields. The first chunk holds everything
   * that was written before the first such field.
   */
  chunks(): Uint8Array[] {
    if (this.#position === this.#start) return [...this.#segments]
    return this.#segments.length === 0 ? [this.#open()] : [...this.#segments, this.#open()]
  }

  /** Reserves `size` bytes in the buffer, advances past them, and returns their start position. */
  #advance(size: number): number {
    const at = this.#position
    if (size <= this.#buffer.length - at) {
      this.#position = at + size
      return at
    }
    this.#grow(size)
    this.#position += size
    return this.#position - size
  }

  #reserve(size: number): void {
    if (size > this.#buffer.length - this.#position) this.#grow(size)
  }

  #grow(size: number): void {
    const used = this.#position - this.#start
    const { bufferBytesMax } = this
    if (this.#buffer.length >= bufferBytesMax || used + size > bufferBytesMax) {
      throw new MessageTooLargeError(bufferBytesMax)
    }
    const buffer = Buffer.allocUnsafe(Math.min(bufferBytesMax, Math.max(2 * (used + size), 2 * this.#buffer.length)))
    buffer.set(this.#buffer.subarray(this.#start, this.#position))
    this.#buffer = buffer
    this.#start = 0
    this.#position = used
  }

  #rawChunk(chunk: Uint8Array): void {
    if (chunk.byteLength < BY_REFERENCE_BYTES || this.#tagDepth > 0) {
      const at = this.#advance(chunk.byteLength)
      this.#buffer.set(chunk, at)
      return
    }
    if (this.#position > this.#start) {
      this.#segmentBytes += this.#position - this.#start
      this.#segments.push(this.#open())
      this.#start = this.#position
    }
    this.#segmentBytes += chunk.byteLength
    this.#segments.push(chunk)
  }

  #open(): Uint8Array {
    const { buffer, byteOffset } = this.#buffer
    return new Uint8Array(buffer, byteOffset + this.#start, this.#position - this.#start)
  }

  /** Writes `value` at `at` and returns true if it is ASCII. The space must already be reserved. */
  #ascii(value: string, at: number): boolean {
    const buffer = this.#buffer
    for (let index = 0; index < value.length; index++) {
      const code = value.charCodeAt(index)
      if (code > 0x7f) return false
      buffer[at + index] = code
    }
    return true
  }

  #utf8(value: string, size: number): void {
    const at = this.#advance(size)
    this.#buffer.write(value, at, size, 'utf8')
  }
}

export function rejectOverlongString(value: string): never {
  const start = JSON.stringify(value.slice(0, 40))
  throw new RangeError(
    `a string of ${Buffer.byteLength(value)} bytes exceeds the limit of ${STRING_BYTES_MAX}: ${start}...`,
  )
}

/** The arguments of JavaScript callers reach the encoder unchecked. The value is not shown, because it may be a secret. */
function rejectNonString(value: unknown): never {
  const kind = Array.isArray(value) ? 'an array' : value === null ? 'null' : `a value of type ${typeof value}`
  throw new TypeError(`expected a string for a name, an id or a setting, but got ${kind}`)
}
