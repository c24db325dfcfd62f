import { Buffer } from 'node:buffer'
import * as Byte from './json-bytes.ts'
import {
  HAS_ESCAPES,
  HAS_NON_ASCII,
  isDigit,
  isDigitWord,
  PLAIN,
  parseDigitWord,
  skipPlainBytes,
  WORD_BYTES,
} from './json-bytes.ts'
import type { JsonToken } from './json-token.ts'

/**
 * Checks and reads the tokens of JSON bytes. It accepts the same syntax as `JSON.parse`, and leaves the check for valid
 * UTF-8 to its caller. No method throws, because an exception costs more than reading a record.
 */
export class JsonCursor {
  /**
   * A copy of the input, followed by a word of zeros. JSON allows no zero byte, so every loop stops there without checking
   * the length. `declare` omits the initial `undefined`, after which V8 would not treat the fields as constant.
   */
  declare readonly bytes: Buffer
  declare readonly view: DataView
  position = 0
  length = 0
  /** Becomes false at white space, and at the escapes `\u` and `\/`, which `compactOf` may rewrite. */
  isCompact = true
  /** The last number without its point, such as -1250 for `-12.50`. It is exact up to `EXACT_DIGITS` digits. */
  unscaled = 0
  /** The number of digits in `unscaled`, and how many of them follow the point. */
  digitCount = 0
  scale = 0
  hasExponent = false
  /** The input with one character for each byte. Slicing ASCII strings from it saves a native call for each. */
  #latin1: string | undefined

  constructor(capacityBytes: number) {
    this.bytes = Buffer.allocUnsafeSlow(capacityBytes + WORD_BYTES)
    this.view = new DataView(this.bytes.buffer)
  }

  /** Copies the input, and returns the cursor that holds it: this one, or a new one if the input does not fit. */
  load(input: Uint8Array): JsonCursor {
    if (input.length + WORD_BYTES > this.bytes.length) return new JsonCursor(input.length).load(input)
    this.bytes.set(input)
    this.view.setInt32(input.length, 0)
    this.length = input.length
    this.position = 0
    this.#latin1 = undefined
    return this
  }

  /** Skips white space and returns the next byte, which is zero at the end. */
  peek(): number {
    let byte = this.bytes[this.position]!
    while (byte <= Byte.SPACE && (byte === Byte.SPACE || byte === 0x0a || byte === 0x0d || byte === 0x09)) {
      this.isCompact = false
      byte = this.bytes[++this.position]!
    }
    return byte
  }

  /** Whether only white space is left. */
  isAtEnd(): boolean {
    return this.peek() === 0 && this.position === this.length
  }

  /** Skips white space, and then a byte if it is the next one. */
  skip(byte: number): boolean {
    if (this.peek() !== byte) return false
    this.position++
    return true
  }

  /** Skips a token if it starts exactly at the position. */
  skipToken(token: JsonToken): boolean {
    if (!token.isAt(this.view, this.position)) return false
    this.position += token.sizeBytes
    return true
  }

  /**
   * Skips the string whose quote is at the position. Returns `PLAIN`, combined with the flags `HAS_ESCAPES` and
   * `HAS_NON_ASCII`. For an invalid string, it returns 0 and does not move.
   */
  skipString(): number {
    const end = skipPlainBytes(this.view, this.position + 1)
    if (this.bytes[end] !== Byte.QUOTE) return this.#skipRestOfString(end)
    this.position = end + 1
    return PLAIN
  }

  /** This is separate so that V8 inlines `skipString`. */
  #skipRestOfString(start: number): number {
    const { bytes, view } = this
    for (let at = start, flags = PLAIN; ; at++) {
      at = skipPlainBytes(view, at)
      const byte = bytes[at]!
      if (byte === Byte.QUOTE) {
        this.position = at + 1
        return flags
      }
      if (byte >= 0x80) {
        flags |= HAS_NON_ASCII
        while (bytes[at + 1]! >= 0x80) at++
      } else if (byte === Byte.BACKSLASH && this.#isEscape(++at)) flags |= HAS_ESCAPES
      else return 0
    }
  }

