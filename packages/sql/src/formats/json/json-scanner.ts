import { JsonNumber, parseJson } from '@ottla/java-compat/json'
import { Decimal } from '../../types/decimal.ts'
import type { SqlType } from '../../types/sql-type.ts'
import { asBuffer } from '../../types/text.ts'
import { toBigintValue, type Value } from '../../types/value.ts'
import { convertJson } from './convert-json.ts'
import { type JsonShape, Kind, type Property } from './json-shape.ts'

const QUOTE = 0x22
const COMMA = 0x2c
const MINUS = 0x2d
const POINT = 0x2e
const ZERO = 0x30
const NINE = 0x39
const COLON = 0x3a
const OPENING_BRACKET = 0x5b
const BACKSLASH = 0x5c
const CLOSING_BRACKET = 0x5d
const OPENING_BRACE = 0x7b
const CLOSING_BRACE = 0x7d
const END = -1

/** A double holds every integer of this many digits, and each of these powers of ten, exactly. */
const EXACT_DIGITS = 15
const POWERS_OF_TEN = Array.from({ length: EXACT_DIGITS + 1 }, (_, exponent) => Number(`1e${exponent}`))
const SKIP_DEPTH_MAX = 100
/** These two limit the memory that a producer can occupy with the names of its properties. */
const REMEMBERED_PROPERTIES_MAX = 1000
const REMEMBERED_NAME_BYTES_MAX = 200
const NO_BYTES = Buffer.alloc(0)

/** The scanner throws this one instance, because creating an error costs more than reading a record. */
const UNUSUAL = new Error('The JSON needs the general parser.')

/**
 * Reads JSON bytes directly into SQL values, without building objects first and without decoding the properties that
 * no column needs. It gives up on invalid and on unusual input, for which `convertJson` defines the result.
 */
export class JsonScanner {
  #bytes: Uint8Array = NO_BYTES
  #position = 0
  /** The record with one character for each byte. Slicing ASCII strings from it saves a native call for each. */
  #latin1: string | undefined

  /** Returns the value that starts at `start`, or undefined if the general parser must read it. */
  scan(bytes: Uint8Array, start: number, shape: JsonShape): Value | undefined {
    this.#bytes = bytes
    this.#position = start
    try {
      const value = this.#value(shape)
      return this.#peek() === END ? value : undefined
    } catch {
      // The general parser reads the record again, and reports the problem with its position.
      return undefined
    } finally {
      this.#bytes = NO_BYTES
      this.#latin1 = undefined
    }
  }

  #value(shape: JsonShape): Value {
    const first = this.#peek()
    const { kind } = shape
    if (first === QUOTE) {
      if (kind === Kind.String) {
        if (!shape.isUnused) return this.#string()
        this.#skipString()
        return null
      }
    } else if (first <= NINE) {
      if (kind <= Kind.Decimal) return this.#number(shape)
    } else if (first === OPENING_BRACE) {
      if (kind === Kind.Struct) return this.#struct(shape)
      if (kind === Kind.Map) return this.#map(shape.children[0]!)
    } else if (first === OPENING_BRACKET) {
      if (kind === Kind.Array) return this.#array(shape.children[0]!)
    } else {
      const literal = this.#literal()
      if (literal === null || kind === Kind.Boolean) return literal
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
        let property = ordinal < properties.length ? properties[ordinal] : undefined
        if (this.#peek() !== QUOTE) throw UNUSUAL
        if (property === undefined || !this.#consume(property.bytes)) property = this.#property(shape, ordinal)
        ordinal++
        const { index } = property
        if (index < 0) this.#skip(0)
        else {
          if (values[index] !== undefined) throw UNUSUAL
          values[index] = this.#value(children[index]!)
          missing--
        }
      } while (this.#continues(CLOSING_BRACE))
    }
    if (missing > 0) for (let index = 0; index < values.length; index++) values[index] ??= null
    return values as Value[]
  }

  /** Reads the name of a property and its colon, and remembers them as the likely ones at this position of the object. */
  #property({ indexes, properties, knownProperties }: JsonShape, ordinal: number): Property {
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
        return { bytes: NO_BYTES, index }
      }
      property = { bytes: new Uint8Array(this.#bytes.subarray(start, this.#position)), index }
      // The name is copied, because a slice would keep the whole record in memory.
      knownProperties.set(structuredClone(name), property)
    }
    if (ordinal <= properties.length && ordinal < REMEMBERED_PROPERTIES_MAX) properties[ordinal] = property
    return property
  }

