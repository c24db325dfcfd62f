import { formatJsonDouble, quoteJsonUtf8 } from '@ottla/java-compat/json'
import * as Byte from '@ottla/java-compat/json-core'
import { INTEGER_BYTES_MAX, writeInteger } from '@ottla/java-compat/json-core'
import { bufferOf } from '@ottla/platform'
import type { SqlDecimal } from '../../types/decimal.ts'
import type { MapValue, Row, Value } from '../../types/value.ts'
import { SlabWriter } from '../slab-writer.ts'
import * as Kind from './json-kind.ts'
import type { JsonShape } from './json-shape.ts'

/** For a longer string, the native encoder is faster than a loop in JavaScript. */
const LOOP_LENGTH_MAX = 96
/** The units of the decimal scales whose fractions fit 32 bits. */
const POWERS_OF_TEN = Array.from({ length: 10 }, (_, exponent) => Number(`1e${exponent}`))

/** Writes SQL values as JSON directly into bytes, with ksqlDB's notation for numbers and strings. */
export class JsonWriter {
  readonly #slab: SlabWriter

  constructor(slab = new SlabWriter()) {
    this.#slab = slab
  }

  /** Returns the JSON of a value. A struct may have more or fewer values than its type has fields. */
  write(value: Value, shape: JsonShape): Uint8Array {
    this.#slab.begin()
    this.append(value, shape)
    return this.#slab.finish()
  }

  /** Writes a value at the slab's position. */
  append(value: Value, shape: JsonShape): void {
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
    this.#byte(Byte.OPENING_BRACE)
    for (let index = 0; index < children.length; index++) {
      const label = labels[index]!
      const value = values[index] as Value
      const shape = children[index]!
      slab.reserve(label.sizeBytes + INTEGER_BYTES_MAX)
      const { view, position } = slab
      label.copyTo(view, position)
      const at = position + label.sizeBytes
      if (typeof value === 'number' && shape.kind <= Kind.TIME) slab.position = writeInteger(view, at, value)
      else {
        slab.position = at
        this.append(value ?? null, shape)
      }
    }
    this.#byte(Byte.CLOSING_BRACE)
  }

  #array(elements: Row, shape: JsonShape): void {
    this.#byte(Byte.OPENING_BRACKET)
    for (let index = 0; index < elements.length; index++) {
      if (index > 0) this.#byte(Byte.COMMA)
      this.append(elements[index] as Value, shape)
    }
    this.#byte(Byte.CLOSING_BRACKET)
  }

  #map(map: MapValue, shape: JsonShape): void {
    this.#byte(Byte.OPENING_BRACE)
    let isFirst = true
    for (const [key, value] of map) {
      if (!isFirst) this.#byte(Byte.COMMA)
      isFirst = false
      this.#string(String(key))
      this.#byte(Byte.COLON)
      this.append(value, shape)
    }
    this.#byte(Byte.CLOSING_BRACE)
  }

  #decimal(decimal: SqlDecimal): void {
    const unit = POWERS_OF_TEN[decimal.scale]
    const unscaled = Number(decimal.unscaled)
    if (unit === undefined || !Number.isSafeInteger(unscaled)) {
      this.#ascii(decimal.toString())
      return
    }
    if (unscaled < 0) this.#byte(Byte.MINUS)
    const size = Math.abs(unscaled)
    const whole = Math.floor(size / unit)
    this.#integer(whole)
    if (unit === 1) return
    // Adding the unit keeps the fraction's leading zeros, and the point replaces its digit.
    this.#integer(size - whole * unit + unit)
    this.#slab.bytes[this.#slab.position - decimal.scale - 1] = Byte.POINT
  }

  #integer(integer: number): void {
    const slab = this.#slab
    slab.reserve(INTEGER_BYTES_MAX)
    slab.position = writeInteger(slab.view, slab.position, integer)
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
        if (code < 0x20 || code >= 0x80 || code === Byte.QUOTE || code === Byte.BACKSLASH) break
        bytes[start + index] = code
      }
      if (index === length) {
        bytes[start - 1] = Byte.QUOTE
        bytes[start + length] = Byte.QUOTE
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
