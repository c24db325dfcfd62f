import type { Serde } from '@ottla/client'
import { bigintFromBytes, bigintToBytes } from '@ottla/java-compat/decimal'
import type { RetainingSerde } from '@ottla/streams'
import { Decimal } from '../types/decimal.ts'
import { asBuffer } from '../types/text.ts'
import type { Row, Value } from '../types/value.ts'

// The encoding of rows in stores, changelogs and repartition topics. docs/formats/sql.md describes it. Equal values have
// equal bytes, so it also serves for keys.

const NULL = 0
const FALSE = 1
const TRUE = 2
const NATURAL = 3
const NEGATIVE = 4
const DOUBLE = 5
const BIGINT = 6
const STRING = 7
const BYTES = 8
const DECIMAL = 9
const ARRAY = 10
const MAP = 11
/** A string that UTF-8 cannot hold, because it has half of a surrogate pair. */
const UTF16 = 12

const SCRATCH_BYTES = 64 * 1024
/** Up to this length, a loop copies an ASCII string faster than a call into the runtime. */
const SHORT_STRING = 40
const LONE_SURROGATE = /\p{Surrogate}/u

let buffer = Buffer.allocUnsafeSlow(SCRATCH_BYTES)
let end = 0

export function encodeRow(row: Row): Uint8Array {
  end = 0
  for (let index = 0; index < row.length; index++) writeValue(row[index]!)
  const bytes = Buffer.allocUnsafe(end)
  if (end < 64) for (let index = 0; index < end; index++) bytes[index] = buffer[index]!
  else buffer.copy(bytes, 0, 0, end)
  if (buffer.length > SCRATCH_BYTES) buffer = Buffer.allocUnsafeSlow(SCRATCH_BYTES)
  return bytes
}

/** Returns a string that is equal for two rows exactly if their values are. It serves as the key of a `Map`. */
export function toRowKey(row: Row): string {
  end = 0
  for (let index = 0; index < row.length; index++) writeValue(row[index]!)
  return buffer.toString('latin1', 0, end)
}

function reserve(size: number): void {
  if (end + size <= buffer.length) return
  const larger = Buffer.allocUnsafeSlow(2 * (end + size))
  buffer.copy(larger, 0, 0, end)
  buffer = larger
}

function writeHead(tag: number, number: number): void {
  buffer[end++] = tag
  for (; number > 0x7fffffff; number = Math.floor(number / 128)) buffer[end++] = (number % 128) | 128
  for (; number > 127; number >>>= 7) buffer[end++] = number | 128
  buffer[end++] = number
}

function writeValue(value: Value): void {
  reserve(SHORT_STRING + 10)
  if (typeof value === 'number') writeNumber(value)
  else if (typeof value === 'string') writeString(value)
  else if (value === null) buffer[end++] = NULL
  else if (typeof value === 'boolean') buffer[end++] = value ? TRUE : FALSE
  else if (typeof value === 'bigint') {
    buffer[end++] = BIGINT
    end = buffer.writeBigInt64BE(value, end)
  } else writeObject(value)
}

function writeNumber(value: number): void {
  if (Number.isSafeInteger(value) && (value !== 0 || 1 / value > 0))
    writeHead(value < 0 ? NEGATIVE : NATURAL, Math.abs(value))
  else {
    buffer[end++] = DOUBLE
    // NaN has many bit patterns, but a key needs exactly one.
    end = Number.isNaN(value) ? buffer.writeBigUInt64BE(0x7ff8n << 48n, end) : buffer.writeDoubleBE(value, end)
  }
}

function writeString(value: string): void {
  const { length } = value
  if (length <= SHORT_STRING) {
    let bits = 0
    for (let index = 0; index < length; index++) {
      const code = value.charCodeAt(index)
      bits |= code
      buffer[end + 2 + index] = code
    }
    if (bits < 128) {
      writeHead(STRING, length)
      end += length
      return
    }
  }
  const utf8Size = Buffer.byteLength(value)
  const isUtf16 = utf8Size > length && LONE_SURROGATE.test(value)
  const size = isUtf16 ? 2 * length : utf8Size
  writeHead(isUtf16 ? UTF16 : STRING, size)
  reserve(size)
  end += buffer.write(value, end, isUtf16 ? 'utf16le' : 'utf8')
}

