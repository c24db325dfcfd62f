/** Converts MySQL's binary JSON format to the compact text that Debezium writes. */

import { DataError, Decimal } from '@ottla/connect'
import { formatDouble } from '@ottla/java-compat/numbers'
import { ByteCursor } from '../server/byte-cursor.ts'
import { pad } from '../values/cell.ts'
import { readPackedDecimal } from './packed-decimal.ts'
import { StorageType } from './storage-types.ts'

const JsonType = {
  smallObject: 0,
  largeObject: 1,
  smallArray: 2,
  largeArray: 3,
  literal: 4,
  int16: 5,
  uint16: 6,
  int32: 7,
  uint32: 8,
  int64: 9,
  uint64: 10,
  double: 11,
  string: 12,
  opaque: 15,
} as const

const LITERALS = ['null', 'true', 'false']
/** The server does not store documents that are nested deeper. */
const DEPTH_MAX = 100

export function formatBinaryJson(bytes: Buffer): string {
  // The server stores no bytes if a NOT NULL column gets no value, and reads that as JSON's null.
  return bytes.length === 0 ? 'null' : formatValue(bytes[0]!, new ByteCursor(bytes, 1), 0)
}

function formatValue(type: number, cursor: ByteCursor, depth: number): string {
  if (type <= JsonType.largeArray && depth <= DEPTH_MAX) return formatContainer(type, cursor, depth)
  switch (type) {
    case JsonType.literal:
      return LITERALS[cursor.byte()]!
    case JsonType.int16:
    case JsonType.int32:
      return String(cursor.int(type === JsonType.int16 ? 2 : 4))
    case JsonType.uint16:
    case JsonType.uint32:
      return String(cursor.uint(type === JsonType.uint16 ? 2 : 4))
    case JsonType.int64:
    case JsonType.uint64:
      return String(cursor.int64(type === JsonType.uint64))
    case JsonType.double:
      return formatWithoutExponent(cursor.bytes.readDoubleLE(cursor.skip(8)))
    case JsonType.string:
      return JSON.stringify(cursor.string(readLength(cursor)))
    case JsonType.opaque:
      return formatOpaque(cursor.byte(), new ByteCursor(cursor.view(readLength(cursor))))
    default:
      throw new DataError(`a JSON value has the invalid type ${type} at depth ${depth}`)
  }
}

/** Formats an object or array. It has a table of keys and a table of values, whose entries point to the content. */
function formatContainer(type: number, cursor: ByteCursor, depth: number): string {
  const base = cursor.position
  const width = type & 1 ? 4 : 2
  const isObject = type <= JsonType.largeObject
  const count = cursor.uint(width)
  cursor.skip(width)
  const pointed = () => new ByteCursor(cursor.bytes, base + cursor.uint(width))
  const keys: string[] = []
  while (isObject && keys.length < count) keys.push(`${JSON.stringify(pointed().string(cursor.uint(2)))}:`)
  const lastInlined = width === 4 ? JsonType.uint32 : JsonType.uint16
  const items: string[] = []
  while (items.length < count) {
    const itemType = cursor.byte()
    const isInlined = itemType >= JsonType.literal && itemType <= lastInlined
    const content = isInlined ? new ByteCursor(cursor.bytes, cursor.skip(width)) : pointed()
    items.push((keys[items.length] ?? '') + formatValue(itemType, content, depth + 1))
  }
  return isObject ? `{${items.join(',')}}` : `[${items.join(',')}]`
}

function readLength(cursor: ByteCursor): number {
  let length = 0
  for (let factor = 1; ; factor *= 128) {
    const byte = cursor.byte()
    length += (byte & 0x7f) * factor
    if (byte < 0x80) return length
  }
}

/** Formats a double as Java does. If Java would use an exponent, Debezium writes the exact binary value instead. */
function formatWithoutExponent(value: number): string {
  const text = formatDouble(value)
  if (!text.includes('E') || !Number.isFinite(value)) return text
  let scale = 0
  let doubled = value
  for (; !Number.isInteger(doubled); scale += 1) doubled *= 2
  return new Decimal(BigInt(doubled) * 5n ** BigInt(scale), scale).toPlainString()
}

/** Formats a value of an SQL type that JSON does not have. */
function formatOpaque(type: number, cursor: ByteCursor): string {
  if (type === StorageType.decimal) return readPackedDecimal(cursor, cursor.byte(), cursor.byte())
  const hasDate = type === StorageType.date || type === StorageType.oldDatetime || type === StorageType.oldTimestamp
  if (!hasDate && type !== StorageType.oldTime) return `"${cursor.rest().toString('base64')}"`
  const packed = cursor.bytes.readBigInt64LE(0)
  const magnitude = packed < 0n ? -packed : packed
  const fraction = `.${pad(Number(magnitude & 0xffffffn), 6)}`.replace(/\.?0*$/, '')
  const bits = (shift: bigint, count: number) => Number(BigInt.asUintN(count, magnitude >> shift))
  const clock = `${pad(bits(36n, hasDate ? 5 : 10), 2)}:${pad(bits(30n, 6), 2)}:${pad(bits(24n, 6), 2)}${fraction}`
  if (!hasDate) return `"${packed < 0n ? '-' : ''}${clock}"`
  const months = bits(46n, 17)
  const date = `${pad(Math.floor(months / 13), 4)}-${pad(months % 13, 2)}-${pad(bits(41n, 5), 2)}`
  return type === StorageType.date ? `"${date}"` : `"${date} ${clock}"`
}
