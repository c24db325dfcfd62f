import { formatJsonDouble, quoteJsonUtf8 } from '@ottla/java-compat/json'
import { bufferOf } from '@ottla/platform'
import type { SqlDecimal } from '../../types/decimal.ts'
import type { MapValue, Row, Value } from '../../types/value.ts'
import { SlabWriter } from '../slab-writer.ts'
import {
  BACKSLASH,
  CLOSING_BRACE,
  CLOSING_BRACKET,
  COLON,
  COMMA,
  formatDigitWord,
  MINUS,
  OPENING_BRACE,
  OPENING_BRACKET,
  POINT,
  QUOTE,
  WORD_BYTES,
  ZERO,
} from './json-bytes.ts'
import * as Kind from './json-kind.ts'
import type { JsonShape } from './json-shape.ts'

/** For a longer string, the native encoder is faster than a loop in JavaScript. */
const LOOP_LENGTH_MAX = 96
/** The units of the decimal scales whose fractions fit 32 bits. */
const POWERS_OF_TEN = Array.from({ length: 10 }, (_, exponent) => Number(`1e${exponent}`))

/** Writes SQL values as JSON directly into bytes, with ksqlDB's notation for numbers and strings. */
export class JsonWriter {
  readonly #slab = new SlabWriter()

  /** Returns the JSON of a value. A struct may have more values than its type has fields. */
  write(value: Value, shape: JsonShape): Uint8Array {
    this.#slab.begin()
    this.#value(value, shape)
    return this.#slab.finish()
  }

  #value(value: Value, shape: JsonShape): void {
    if (value === null) this.#ascii('null')
    else if (shape.kind <= Kind.TIME) {
      if (typeof value === 'number') this.#integer(value)
      else this.#ascii(String(value))
    } else if (shape.kind === Kind.STRING) this.#string(value as string)
    else if (shape.kind === Kind.STRUCT) this.#struct(value as Row, shape)
    else if (shape.kind === Kind.DOUBLE) this.#ascii(formatJsonDouble(value as number))
    else if (shape.kind === Kind.ARRAY) this.#array(value as Row, shape.children[0]!)
    else if (shape.kind === Kind.BYTES) this.#string(bufferOf(value as Uint8Array).toString('base64'))
    else if (shape.kind >= Kind.MAP) this.#map(value as MapValue, shape.children[0]!)
    else if (shape.kind === Kind.DECIMAL) this.#decimal(value as SqlDecimal)
    else this.#ascii(value.toString())
  }

  #struct(values: Row, { children, labels }: JsonShape): void {
    const slab = this.#slab
    this.#byte(OPENING_BRACE)
    for (let index = 0; index < children.length; index++) {
      const label = labels[index]!
      slab.reserve(label.sizeBytes + WORD_BYTES)
      label.copyTo(slab.view, slab.position)
      slab.position += label.sizeBytes
      this.#value(values[index] as Value, children[index]!)
    }
    this.#byte(CLOSING_BRACE)
  }

  #array(elements: Row, shape: JsonShape): void {
    this.#byte(OPENING_BRACKET)
    for (let index = 0; index < elements.length; index++) {
      if (index > 0) this.#byte(COMMA)
      this.#value(elements[index] as Value, shape)
    }
    this.#byte(CLOSING_BRACKET)
  }

  #map(map: MapValue, shape: JsonShape): void {
    this.#byte(OPENING_BRACE)
    let isFirst = true
    for (const [key, value] of map) {
      if (!isFirst) this.#byte(COMMA)
      isFirst = false
      this.#string(String(key))
      this.#byte(COLON)
      this.#value(value, shape)
    }
    this.#byte(CLOSING_BRACE)
  }

  #decimal(decimal: SqlDecimal): void {
    const unit = POWERS_OF_TEN[decimal.scale]
    const unscaled = Number(decimal.unscaled)
    if (unit === undefined || !Number.isSafeInteger(unscaled)) {
      this.#ascii(decimal.toString())
      return
    }
    if (unscaled < 0) this.#byte(MINUS)
    const size = Math.abs(unscaled)
    const whole = Math.floor(size / unit)
    this.#integer(whole)
    if (unit === 1) return
    this.#byte(POINT)
    this.#digits((size - whole * unit) | 0, decimal.scale)
  }

  #integer(integer: number): void {
    if (integer < 0) this.#byte(MINUS)
    const size = Math.abs(integer)
    if (size < 1e8) this.#digits(size | 0, countDigits(size | 0))
    else {
      // Two halves that fit 32 bits avoid a floating-point division for each digit.
      const high = Math.floor(size / 1e8)
      this.#digits(high | 0, countDigits(high | 0))
      this.#digits((size - high * 1e8) | 0, 8)
    }
  }

  /** Writes the last `count` digits of an integer, from right to left. */
  #digits(integer: number, count: number): void {
    const slab = this.#slab
    slab.reserve(count)
    const { bytes, view, position: start } = slab
    let end = start + count
    let rest = integer
    slab.position = end
    for (; end - start >= WORD_BYTES; end -= WORD_BYTES) {
      const quotient = (rest / 10_000) | 0
      view.setInt32(end - WORD_BYTES, formatDigitWord(rest - quotient * 10_000), true)
      rest = quotient
    }
    while (end > start) {
      const quotient = (rest / 10) | 0
      bytes[--end] = ZERO + rest - quotient * 10
      rest = quotient
    }
  }

  #string(text: string): void {
    const slab = this.#slab
    const { length } = text
    if (length <= LOOP_LENGTH_MAX) {
      slab.reserve(length + 2)
      const { bytes } = slab
      const start = slab.position + 1
      let index = 0
      for (; index < length; index++) {
        const code = text.charCodeAt(index)
        if (code < 0x20 || code >= 0x80 || code === QUOTE || code === BACKSLASH) break
        bytes[start + index] = code
      }
      if (index === length) {
        bytes[start - 1] = QUOTE
        bytes[start + length] = QUOTE
        slab.position = start + length + 1
        return
      }
    }
    const quoted = quoteJsonUtf8(text)
    slab.reserve(quoted.length < 1000 ? quoted.length * 3 : Buffer.byteLength(quoted))
    slab.position += slab.bytes.write(quoted, slab.position)
  }

  #ascii(text: string): void {
    const slab = this.#slab
    slab.reserve(text.length)
    const { bytes, position } = slab
    for (let index = 0; index < text.length; index++) bytes[position + index] = text.charCodeAt(index)
    slab.position = position + text.length
  }

  #byte(byte: number): void {
    const slab = this.#slab
    slab.reserve(1)
    slab.bytes[slab.position++] = byte
  }
}

function countDigits(integer: number): number {
  let count = 1
  for (let limit = 10; limit <= integer; limit *= 10) count++
  return count
}