function writeBytes(tag: number, bytes: Uint8Array): void {
  writeHead(tag, bytes.length)
  reserve(bytes.length)
  buffer.set(bytes, end)
  end += bytes.length
}

function writeObject(value: Exclude<Value, null | boolean | number | bigint | string>): void {
  if (Array.isArray(value)) {
    writeHead(ARRAY, value.length)
    for (let index = 0; index < value.length; index++) writeValue(value[index])
  } else if (value instanceof Decimal) {
    writeBytes(DECIMAL, bigintToBytes(value.unscaled))
    writeValue(value.scale)
  } else if (value instanceof Uint8Array) writeBytes(BYTES, value)
  else {
    const map = value as ReadonlyMap<Value, Value>
    writeHead(MAP, map.size)
    for (const [key, entry] of map) {
      writeValue(key)
      writeValue(entry)
    }
  }
}

let input: Uint8Array = buffer
let offset = 0

export function decodeRow(bytes: Uint8Array): Value[] {
  input = bytes
  offset = 0
  const row: Value[] = []
  while (offset < input.length) row.push(readValue())
  // The bytes may be a view of a whole fetch response, which must not be kept alive.
  input = buffer
  return row
}

/** Converts the input to a Buffer on first use, because a row of small numbers does not need one. */
function inputBuffer(): Buffer {
  input = asBuffer(input)
  return input as Buffer
}

function readNatural(): number {
  for (let number = 0, factor = 1; offset < input.length; factor *= 128) {
    const byte = input[offset++]!
    number += (byte & 127) * factor
    if (byte < 128) return number
  }
  throw truncated()
}

/** Reads a count of bytes or of elements. Each element takes at least one byte, so neither can exceed the rest. */
function readSize(): number {
  const size = readNatural()
  if (size > input.length - offset) throw truncated()
  return size
}

/** Moves past `size` bytes and returns their start. */
function skip(size: number): number {
  offset += size
  return offset - size
}

function truncated(): Error {
  return new Error('the stored row ends in the middle of a value')
}

function readValue(): Value {
  const tag = input[offset++]
  switch (tag) {
    case NULL:
      return null
    case FALSE:
    case TRUE:
      return tag === TRUE
    case NATURAL:
      return readNatural()
    case NEGATIVE:
      return -readNatural()
    case DOUBLE:
      return inputBuffer().readDoubleBE(skip(8))
    case BIGINT:
      return inputBuffer().readBigInt64BE(skip(8))
    case STRING:
    case UTF16:
      return inputBuffer().toString(tag === STRING ? undefined : 'utf16le', skip(readSize()), offset)
    case BYTES:
      return Buffer.from(input.subarray(skip(readSize()), offset))
    case DECIMAL:
      return new Decimal(bigintFromBytes(input.subarray(skip(readSize()), offset)), readValue() as number)
    case ARRAY: {
      const elements: Value[] = []
      for (let count = readSize(); count > 0; count--) elements.push(readValue())
      return elements
    }
    case MAP: {
      const map = new Map<Value, Value>()
      for (let count = readSize(); count > 0; count--) map.set(readValue(), readValue())
      return map
    }
    default:
      throw tag === undefined ? truncated() : new Error(`the stored row has a value with the unknown tag ${tag}`)
  }
}

export const rowSerde: Serde<Row> = { isImmediate: true, serialize: encodeRow, deserialize: decodeRow }

/**
 * The serde for the states of aggregates, which are never changed in place. Streams may keep those that have only numbers,
 * such as counts and sums. A string could be a slice that keeps its whole record in memory.
 */
export const stateSerde: RetainingSerde<Row> = { ...rowSerde, canRetain: (state) => state.every(isNumeric) }

function isNumeric(value: Value): boolean {
  if (typeof value !== 'object') return typeof value !== 'string'
  return value === null || value instanceof Decimal
}

/** Creates a serde that pads the rows that it reads with nulls, because columns may have been added since they were stored. */
export function paddedRowSerde(width: number): Serde<Row> {
  return {
    ...rowSerde,
    deserialize: (bytes) => {
      const row = decodeRow(bytes)
      while (row.length < width) row.push(null)
      return row
    },
  }
}
