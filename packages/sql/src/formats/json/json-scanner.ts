import { Buffer } from 'node:buffer'
import { JsonNumber, parseJson } from '@ottla/java-compat/json'
import { SqlDecimal } from '../../types/decimal.ts'
import type { SqlType } from '../../types/sql-type.ts'
import { toBigintValue, type Value } from '../../types/value.ts'
import { convertJson } from './convert-json.ts'
import {
  BACKSLASH,
  CLOSING_BRACE,
  CLOSING_BRACKET,
  COLON,
  COMMA,
  EXACT_DIGITS,
  isDigitWord,
  isPlainWord,
  MINUS,
  NINE,
  OPENING_BRACE,
  OPENING_BRACKET,
  POINT,
  POWERS_OF_TEN,
  parseDigitWord,
  QUOTE,
  WORD_BYTES,
  ZERO,
} from './json-bytes.ts'
import * as Kind from './json-kind.ts'
import { compileLayout, type LayoutInput } from './json-layout.ts'
import type { JsonShape } from './json-shape.ts'
import { JsonToken, toJsonToken } from './json-token.ts'

const SKIP_DEPTH_MAX = 100
/** These two limit the memory that a producer can occupy with the names of its properties. */
const REMEMBERED_PROPERTIES_MAX = 1000
const REMEMBERED_NAME_BYTES_MAX = 200
/** V8 does not optimize the reader of a larger layout. */
const LAYOUT_PROPERTIES_MAX = 64
/** A larger record gets a buffer of its own. */
const SCRATCH_BYTES = 64 * 1024
/** This much of a batch is copied and converted to a string at a time. A string value can keep as much in memory. */
const WINDOW_BYTES = 4096

/** The scanner throws this one instance, because creating an error costs more than reading a record. */
const UNUSUAL = new Error('The JSON needs the general parser.')

/**
 * Reads JSON bytes directly into SQL values, without building objects first and without decoding the properties that
 * no column needs. It gives up on invalid and on unusual input, for which `convertJson` defines the result.
 */
