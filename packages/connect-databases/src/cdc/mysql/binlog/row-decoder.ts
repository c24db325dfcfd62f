/** Decodes the rows in rows events. The binlog lacks signs, character sets and ENUM labels, so the DDL supplies them. */

import { inflateRawSync, inflateSync } from 'node:zlib'
import { type Column, labelsOf } from '../schema/table.ts'
import type { ByteCursor } from '../server/byte-cursor.ts'
import { type Cell, type CivilTime, pad, type Row, ZERO_TIMESTAMP } from '../values/cell.ts'
import { type TextDecoder, textDecoder } from '../values/character-sets.ts'
import { formatBinaryJson } from './binary-json.ts'
import { formatUuid } from './binlog-events.ts'
import { readPackedDecimal } from './packed-decimal.ts'
import { type Storage, StorageType } from './storage-types.ts'

export type CellDecoder = (cursor: ByteCursor) => Cell

/** Reads one row, which starts with a bitmap of its null columns. */
export function readRow(cursor: ByteCursor, decoders: readonly CellDecoder[]): Row {
  const { bytes } = cursor
  const nulls = cursor.skip((decoders.length + 7) >> 3)
  const row: Row = []
  for (let index = 0; index < decoders.length; index += 1) {
    row.push(bytes[nulls + (index >> 3)]! & (1 << (index & 7)) ? null : decoders[index]!(cursor))
  }
  return row
}

const INTEGER_BYTES: Readonly<Record<number, number>> = {
  [StorageType.tiny]: 1,
  [StorageType.short]: 2,
  [StorageType.int24]: 3,
  [StorageType.long]: 4,
}

/** Returns the decoder for a column, or undefined if a column with this definition cannot be stored in this way. */
export function cellDecoder(column: Column, storage: Storage): CellDecoder | undefined {
  const { type, size, scale = 0 } = storage
  const when = (expected: number, decoder: CellDecoder) => (type === expected ? decoder : undefined)
  switch (column.kind) {
    case 'boolean':
    case 'integer': {
      const isUnsigned = column.typeName.includes('UNSIGNED')
      const length = INTEGER_BYTES[type]
      if (length === undefined) return when(StorageType.longLong, (cursor) => cursor.int64(isUnsigned))
      return isUnsigned ? (cursor) => cursor.uint(length) : (cursor) => cursor.int(length)
    }
    case 'float':
      if (type === StorageType.float) return (cursor) => cursor.bytes.readFloatLE(cursor.skip(4))
      return when(StorageType.double, (cursor) => cursor.bytes.readDoubleLE(cursor.skip(8)))
    case 'decimal':
      return when(StorageType.decimal, (cursor) => readPackedDecimal(cursor, size, scale))
    case 'bit':
      return when(StorageType.bit, (cursor) => cursor.view(size))
    case 'year':
      return when(StorageType.year, readYear)
    case 'date':
      return when(StorageType.date, readDate)
    case 'time':
    case 'datetime':
    case 'timestamp':
      return timeDecoder(column, storage)
    case 'enum': {
      const labels = labelsOf(column)
      return when(StorageType.enum, (cursor) => labels[cursor.uint(size) - 1] ?? '')
    }
    case 'set': {
      const labels = labelsOf(column)
      return when(StorageType.set, (cursor) => {
        const start = cursor.skip(size)
        return labels.filter((_, bit) => cursor.bytes[start + (bit >> 3)]! & (1 << (bit & 7))).join(',')
      })
    }
    default:
      return stringDecoder(column, storage)
  }
}

function stringDecoder(column: Column, { type, size }: Storage): CellDecoder | undefined {
  const isShort = type === StorageType.varchar || type === StorageType.char || type === StorageType.compressedVarchar
  const isCompressed = type === StorageType.compressedBlob || type === StorageType.compressedVarchar
  const isLong = [StorageType.blob, StorageType.json, StorageType.geometry, StorageType.vector].some(
    (one) => one === type,
  )
  if (!isShort && !isLong && !isCompressed) return undefined
  const lengthBytes = isShort ? (size < 256 ? 1 : 2) : size
  const decode = contentDecoder(column, { type, size })
  if (!isCompressed) return (cursor) => decode(cursor.bytes, cursor.skip(cursor.uint(lengthBytes)), cursor.position)
  return (cursor) => {
    const content = decompress(cursor.view(cursor.uint(lengthBytes)))
    return decode(content, 0, content.length)
  }
}

function contentDecoder(column: Column, { type, size }: Storage): (...range: Parameters<TextDecoder>) => Cell {
  if (type === StorageType.json) return (bytes, start, end) => formatBinaryJson(bytes.subarray(start, end))
  if (column.kind === 'text' || column.kind === 'json') return textDecoder(column.charsetName ?? 'utf8mb4')
  if (type !== StorageType.char) return (bytes, start, end) => bytes.subarray(start, end)
  // The binlog leaves out the zeros that fill a value of fixed length.
  const format = column.kind === 'address' ? ADDRESS_FORMATS[column.typeName]! : (bytes: Buffer) => bytes
  return (bytes, start, end) => format(Buffer.concat([bytes.subarray(start, end)], size))
}