  #consume(expected: Uint8Array): boolean {
    const bytes = this.#bytes
    const start = this.#position
    const { length } = expected
    if (start + length > bytes.length) return false
    for (let index = 1; index < length; index++) if (bytes[start + index] !== expected[index]) return false
    this.#position = start + length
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
    const { length } = bytes
    const start = this.#position
    const isNegative = start < length && bytes[start] === MINUS
    const first = isNegative ? start + 1 : start
    let position = first
    let point = -1
    let digits = 0
    let byte = END
    for (; position < length; position++) {
      byte = bytes[position]!
      if (byte >= ZERO && byte <= NINE) digits = digits * 10 + (byte - ZERO)
      else if (byte === POINT && point < 0) point = position
      else break
    }
    const integerDigits = (point < 0 ? position : point) - first
    const scale = point < 0 ? 0 : position - point - 1
    if (integerDigits === 0 || (point >= 0 && scale === 0) || (integerDigits > 1 && bytes[first] === ZERO))
      throw UNUSUAL
    if ((byte | 0x20) === 0x65) return this.#coerce(shape.type)
    const { kind } = shape
    if (isNegative) digits = 0 - digits
    this.#position = position
    if (integerDigits + scale <= EXACT_DIGITS) {
      if (kind === Kind.Double) return digits / POWERS_OF_TEN[scale]!
      if (kind !== Kind.Decimal) {
        if (scale === 0 && digits >= shape.min && digits <= shape.max) return digits
      } else if (scale <= shape.scale && integerDigits + shape.scale <= EXACT_DIGITS) {
        const unscaled = digits * POWERS_OF_TEN[shape.scale - scale]!
        if (unscaled >= shape.min && unscaled <= shape.max)
          return shape.isUnused ? null : new Decimal(BigInt(unscaled), shape.scale)
      }
    } else if (kind === Kind.Double) return Number(this.#ascii(start, position)) + 0
    else if (kind === Kind.Bigint && scale === 0 && integerDigits <= 19) {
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
    const { length } = bytes
    let isPlain = true
    for (let position = this.#position + 1; position < length; position++) {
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
    while (position < bytes.length && bytes[position]! >= ZERO && bytes[position]! <= NINE) position++
    if (position === this.#position) throw UNUSUAL
    this.#position = position
  }

  #literal(): boolean | null {
    const first = this.#current()
    if (first === NULL[0] && this.#consume(NULL)) return null
    if (first === TRUE[0] && this.#consume(TRUE)) return true
    if (first === FALSE[0] && this.#consume(FALSE)) return false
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
    return this.#position < this.#bytes.length ? this.#bytes[this.#position]! : END
  }

  #ascii(start: number, end: number): string {
    this.#latin1 ??= asBuffer(this.#bytes).toString('latin1')
    return this.#latin1.slice(start, end)
  }

  #decode(start: number, end: number): string {
    return asBuffer(this.#bytes).toString('utf8', start, end)
  }
}

const NULL = new TextEncoder().encode('null')
const TRUE = new TextEncoder().encode('true')
const FALSE = new TextEncoder().encode('false')
const SHORT_ESCAPES = new TextEncoder().encode('"\\/bfnrt')
const HEX_DIGITS = new TextEncoder().encode('0123456789abcdefABCDEF')

/** Returns whether the bytes after a backslash are an escape sequence of JSON. */
function isEscape(bytes: Uint8Array, position: number): boolean {
  if (position >= bytes.length) return false
  if (bytes[position] !== 0x75) return SHORT_ESCAPES.includes(bytes[position]!)
  for (let digit = 1; digit <= 4; digit++) if (!HEX_DIGITS.includes(bytes[position + digit] ?? END)) return false
  return true
}