export class JsonScanner {
  /**
   * A copy of the record, followed by a word of zeros. JSON allows no zero byte, so every loop stops there without
   * checking the length.
   */
  #bytes = Buffer.allocUnsafeSlow(SCRATCH_BYTES)
  #view = new DataView(this.#bytes.buffer)
  readonly #scratch = {
    bytes: this.#bytes,
    view: this.#view,
    ascii: (start, end) => this.#ascii(start, end),
    readAt: (position, shape) => {
      this.#position = position
      if (shape !== undefined) return this.#value(shape)
      this.#skip(0)
      return null
    },
    position: () => this.#position,
  } satisfies LayoutInput
  #length = 0
  #position = 0
  /** The record with one character for each byte. Slicing ASCII strings from it saves a native call for each. */
  #latin1: string | undefined
  /** The batch of which `#bytes` holds `#length` bytes, starting at `#batchPosition`. */
  #batch: Uint8Array | undefined
  #batchPosition = 0

  /** Reads a record inside its batch. Returns undefined unless it has the shape's usual layout. */
  scanAt(batch: Uint8Array, start: number, end: number, shape: JsonShape): Value[] | undefined {
    const { readLayout } = shape
    if (readLayout === undefined || end - start > WINDOW_BYTES) return undefined
    if (batch !== this.#batch || start < this.#batchPosition || end > this.#batchPosition + this.#length)
      this.#copyWindow(batch, start, end)
    const view = this.#view
    const last = end - this.#batchPosition
    // `#latin1` may get these zeros too. No string value can start in the four bytes after another key or value.
    const hiddenWord = view.getInt32(last, true)
    view.setInt32(last, 0, true)
    let row: Value[] | undefined
    try {
      row = readLayout(start - this.#batchPosition, last)
    } catch {
      // `scan` reads the record again.
    }
    view.setInt32(last, hiddenWord, true)
    if (row !== undefined && shape.missCount > 0) shape.missCount--
    return row
  }

  #copyWindow(batch: Uint8Array, start: number, end: number): void {
    // If the records of several batches take turns, most of a window would be copied in vain.
    const window = batch.subarray(start, batch === this.#batch ? start + WINDOW_BYTES : end)
    this.#bytes.set(window)
    this.#batch = batch
    this.#batchPosition = start
    this.#length = window.length
    this.#latin1 = undefined
  }

  /** Returns the value that starts at `start`, or undefined if the general parser must read it. */
  scan(bytes: Uint8Array, start: number, shape: JsonShape): Value | undefined {
    const { length } = bytes
    if (start > length) return undefined
    const isLarge = length + WORD_BYTES > SCRATCH_BYTES
    if (isLarge) this.#allocate(length + WORD_BYTES)
    this.#batch = undefined
    this.#latin1 = undefined
    this.#bytes.set(bytes)
    this.#view.setInt32(length, 0)
    this.#length = length
    try {
      const row = isLarge ? undefined : shape.readLayout?.(start, length)
      if (row !== undefined) {
        if (shape.missCount > 0) shape.missCount--
        return row
      }
      this.#position = start
      const value = this.#value(shape)
      this.#peek()
      if (++shape.missCount >= shape.missCountMax) this.#replaceLayout(shape)
      return this.#position === length ? value : undefined
    } catch {
      // The general parser reads the record again, and reports the problem with its position.
      return undefined
    } finally {
      if (isLarge) [this.#bytes, this.#view] = [this.#scratch.bytes, this.#scratch.view]
      this.#latin1 = undefined
    }
  }

  /** Compiles the layout of the last record, or gives up one that most records do not have. */
  #replaceLayout(shape: JsonShape): void {
    const properties = shape.properties.slice(0, shape.propertyCount)
    const fields = properties.map(({ index }) => index).filter((index) => index >= 0)
    const isSuitable =
      properties.length > 0 && properties.length <= LAYOUT_PROPERTIES_MAX && new Set(fields).size === fields.length
    shape.readLayout = isSuitable && !shape.readLayout ? compileLayout(shape, properties, this.#scratch) : undefined
    shape.missCount = 0
    // Records without a common layout must not cause one compilation after another.
    shape.missCountMax *= 2
  }

  #allocate(sizeBytes: number): void {
    this.#bytes = Buffer.allocUnsafeSlow(sizeBytes)
    this.#view = new DataView(this.#bytes.buffer)
  }

  #value(shape: JsonShape): Value {
    const first = this.#peek()
    const { kind } = shape
    if (first === QUOTE) {
      if (kind === Kind.STRING) {
        if (!shape.isUnused) return this.#string()
        this.#skipString()
        return null
      }
    } else if (first <= NINE) {
      if (kind <= Kind.DECIMAL) return this.#number(shape)
    } else if (first === OPENING_BRACE) {
      if (kind === Kind.STRUCT) return this.#struct(shape)
      if (kind === Kind.MAP) return this.#map(shape.children[0]!)
    } else if (first === OPENING_BRACKET) {
      if (kind === Kind.ARRAY) return this.#array(shape.children[0]!)
    } else {
      const literal = this.#literal()
      if (literal === null || kind === Kind.BOOLEAN) return literal
      return convertJson(literal, shape.type)
    }
    return this.#coerce(shape.type)
  }

  #coerce(type: SqlType): Value {
    if (this.#peek() === QUOTE) return convertJson(this.#string(), type)
    const start = this.#position
    this.#skip(0)
    return convertJson(parseJson(this.#decode(start, this.#position)), type)
  }

  #struct(shape: JsonShape): Value[] {
    const { children, properties } = shape
    const values: (Value | undefined)[] = shape.blank.slice()
    let missing = children.length
    if (this.#open(CLOSING_BRACE)) {
      let ordinal = 0
      do {
        const likely = ordinal < properties.length ? properties[ordinal] : undefined
        const index =
          likely !== undefined && this.#consume(likely.token) ? likely.index : this.#property(shape, ordinal)
        ordinal++
        if (index < 0) this.#skip(0)
        else {
          if (values[index] !== undefined) throw UNUSUAL
          values[index] = this.#value(children[index]!)
          missing--
        }
      } while (this.#continues(CLOSING_BRACE))
      shape.propertyCount = ordinal
    }
    if (missing > 0) for (let index = 0; index < values.length; index++) values[index] ??= null
    return values as Value[]
  }

  /**
   * Reads the name of a property and its colon, and remembers them as the likely ones at this position of the object.
   * Returns the index of the property's field, or -1.
   */
  #property({ indexes, properties, knownProperties }: JsonShape, ordinal: number): number {
    if (this.#peek() !== QUOTE) throw UNUSUAL
    const likely = ordinal < properties.length ? properties[ordinal] : undefined
    // White space may have hidden the likely property.
    if (likely !== undefined && this.#consume(likely.token)) return likely.index
    const start = this.#position
    const name = this.#string()
    this.#colon()
    let property = knownProperties.get(name)
    if (property === undefined) {
      const exact = indexes.get(name)
      const folded = indexes.get(name.toUpperCase())
      // The property belongs to two fields, such as `id` and `ID`.
      if (exact !== undefined && folded !== undefined && exact !== folded) throw UNUSUAL
      const index = exact ?? folded ?? -1
      if (knownProperties.size >= REMEMBERED_PROPERTIES_MAX || this.#position - start > REMEMBERED_NAME_BYTES_MAX) {
        return index
      }
      property = { token: new JsonToken(this.#bytes.subarray(start, this.#position)), index }
      // The name is copied, because a slice would keep the whole record in memory.
      knownProperties.set(structuredClone(name), property)
    }
    if (ordinal <= properties.length && ordinal < REMEMBERED_PROPERTIES_MAX) properties[ordinal] = property
    return property.index
  }

  #consume(token: JsonToken): boolean {
    if (!token.isAt(this.#view, this.#position)) return false
    this.#position += token.sizeBytes
    return true
  }

  #map(valueShape: JsonShape): Value {
    const map = new Map<Value, Value>()
    if (!this.#open(CLOSING_BRACE)) return map
    do {
      if (this.#peek() !== QUOTE) throw UNUSUAL
      const key = this.#string()
      this.#colon()
      map.set(key, this.#value(valueShape))
    } while (this.#continues(CLOSING_BRACE))
    return map
  }

  #array(elementShape: JsonShape): Value {
    const elements: Value[] = []
    if (!this.#open(CLOSING_BRACKET)) return elements
    do elements.push(this.#value(elementShape))
    while (this.#continues(CLOSING_BRACKET))
    return elements
  }

  #number(shape: JsonShape): Value {
    const bytes = this.#bytes
    const view = this.#view
    const start = this.#position
    const isNegative = bytes[start] === MINUS
    const first = isNegative ? start + 1 : start
    let position = first
    let point = -1
    let digits = 0
    for (let word = view.getInt32(position, true); isDigitWord(word); word = view.getInt32(position, true)) {
      digits = digits * 10_000 + parseDigitWord(word)
      position += WORD_BYTES
    }
    for (; ; position++) {
      const byte = bytes[position]!
      if (byte >= ZERO && byte <= NINE) digits = digits * 10 + (byte - ZERO)
      else if (byte === POINT && point < 0) point = position
      else break
    }
    const integerDigits = (point < 0 ? position : point) - first
    const scale = point < 0 ? 0 : position - point - 1
    if (integerDigits === 0 || (point >= 0 && scale === 0) || (integerDigits > 1 && bytes[first] === ZERO))
      throw UNUSUAL
    if ((bytes[position]! | 0x20) === 0x65) return this.#coerce(shape.type)
    const { kind } = shape
    if (isNegative) digits = 0 - digits
    this.#position = position
    if (integerDigits + scale <= EXACT_DIGITS) {
      if (kind === Kind.DOUBLE) return digits / POWERS_OF_TEN[scale]!
      if (kind !== Kind.DECIMAL) {
        if (scale === 0 && digits >= shape.min && digits <= shape.max) return digits
      } else if (scale <= shape.scale && integerDigits + shape.scale <= EXACT_DIGITS) {
        const unscaled = digits * POWERS_OF_TEN[shape.scale - scale]!
        if (unscaled >= shape.min && unscaled <= shape.max)
          return shape.isUnused ? null : new SqlDecimal(BigInt(unscaled), shape.scale)
      }
    } else if (kind === Kind.DOUBLE) return Number(this.#ascii(start, position)) + 0
    else if (kind === Kind.BIGINT && scale === 0 && integerDigits <= 19) {
      if (shape.isUnused && Math.abs(digits) < 9e18) return null
      return Number.isSafeInteger(digits) ? digits : toBigintValue(BigInt(this.#ascii(start, position)))
    }
    return convertJson(new JsonNumber(this.#ascii(start, position)), shape.type)
  }

  #string(): string {
    const start = this.#position
    const isPlain = this.#skipString()
    const end = this.#position
    if (isPlain) return this.#ascii(start + 1, end - 1)
    const quoted = this.#decode(start, end)
    return quoted.includes('\\') ? (JSON.parse(quoted) as string) : quoted.slice(1, -1)
  }

  /** Moves past a string, and returns whether it has only ASCII characters and no escapes. */
  #skipString(): boolean {
    const bytes = this.#bytes
    const view = this.#view
    let position = this.#position + 1
    while (isPlainWord(view.getInt32(position, true))) position += WORD_BYTES
    for (let isPlain = true; ; position++) {
      const byte = bytes[position]!
      if (byte > QUOTE && byte < 0x80 && byte !== BACKSLASH) continue
      if (byte === QUOTE) {
        this.#position = position + 1
        return isPlain
      }
      if (byte < 0x20) break
      if (byte > QUOTE) isPlain = false
      if (byte === BACKSLASH && !isEscape(bytes, ++position)) break
    }
    throw UNUSUAL
  }

  /** Moves past a value and checks its syntax. */
  #skip(depth: number): void {
    const first = this.#peek()
    if (first === QUOTE) this.#skipString()
    else if (first <= NINE) this.#skipNumber()
    else if (first === OPENING_BRACE || first === OPENING_BRACKET) {
      const closing = first === OPENING_BRACE ? CLOSING_BRACE : CLOSING_BRACKET
      if (depth > SKIP_DEPTH_MAX) throw UNUSUAL
      if (!this.#open(closing)) return
      do {
        if (first === OPENING_BRACE) {
          if (this.#peek() !== QUOTE) throw UNUSUAL
          this.#skipString()
          this.#colon()
        }
        this.#skip(depth + 1)
      } while (this.#continues(closing))
    } else this.#literal()
  }

  #skipNumber(): void {
    if (this.#current() === MINUS) this.#position++
    if (this.#current() === ZERO) this.#position++
    else this.#skipDigits()
    if (this.#current() === POINT) {
      this.#position++
      this.#skipDigits()
    }
    if ((this.#current() | 0x20) !== 0x65) return
    this.#position++
    if (this.#current() === MINUS || this.#current() === 0x2b) this.#position++
    this.#skipDigits()
  }

  #skipDigits(): void {
    const bytes = this.#bytes
    let position = this.#position
    while (bytes[position]! >= ZERO && bytes[position]! <= NINE) position++
    if (position === this.#position) throw UNUSUAL
    this.#position = position
  }

  #literal(): boolean | null {
    if (this.#consume(NULL)) return null
    if (this.#consume(TRUE)) return true
    if (this.#consume(FALSE)) return false
    throw UNUSUAL
  }

  /** Enters an array or an object, and returns whether it has a member. */
  #open(closing: number): boolean {
    this.#position++
    if (this.#peek() !== closing) return true
    this.#position++
    return false
  }

  #continues(closing: number): boolean {
    const byte = this.#peek()
    this.#position++
    if (byte !== COMMA && byte !== closing) throw UNUSUAL
    return byte === COMMA
  }

  #colon(): void {
    if (this.#peek() !== COLON) throw UNUSUAL
    this.#position++
  }

  /** Skips white space and returns the next byte. */
  #peek(): number {
    let byte = this.#current()
    while (byte <= 0x20 && (byte === 0x20 || byte === 0x0a || byte === 0x0d || byte === 0x09)) {
      this.#position++
      byte = this.#current()
    }
    return byte
  }

  #current(): number {
    return this.#bytes[this.#position]!
  }

  #ascii(start: number, end: number): string {
    this.#latin1 ??= this.#bytes.toString('latin1', 0, this.#length)
    return this.#latin1.slice(start, end)
  }

  #decode(start: number, end: number): string {
    return this.#bytes.toString('utf8', start, end)
  }
}

const NULL = toJsonToken('null')
const TRUE = toJsonToken('true')
const FALSE = toJsonToken('false')
const SHORT_ESCAPES = new TextEncoder().encode('"\\/bfnrt')
const HEX_DIGITS = new TextEncoder().encode('0123456789abcdefABCDEF')

/** Returns whether the bytes after a backslash are an escape sequence of JSON. */
function isEscape(bytes: Uint8Array, position: number): boolean {
  if (bytes[position] !== 0x75) return SHORT_ESCAPES.includes(bytes[position]!)
  for (let digit = 1; digit <= 4; digit++) if (!HEX_DIGITS.includes(bytes[position + digit]!)) return false
  return true
}