/** Decompresses a value of a COMPRESSED column of MariaDB. Its first byte is zero if it is stored as it is. */
function decompress(stored: Buffer): Buffer {
  const header = stored[0] ?? 0
  if (header === 0) return stored.subarray(1)
  return (header & 8 ? inflateRawSync : inflateSync)(stored.subarray(1 + (header & 7)), { maxOutputLength: 2 ** 30 })
}

const ADDRESS_FORMATS: Readonly<Record<string, (bytes: Buffer) => string>> = {
  UUID: formatUuid,
  INET4: (bytes) => bytes.join('.'),
  INET6: formatInet6,
}

/** Formats an address as MariaDB does, which shortens the first longest run of zeros even if it is a single group. */
function formatInet6(bytes: Buffer): string {
  const text = `:${Array.from({ length: 8 }, (_, index) => bytes.readUInt16BE(index * 2).toString(16)).join(':')}:`
  if (/^(:0){5}:ffff:/.test(text)) return `::ffff:${bytes.subarray(12).join('.')}`
  if (/^(:0){6}:[^0]/.test(text)) return `::${bytes.subarray(12).join('.')}`
  const [longest] = (text.match(/(:0)+:/g) ?? []).sort((one, other) => other.length - one.length)
  return (longest === undefined ? text : text.replace(longest, '::')).replace(/^:(?!:)|(?<!:):$/g, '')
}

function readYear(cursor: ByteCursor): number {
  const stored = cursor.byte()
  return stored === 0 ? 0 : 1900 + stored
}

function readDate(cursor: ByteCursor): CivilTime {
  const packed = cursor.uint(3)
  return { year: packed >> 9, month: (packed >> 5) & 15, day: packed & 31, micros: 0 }
}

function timeDecoder({ kind, length, isOptional }: Column, { type, size: digits }: Storage): CellDecoder | undefined {
  const toTimestamp = (seconds: number, micros: number) =>
    isOptional && seconds + micros === 0 ? ZERO_TIMESTAMP : formatTimestamp(seconds, micros, digits)
  const fractionBytes = (digits + 1) >> 1
  const microsPerUnit = 100 ** (3 - fractionBytes)
  if (kind === 'time' && type === StorageType.time) {
    return (cursor) => {
      // The whole field is one number with an offset, so the fraction of a negative time is negative too.
      const signed = cursor.uintBigEndian(3 + fractionBytes) - 0x800000 * 256 ** fractionBytes
      const units = Math.abs(signed) % 256 ** fractionBytes
      const micros = clockMicros(Math.floor(Math.abs(signed) / 256 ** fractionBytes)) + units * microsPerUnit
      return signed < 0 ? -micros : micros
    }
  }
  if (kind === 'datetime' && type === StorageType.datetime) {
    return (cursor) => {
      const packed = cursor.uintBigEndian(5) - 2 ** 39
      const date = Math.floor(packed / 2 ** 17)
      const micros = clockMicros(packed % 2 ** 17) + cursor.uintBigEndian(fractionBytes) * microsPerUnit
      return { year: Math.floor((date >> 5) / 13), month: (date >> 5) % 13, day: date & 31, micros }
    }
  }
  if (kind === 'timestamp' && type === StorageType.timestamp) {
    return (cursor) => toTimestamp(cursor.uintBigEndian(4), cursor.uintBigEndian(fractionBytes) * microsPerUnit)
  }
  // MariaDB 5.3 stored fractional digits in a format of its own under the old types.
  if (length) return undefined
  if (kind === 'timestamp' && type === StorageType.oldTimestamp) return (cursor) => toTimestamp(cursor.uint(4), 0)
  if (kind === 'time' && type === StorageType.oldTime) return (cursor) => decimalClockMicros(cursor.int(3))
  return kind === 'datetime' && type === StorageType.oldDatetime ? readOldDatetime : undefined
}

/** Converts hours, minutes and seconds that are packed with six bits each for the last two. */
function clockMicros(packed: number): number {
  return ((packed >> 12) * 3600 + ((packed >> 6) & 63) * 60 + (packed & 63)) * 1e6
}

/** Converts a time whose decimal digits are HHMMSS. */
function decimalClockMicros(digits: number): number {
  return (Math.trunc(digits / 1e4) * 3600 + (Math.trunc(digits / 100) % 100) * 60 + (digits % 100)) * 1e6
}

function readOldDatetime(cursor: ByteCursor): CivilTime {
  const digits = Number(cursor.int64(true))
  const part = (divisor: number) => Math.floor(digits / divisor)
  return { year: part(1e10), month: part(1e8) % 100, day: part(1e6) % 100, micros: decimalClockMicros(digits % 1e6) }
}

/** The date that was formatted last. Neighbouring rows usually share it, and formatting a Date is slow. */
const lastDate = { days: -1, text: '' }

function formatTimestamp(seconds: number, micros: number, digits: number): string {
  const days = Math.floor(seconds / 86_400)
  if (days !== lastDate.days) {
    lastDate.days = days
    lastDate.text = new Date(seconds * 1000).toISOString().slice(0, 11)
  }
  const clock = `${pad(Math.floor(seconds / 3600) % 24, 2)}:${pad(Math.floor(seconds / 60) % 60, 2)}:${pad(seconds % 60, 2)}`
  return `${lastDate.text}${clock}${digits === 0 ? '' : `.${pad(micros, 6).slice(0, digits)}`}Z`
}
