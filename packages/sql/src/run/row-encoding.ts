import { Buffer } from 'node:buffer'
import type { Serde } from '@ottla/client'
import { bigintFromBytes, bigintToBytes } from '@ottla/java-compat/decimal'
import { bufferOf } from '@ottla/platform'
import type { RetainingSerde } from '@ottla/streams'
import { SlabWriter } from '../formats/slab-writer.ts'
import { SqlDecimal } from '../types/decimal.ts'
import { estimateSize } from '../types/heap-size.ts'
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

/** Up to this length, a loop copies an ASCII string faster than two calls into the runtime. The length fits one byte. */
const SHORT_STRING = 80
/** A tag and a number, or a tag and a short string, fit into this many bytes. */
const VALUE_BYTES = SHORT_STRING + 2
const LONE_SURROGATE = /\p{Surrogate}/u

const slab = new SlabWriter()

export function encodeRow(row: Row): Uint8Array {
  writeRow(row)
  return slab.finish()
}

/** Returns a string that is equal for two rows exactly if their values are. It serves as the key of a `Map`. */
export function toRowKey(row: Row): string {
  writeRow(row)
  return slab.toLatin1()
}

function writeRow(row: Row): void {
  slab.begin()
  for (let index = 0; index < row.length; index++) writeValue(row[index]!)
}

function writeHead(tag: number, number: number): void {
  const { bytes } = slab
  let { position } = slab
  let rest = number | 0
  bytes[position++] = tag
  if (number > 0x7fffffff) {
    // Splitting off 28 bits leaves two parts that fit integer arithmetic, which is much faster.
    for (let shift = 0; shift < 28; shift += 7) bytes[position++] = (rest >> shift) | 128
    rest = Math.floor(number / 2 ** 28) | 0
  }
  for (; rest > 127; rest >>= 7) bytes[position++] = rest | 128
  bytes[position++] = rest
  slab.position = position
}

function writeTag(tag: number): void {
  slab.bytes[slab.position++] = tag
}

function writeValue(value: Value): void {
  slab.reserve(VALUE_BYTES)
  if (typeof value === 'number') writeNumber(value)
  else if (typeof value === 'string') writeString(value)
  else if (value === null) writeTag(NULL)
  else if (typeof value === 'boolean') writeTag(value ? TRUE : FALSE)
  else if (typeof value === 'bigint') {
    writeTag(BIGINT)
    slab.position = slab.bytes.writeBigInt64BE(value, slab.position)
  } else writeObject(value)
}

function writeNumber(value: number): void {
  if (Number.isSafeInteger(value) && (value !== 0 || 1 / value > 0))
    writeHead(value < 0 ? NEGATIVE : NATURAL, Math.abs(value))
  else {
    writeTag(DOUBLE)
    // NaN has many bit patterns, but a key needs exactly one.
    if (Number.isNaN(value)) slab.view.setBigUint64(slab.position, 0x7ff8n << 48n)
    else slab.view.setFloat64(slab.position, value)
    slab.position += 8
  }
}

function writeString(value: string): void {
  const { length } = value
  if (length <= SHORT_STRING) {
    const { bytes, position } = slab
    let bits = 0
    for (let index = 0; index < length; index++) {
      const code = value.charCodeAt(index)
      bits |= code
      bytes[position + 2 + index] = code
    }
    if (bits < 128) {
      writeHead(STRING, length)
      slab.position += length
      return
    }
  }
  const utf8Size = Buffer.byteLength(value)
  const isUtf16 = utf8Size > length && LONE_SURROGATE.test(value)
  const size = isUtf16 ? 2 * length : utf8Size
  writeHead(isUtf16 ? UTF16 : STRING, size)
  slab.reserve(size)
  slab.position += slab.bytes.write(value, slab.position, isUtf16 ? 'utf16le' : 'utf8')
}

function writeBytes(tag: number, bytes: Uint8Array): void {
  writeHead(tag, bytes.length)
  slab.reserve(bytes.length)
  slab.bytes.set(bytes, slab.position)
  slab.position += bytes.length
}

function writeDecimal({ unscaled, scale }: SqlDecimal): void {
  const small = Number(unscaled)
  if (small === (small | 0)) {
    const sizeBytes = ((32 - Math.clz32(small < 0 ? ~small : small)) >> 3) + 1
    writeHead(DECIMAL, sizeBytes)
    slab.view.setInt32(slab.position, small << (32 - 8 * sizeBytes))
    slab.position += sizeBytes
  } else writeBytes(DECIMAL, bigintToBytes(unscaled))
  writeValue(scale)
}

function writeObject(value: Exclude<Value, null | boolean | number | bigint | string>): void {
  if (Array.isArray(value)) {
    writeHead(ARRAY, value.length)
    for (let index = 0; index < value.length; index++) writeValue(value[index])
  } else if (value instanceof SqlDecimal) writeDecimal(value)
  else if (value instanceof Uint8Array) writeBytes(BYTES, value)
  else {
    const map = value as ReadonlyMap<Value, Value>
    writeHead(MAP, map.size)
    for (const [key, entry] of map) {
      writeValue(key)
      writeValue(entry)
    }
  }
}

/** Rows up to this size are copied here to decode their strings, which is cheaper than creating a Buffer for each. */
const scratch = Buffer.allocUnsafeSlow(1024)
let input: Uint8Array = scratch
let offset = 0
/** The input with one character for each byte. Slicing ASCII strings from it saves a native call for each. */
let latin1: string | undefined

export function decodeRow(bytes: Uint8Array): Value[] {
  input = bytes
  offset = 0
  latin1 = undefined
  const row: Value[] = []
  while (offset < input.length) row.push(readValue())
  // The bytes may be a view of a whole fetch response, which must not be kept alive.
  input = scratch
  return row
}

/** Converts the input to a Buffer on first use, because a row of small numbers does not need one. */
function inputBuffer(): Buffer {
  input = bufferOf(input)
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

function readUtf8(): string {
  const bytes = input
  const start = skip(readSize())
  const end = offset
  if (bytes.length > scratch.length) return inputBuffer().toString(undefined, start, end)
  if (latin1 === undefined) {
    scratch.set(bytes)
    latin1 = scratch.toString('latin1', 0, bytes.length)
  }
  let bits = 0
  for (let index = start; index < end; index++) bits |= bytes[index]!
  return bits < 128 ? latin1.slice(start, end) : scratch.toString(undefined, start, end)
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
      return readUtf8()
    case UTF16:
      return inputBuffer().toString('utf16le', skip(readSize()), offset)
    case BYTES:
      return Buffer.from(input.subarray(skip(readSize()), offset))
    case DECIMAL:
      return new SqlDecimal(bigintFromBytes(input.subarray(skip(readSize()), offset)), readValue() as number)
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

export const rowSerde: RetainingSerde<Row> = {
  isImmediate: true,
  isImmutable: true,
  sizeOf: estimateSize,
  serialize: encodeRow,
  deserialize: decodeRow,
}

/**
 * The serde for aggregate states, which are immutable. Streams may cache a state unserialized if it has only numbers,
 * such as counts and sums. Strings are excluded, because a slice can keep its whole record in memory.
 */
export const stateSerde: RetainingSerde<Row> = { ...rowSerde, canRetain: (state) => state.every(isNumeric) }

function isNumeric(value: Value): boolean {
  if (typeof value !== 'object') return typeof value !== 'string'
  return value === null || value instanceof SqlDecimal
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
