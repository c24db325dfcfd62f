import { DecodeError, type DecodeErrorKind } from './decode-error.ts'
import { readInt16, readInt32, readInt64 } from './record/fixed-int.ts'
import { findShortString, keepShortString, SHORT_STRING_BYTES_MAX } from './short-strings.ts'
import type { UnknownTag } from './unknown-tag.ts'
import { UUID_BYTES, type Uuid, uuidFromBytes } from './uuid.ts'

/**
 * A decoder for untrusted bytes.
 *
 * Each method reads one value at `position` and advances. Nothing is read past `end`, and a length is accepted only if
 * the remaining bytes can hold that many elements. Invalid input throws a `DecodeError`.
 *
 * Byte fields are views of the input, so keeping one keeps the whole frame alive. docs/formats/message-encoding.md
 * describes the encodings.
 */
export class Reader {
  readonly source: Uint8Array
  readonly end: number
  position: number
  /**
   * The remaining budget of array elements and tagged fields. An element of a few bytes decodes to an object of 100 to
   * 200 bytes, so untrusted input needs this limit in addition to a size limit.
   */
  elementsLeft = Number.POSITIVE_INFINITY
  /**
   * The maximum string size; a longer string throws a `DecodeError`. Stored records are read without a limit, because
   * earlier releases wrote longer strings.
   */
  stringBytesMax = Number.POSITIVE_INFINITY
  /** The size of the longest string read so far. */
  longestStringBytes = 0
  #text: Buffer | undefined

  constructor(bytes: Uint8Array, position = 0, end = bytes.byteLength) {
    this.source = bytes
    this.position = position
    this.end = end
  }

  get remaining(): number {
    return this.end - this.position
  }