  /** Returns whether the bytes after a backslash are an escape sequence. */
  #isEscape(at: number): boolean {
    const byte = this.bytes[at]!
    if (byte === 0x75 || byte === Byte.SLASH) this.isCompact = false
    if (byte !== 0x75) return SHORT_ESCAPES[byte] === 1
    for (let digit = 1; digit <= 4; digit++) if (HEX_DIGITS[this.bytes[at + digit]!] === 0) return false
    return true
  }

  /** Decodes the string that `skipString` has just skipped. Invalid UTF-8 becomes U+FFFD. */
  decodeString(start: number, flags: number): string {
    if (flags & HAS_ESCAPES) return JSON.parse(this.bytes.toString(undefined, start, this.position)) as string
    return this.bytes.toString(undefined, start + 1, this.position - 1)
  }

  /** Reads the next value if it is a valid string. The result may keep a copy of the whole input in memory. */
  readString(): string | undefined {
    if (this.peek() !== Byte.QUOTE) return undefined
    const start = this.position
    const flags = this.skipString()
    if (flags === PLAIN) return this.sliceAscii(start + 1, this.position - 1)
    return flags === 0 ? undefined : this.decodeString(start, flags)
  }

  sliceAscii(start: number, end: number): string {
    this.#latin1 ??= this.bytes.toString('latin1', 0, this.length)
    return this.#latin1.slice(start, end)
  }

  /** Reads the number at the position into `unscaled` and the fields after it. Does not move if it is invalid. */
  readNumber(allowsLeadingZeros = false): boolean {
    const { bytes, view, position } = this
    const first = bytes[position] === Byte.MINUS ? position + 1 : position
    let at = first
    let digits = 0
    for (let word = view.getInt32(at, true); isDigitWord(word); word = view.getInt32(at, true)) {
      digits = digits * 10_000 + parseDigitWord(word)
      at += WORD_BYTES
    }
    let byte = bytes[at]!
    for (; isDigit(byte); byte = bytes[++at]!) digits = digits * 10 + (byte - Byte.ZERO)
    const integerCount = at - first
    if (integerCount === 0 || (integerCount > 1 && bytes[first] === Byte.ZERO && !allowsLeadingZeros)) return false
    let scale = 0
    if (byte === Byte.POINT) {
      for (byte = bytes[++at]!; isDigit(byte); byte = bytes[++at]!, scale++) digits = digits * 10 + (byte - Byte.ZERO)
      if (scale === 0) return false
    }
    this.hasExponent = (byte | 0x20) === 0x65
    if (this.hasExponent) {
      at += bytes[at + 1] === Byte.MINUS || bytes[at + 1] === 0x2b ? 2 : 1
      if (!isDigit(bytes[at]!)) return false
      while (isDigit(bytes[at]!)) at++
    }
    this.unscaled = first > position ? -digits : digits
    this.digitCount = integerCount + scale
    this.scale = scale
    this.position = at
    return true
  }

  /** Reads `true`, `false` or `null` at the position. Returns undefined for anything else, and does not move. */
  readLiteral(): boolean | null | undefined {
    const word = this.view.getInt32(this.position, true)
    const isFalse = word === FALS && this.bytes[this.position + 4] === 0x65
    if (!isFalse && word !== NULL && word !== TRUE) return undefined
    this.position += isFalse ? 5 : 4
    return word === NULL ? null : !isFalse
  }

  /** Skips the next value. Returns false if it is invalid, or has more than `depthMax` levels of arrays and objects. */
  skipValue(depthMax: number): boolean {
    const first = this.peek()
    if (first === Byte.QUOTE) return this.skipString() !== 0
    if (first <= Byte.NINE) return this.readNumber()
    if (first !== Byte.OPENING_BRACE && first !== Byte.OPENING_BRACKET) return this.readLiteral() !== undefined
    if (depthMax === 0) return false
    const closing = first === Byte.OPENING_BRACE ? Byte.CLOSING_BRACE : Byte.CLOSING_BRACKET
    this.position++
    if (this.skip(closing)) return true
    do {
      if (first === Byte.OPENING_BRACE && !(this.peek() === Byte.QUOTE && this.skipString() && this.skip(Byte.COLON)))
        return false
      if (!this.skipValue(depthMax - 1)) return false
    } while (this.skip(Byte.COMMA))
    return this.skip(closing)
  }
}

const [NULL, TRUE, FALS] = ['null', 'true', 'fals'].map((word) => Buffer.from(word).readInt32LE())
const SHORT_ESCAPES = createByteSet('"\\/bfnrt')
const HEX_DIGITS = createByteSet('0123456789abcdefABCDEF')

function createByteSet(characters: string): Uint8Array {
  const set = new Uint8Array(256)
  for (const byte of Buffer.from(characters)) set[byte] = 1
  return set
}
