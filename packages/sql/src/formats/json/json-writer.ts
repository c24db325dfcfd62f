import { formatJsonDouble, quoteJsonUtf8 } from '@ottla/java-compat/json'
import type { Decimal } from '../../types/decimal.ts'
import { asBuffer } from '../../types/text.ts'
import type { MapValue, Row, Value } from '../../types/value.ts'
import { type JsonShape, Kind } from './json-shape.ts'

/** Results are views of a shared buffer of this size, like the small Buffers of Node.js. */
const SLAB_BYTES = 16 * 1024
/** For a longer string, the native encoder is faster than a loop in JavaScript. */
const LOOP_LENGTH_MAX = 96
/** The units of the decimal scales whose fractions fit 32 bits. */
const POWERS_OF_TEN = Array.from({ length: 10 }, (_, exponent) => Number(`1e${exponent}`))

/** Writes SQL values as JSON directly into bytes, with ksqlDB's notation for numbers and strings. */
export class JsonWriter {
  #slab: Buffer = Buffer.alloc(0)
  /** The slab's memory. It is kept because the getter `buffer` is a native call. */
  #memory = this.#slab.buffer
  /** The position in the slab at which the current result starts. */
  #start = 0
  #position = 0

  /** Returns the JSON of a value. A struct may have more values than its type has fields. */
  write(value: Value, shape: JsonShape): Uint8Array {
    this.#position = this.#start
    this.#value(value, shape)
    const start = this.#start
    this.#start = this.#position
    return Buffer.from(this.#memory, start, this.#position - start)
  }

  #value(value: Value, shape: JsonShape): void {
    if (value === null) this.#ascii('null')
    else if (shape.kind <= Kind.Time) {
      if (typeof value === 'number') this.#integer(value)
      else this.#ascii(String(value))
    } else if (shape.kind === Kind.String) this.#string(value as string)
    else if (shape.kind === Kind.Struct) this.#struct(value as Row, shape)
    else if (shape.kind === Kind.Double) this.#ascii(formatJsonDouble(value as number))
    else if (shape.kind === Kind.Array) this.#array(value as Row, shape.children[0]!)
    else if (shape.kind === Kind.Bytes) this.#string(asBuffer(value as Uint8Array).toString('base64'))
    else if (shape.kind >= Kind.Map) this.#map(value as MapValue, shape.children[0]!)
    else if (shape.kind === Kind.Decimal) this.#decimal(value as Decimal)
    else this.#ascii(value.toString())
  }

  #struct(values: Row, { children, labels }: JsonShape): void {
    this.#byte(0x7b)
    for (let index = 0; index < children.length; index++) {
      const label = labels[index]!
      const { length } = label
      const slab = this.#reserve(length)
      const position = this.#position
      for (let offset = 0; offset < length; offset++) slab[position + offset] = label[offset]!
      this.#position = position + length
      this.#value(values[index] as Value, children[index]!)
    }
    this.#byte(0x7d)
  }

  #array(elements: Row, shape: JsonShape): void {
    this.#byte(0x5b)
    for (let index = 0; index < elements.length; index++) {
      if (index > 0) this.#byte(0x2c)
      this.#value(elements[index] as Value, shape)
    }
    this.#byte(0x5d)
  }

  #map(map: MapValue, shape: JsonShape): void {
    this.#byte(0x7b)
    let isFirst = true
    for (const [key, value] of map) {
      if (!isFirst) this.#byte(0x2c)
      isFirst = false
      this.#string(String(key))
      this.#byte(0x3a)
      this.#value(value, shape)
    }
    this.#byte(0x7d)
  }

  #decimal(decimal: Decimal): void {
    const unit = POWERS_OF_TEN[decimal.scale]
    const unscaled = Number(decimal.unscaled)
    if (unit === undefined || !Number.isSafeInteger(unscaled)) {
      this.#ascii(decimal.toString())
      return
    }
    if (unscaled < 0) this.#byte(0x2d)
    const size = Math.abs(unscaled)
    const fraction = size % unit
    this.#integer((size - fraction) / unit)
    if (unit === 1) return
    this.#byte(0x2e)
    this.#digits(fraction, decimal.scale)
  }

  #integer(integer: number): void {
    if (integer < 0) this.#byte(0x2d)
    const size = Math.abs(integer)
    if (size < 1e9) this.#digits(size | 0, countDigits(size))
    else {
      // Two halves that fit 32 bits avoid a floating-point division for each digit.
      const high = Math.floor(size / 1e9)
      this.#digits(high | 0, countDigits(high))
      this.#digits((size - high * 1e9) | 0, 9)
    }
  }

  #digits(integer: number, count: number): void {
    const slab = this.#reserve(count)
    const start = this.#position
    let rest = integer
    for (let position = start + count - 1; position >= start; position--) {
      const quotient = (rest / 10) | 0
      slab[position] = 0x30 + rest - quotient * 10
      rest = quotient
    }
    this.#position = start + count
  }

  #string(text: string): void {
    const { length } = text
    if (length <= LOOP_LENGTH_MAX) {
      const slab = this.#reserve(length + 2)
      const start = this.#position + 1
      let index = 0
      for (; index < length; index++) {
        const code = text.charCodeAt(index)
        if (code < 0x20 || code >= 0x80 || code === 0x22 || code === 0x5c) break
        slab[start + index] = code
      }
      if (index === length) {
        slab[start - 1] = 0x22
        slab[start + length] = 0x22
        this.#position = start + length + 1
        return
      }
    }
    const quoted = quoteJsonUtf8(text)
    const slab = this.#reserve(quoted.length < 1000 ? quoted.length * 3 : Buffer.byteLength(quoted))
    this.#position += slab.write(quoted, this.#position)
  }

  #ascii(text: string): void {
    const { length } = text
    const slab = this.#reserve(length)
    const start = this.#position
    for (let index = 0; index < length; index++) slab[start + index] = text.charCodeAt(index)
    this.#position = start + length
  }

  #byte(byte: number): void {
    const slab = this.#reserve(1)
    slab[this.#position++] = byte
  }

  /** Returns a slab with room for more bytes. It can move the current result, and with it the position. */
  #reserve(sizeBytes: number): Buffer {
    if (this.#position + sizeBytes > this.#slab.length) this.#grow(sizeBytes)
    return this.#slab
  }

  #grow(sizeBytes: number): void {
    const written = this.#position - this.#start
    const slab = Buffer.allocUnsafeSlow(Math.max(SLAB_BYTES, 2 * written + sizeBytes))
    this.#slab.copy(slab, 0, this.#start, this.#position)
    this.#slab = slab
    this.#memory = slab.buffer
    this.#start = 0
    this.#position = written
  }
}

function countDigits(integer: number): number {
  let count = 1
  for (let limit = 10; limit <= integer; limit *= 10) count++
  return count
}