  int8(): number {
    return (this.source[this.#take(1)]! << 24) >> 24
  }

  bool(): boolean {
    return this.source[this.#take(1)] !== 0
  }

  int16(): number {
    return readInt16(this.source, this.#take(2))
  }

  uint16(): number {
    return readInt16(this.source, this.#take(2)) & 0xffff
  }

  int32(): number {
    return readInt32(this.source, this.#take(4))
  }

  uint32(): number {
    return readInt32(this.source, this.#take(4)) >>> 0
  }

  /** Reads an int64 as a number. Values beyond 2^53 are rounded, which `Number.isSafeInteger` detects. */
  int64(): number {
    return readInt64(this.source, this.#take(8))
  }

  float64(): number {
    return this.#buffer().readDoubleBE(this.#take(8))
  }

  uuid(): Uuid {
    return uuidFromBytes(this.source, this.#take(UUID_BYTES))
  }

  /** Reads a 32-bit zigzag varint. */
  varint(): number {
    const zigzag = this.unsignedVarint()
    return (zigzag >>> 1) ^ -(zigzag & 1)
  }

  /** Reads a 64-bit zigzag varlong, rounded to the nearest number. */
  varlong(): number {
    let high = 0
    let low = 0
    for (let shift = 0; shift < 70; shift += 7) {
      const byte = this.source[this.#take(1)]!
      const bits = byte & 0x7f
      if (shift < 28) low |= bits << shift
      else if (shift === 28) {
        low |= bits << 28
        high = bits >>> 4
      } else high |= bits << (shift - 32)
      if (byte < 0x80) {
        const sign = -(low & 1)
        const magnitudeLow = ((low >>> 1) | (high << 31)) ^ sign
        const magnitudeHigh = (high >>> 1) ^ sign
        return magnitudeHigh * 0x1_0000_0000 + (magnitudeLow >>> 0)
      }
    }
    throw this.#error('bad-varint', 'a varlong does not end within ten bytes')
  }

  /** Reads an unsigned varint as an int32, as Kafka does, so values of 2^31 and above are negative. */
  unsignedVarint(): number {
    const first = this.source[this.#take(1)]!
    if (first < 0x80) return first
    let value = first & 0x7f
    for (let shift = 7; shift < 35; shift += 7) {
      const byte = this.source[this.#take(1)]!
      value |= (byte & 0x7f) << shift
      if (byte < 0x80) return value
    }
    throw this.#error('bad-varint', 'a varint does not end within five bytes')
  }

  string(): string {
    return this.#string(this.#present(this.int16()))
  }

  nullableString(): string | null {
    const size = this.int16()
    return size < 0 ? null : this.#string(size)
  }

  compactString(): string {
    return this.#string(this.#present(this.unsignedVarint() - 1))
  }

  compactNullableString(): string | null {
    const size = this.unsignedVarint() - 1
    return size < 0 ? null : this.#string(size)
  }

  bytes(): Uint8Array {
    return this.view(this.#present(this.int32()))
  }

  nullableBytes(): Uint8Array | null {
    const size = this.int32()
    return size < 0 ? null : this.view(size)
  }

  compactBytes(): Uint8Array {
    return this.view(this.#present(this.unsignedVarint() - 1))
  }

  compactNullableBytes(): Uint8Array | null {
    const size = this.unsignedVarint() - 1
    return size < 0 ? null : this.view(size)
  }

  /** Returns a view of the next `size` bytes, without copying them. */
  view(size: number): Uint8Array {
    const start = this.#take(size)
    return new Uint8Array(this.source.buffer, this.source.byteOffset + start, size)
  }

  skip(size: number): void {
    this.#take(size)
  }

  /** Reads an array length, and checks that the input can hold that many elements of at least `elementBytes` each. */
  arrayLength(elementBytes: number): number {
    return this.#counted(this.#present(this.int32()), elementBytes)
  }

  /** Reads the length of a nullable array; -1 means null. */
  nullableArrayLength(elementBytes: number): number {
    const length = this.int32()
    return length < 0 ? -1 : this.#counted(length, elementBytes)
  }

  compactArrayLength(elementBytes: number): number {
    return this.#counted(this.#present(this.unsignedVarint() - 1), elementBytes)
  }

  /** Reads the length of a compact nullable array; -1 means null. */
  compactNullableArrayLength(elementBytes: number): number {
    const length = this.unsignedVarint() - 1
    return length < 0 ? -1 : this.#counted(length, elementBytes)
  }

  /** Reads the number of tagged fields. Each takes at least two bytes, for its tag and size. */
  tagCount(): number {
    const count = this.unsignedVarint()
    if (count < 0) throw this.#error('absurd-length', 'more tagged fields than bytes')
    return this.#counted(count, 2)
  }

  tag(): number {
    return this.unsignedVarint() >>> 0
  }

  /** Reads the size of a tagged field, and checks that it fits in the input. */
  tagSize(): number {
    const size = this.unsignedVarint()
    if (size < 0) throw this.#error('absurd-length', 'a tagged field longer than the message')
    return this.#fits(size, 1)
  }

  /** Reads the tagged fields of a struct that has no known tags. Returns `undefined` if there are none. */
  unknownTags(): UnknownTag[] | undefined {
    let count = this.tagCount()
    if (count === 0) return undefined
    const tags: UnknownTag[] = []
    for (; count > 0; count--) {
      const tag = this.tag()
      tags.push({ tag, bytes: this.view(this.tagSize()) })
    }
    return tags
  }

  /** Advances by `size` bytes and returns their start position. */
  #take(size: number): number {
    const start = this.position
    if (size > this.end - start)
      throw this.#error('truncated', `expected ${size} bytes, but only ${this.end - start} are left`)
    this.position = start + size
    return start
  }

  /** Throws if the length of a non-nullable field is negative. */
  #present(length: number): number {
    if (length < 0) throw this.#error(length === -1 ? 'unexpected-null' : 'negative-length', `length ${length}`)
    return length
  }

  #counted(length: number, elementBytes: number): number {
    this.#fits(length, elementBytes)
    if (length > this.elementsLeft) {
      throw this.#error('absurd-length', `${length} elements exceed the remaining limit of ${this.elementsLeft}`)
    }
    this.elementsLeft -= length
    return length
  }

  #fits(length: number, elementBytes: number): number {
    if (length * elementBytes > this.end - this.position) {
      const detail = `${length} elements of ${elementBytes} bytes or more, ${this.end - this.position} bytes left`
      throw this.#error('absurd-length', detail)
    }
    return length
  }

  #string(size: number): string {
    if (size > this.longestStringBytes) {
      if (size > this.stringBytesMax) {
        throw this.#error('absurd-length', `a string of ${size} bytes exceeds the limit of ${this.stringBytesMax}`)
      }
      this.longestStringBytes = size
    }
    const start = this.#take(size)
    if (size === 0) return ''
    if (size > SHORT_STRING_BYTES_MAX) return this.#decode(start, size)
    const cached = findShortString(this.source, start, size)
    if (cached !== undefined) return cached
    const text = this.#decode(start, size)
    keepShortString(text, this.source, start, size)
    return text
  }

  #decode(start: number, size: number): string {
    const text = this.#buffer().toString('utf8', start, start + size)
    // U+FFFD in the decoded text means invalid UTF-8, unless the input itself contained that character. Only the strict
    // decoder can distinguish the two cases. The search costs nothing for strings that V8 stores with one byte per
    // character.
    return text.includes('\ufffd') ? this.#strictString(start, size) : text
  }

  #strictString(start: number, size: number): string {
    try {
      const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true })
      return decoder.decode(this.source.subarray(start, start + size))
    } catch (cause) {
      throw new DecodeError('bad-utf8', start, 'a string that is not UTF-8', { cause })
    }
  }

  /**
   * Returns the input as a Buffer, for its native decoders. It is created lazily, because many messages have no
   * strings.
   */
  #buffer(): Buffer {
    const { source } = this
    this.#text ??= source instanceof Buffer ? source : Buffer.from(source.buffer, source.byteOffset, source.byteLength)
    return this.#text
  }

  #error(kind: DecodeErrorKind, detail: string): DecodeError {
    return new DecodeError(kind, this.position, detail)
  }
}
