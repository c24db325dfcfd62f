/** Converts Connect field values to SQL column values. */

import { type ConnectSchema, type ConnectValue, DataError, Decimal, FarDate } from '@ottla/connect'
import { bigintFromBytes } from '@ottla/java-compat/decimal'
import { TimeZone } from '@ottla/java-compat/time-zone'
import { formatArray } from '../../postgres/postgres-text.ts'
import type { ColumnType, Dialect, SqlValue } from '../../sql/database.ts'
import { kindOfField } from '../../sql/field-kind.ts'
import {
  DAY_MS,
  formatDate,
  formatTime,
  type Instant,
  instantOfUnits,
  parseTimestamp,
  shown,
} from '../../sql/sql-time.ts'

/** Converts a non-null value. Throws a DataError if the column would not store the value unchanged. */
export type ColumnWriter = (value: ConnectValue) => SqlValue

export interface WriterTarget {
  readonly dialect: Dialect
  readonly zone: TimeZone
  readonly column: ColumnType
}

type TimeKind = 'date' | 'time' | 'timestamp'

/** Debezium's numeric time types, each with its column kind and its number of units per millisecond. */
const countedTimes: ReadonlyMap<string | undefined, readonly [TimeKind, bigint]> = new Map([
  ['io.debezium.time.Time', ['time', 1n]],
  ['io.debezium.time.MicroTime', ['time', 1000n]],
  ['io.debezium.time.NanoTime', ['time', 1_000_000n]],
  ['io.debezium.time.Timestamp', ['timestamp', 1n]],
  ['io.debezium.time.MicroTimestamp', ['timestamp', 1000n]],
  ['io.debezium.time.NanoTimestamp', ['timestamp', 1_000_000n]],
] as const)

/**
 * The largest scale that any supported database stores. Without a limit, a large exponent could expand to gigabytes of
 * digits.
 */
const SCALE_MAX = 131_072
/** SQLite stores a decimal that is not a 64-bit integer as a double. */
const SQLITE_DIGITS_MAX = 15
const DATE_MS_MAX = 8.64e15 - 2 * DAY_MS
const DAYS_MAX = DATE_MS_MAX / DAY_MS

export function columnWriter(schema: ConnectSchema, target: WriterTarget): ColumnWriter {
  const kind = kindOfField(schema)
  const { dialect, column } = target
  switch (kind) {
    case 'boolean':
      return column.kind === 'string' ? String : Number
    case 'int8':
    case 'int16':
    case 'int32':
    case 'int64':
      return countedTimeWriter(schema, target) ?? integerOf
    case 'float32':
    case 'float64':
      return dialect.name === 'PostgreSQL' ? Number : finite
    case 'decimal':
      return (value) => decimalValue(decimalOf(value), target)
    case 'string':
      return schema.name === 'io.debezium.time.ZonedTimestamp' && column.kind === 'timestamp'
        ? textTimestampWriter(target)
        : String
    case 'bytes':
      return bytesOf
    case 'date':
    case 'time':
    case 'timestamp':
      return dateWriter(kind, target)
    case 'array':
      return arrayWriter(schema, target)
    case undefined:
      throw unsupported(schema, dialect)
  }
}

export function unsupported({ type, name }: ConnectSchema, dialect: Dialect): DataError {
  const isRow = type === 'struct' && name?.endsWith('.Value')
  const advice = isRow
    ? "Unwrap Debezium's events with ExtractNewRecordState"
    : 'Use the Flatten transform or fields.whitelist'
  return new DataError(`${dialect.name} has no column type for this ${type}. ${advice}`)
}

/**
 * Creates a writer for a field in `timestamp.fields.list`, whose value is a string or a count of units since the Unix
 * epoch.
 */
export function listedTimestampWriter(schema: ConnectSchema, perMs: bigint, target: WriterTarget): ColumnWriter {
  if (schema.type === 'string') return textTimestampWriter(target)
  const write = timeWriter('timestamp', target)
  return (value) => write(instantOfUnits(integerOf(value), perMs))
}

function textTimestampWriter(target: WriterTarget): ColumnWriter {
  const write = timeWriter('timestamp', target)
  return (value) => {
    const text = String(value)
    if (/^-?infinity$/.test(text)) return write({ ms: text === 'infinity' ? Infinity : -Infinity, nanos: 0 })
    return write(parseTimestamp(text, target.zone))
  }
}

/**
 * Writes Debezium's numeric time types to a matching date or time column. Returns undefined for other columns, which
 * receive the plain number.
 */
function countedTimeWriter({ name }: ConnectSchema, target: WriterTarget): ColumnWriter | undefined {
  if (name === 'io.debezium.time.Date' && target.column.kind === 'date') {
    const write = timeWriter('date', target)
    return (days) =>
      write({ ms: Math.abs(Number(days)) > DAYS_MAX ? Number(days) * Infinity : Number(days) * DAY_MS, nanos: 0 })
  }
  const [kind, perMs] = countedTimes.get(name) ?? []
  if (kind !== target.column.kind) return undefined
  // These types encode a wall-clock time as if it were UTC.
  const write = timeWriter(kind, { ...target, zone: TimeZone.utc })
  return (value) => {
    const isInfinite = Math.abs(Number(value)) >= 9.223372036e18
    return write(isInfinite ? { ms: Number(value) * Infinity, nanos: 0 } : instantOfUnits(integerOf(value), perMs!))
  }
}

function dateWriter(kind: TimeKind, target: WriterTarget): ColumnWriter {
  const write = timeWriter(kind, target)
  return (value) => {
    if (!(value instanceof Date)) throw new DataError(`${shown(value)} is not a valid ${kind}`)
    return write({ ms: value instanceof FarDate ? Number(value.milliseconds) : value.getTime(), nanos: 0 })
  }
}

function timeWriter(kind: TimeKind, { dialect, zone, column }: WriterTarget): (instant: Instant) => SqlValue {
  const isNumber = dialect.name === 'SQLite' && column.kind !== 'string'
  const ownZone = column.isUtc ? TimeZone.utc : zone
  return (instant) => {
    const { ms } = instant
    if (!(Math.abs(ms) <= DATE_MS_MAX)) {
      // Source connectors use these extreme values to represent PostgreSQL's infinities.
      if (dialect.name === 'PostgreSQL' && Math.abs(ms) > 1e17) return ms > 0 ? 'infinity' : '-infinity'
      throw new DataError(`the ${kind} is outside the range of ${dialect.name}`)
    }
    if (isNumber) return ms
    if (kind === 'timestamp') return dialect.timestamp(instant, ownZone)
    return kind === 'date' ? formatDate(ms) : formatTime(instant)
  }
}

function arrayWriter(schema: ConnectSchema, target: WriterTarget): ColumnWriter {
  const { dialect, column } = target
  if (dialect.typeFor(schema, false) === undefined) throw unsupported(schema, dialect)
  const write = columnWriter(schema.valueSchema!, { ...target, column: column.item ?? column })
  return (items) =>
    formatArray((items as ConnectValue[]).map((item) => (item === null || item === undefined ? null : write(item))))
}

function decimalOf(value: ConnectValue): Decimal {
  if (value instanceof Decimal) return value
  const { scale, value: bytes } = value as { scale?: number; value?: Uint8Array }
  if (typeof scale !== 'number' || !(bytes instanceof Uint8Array) || bytes.length === 0) {
    throw new DataError(`${shown(value)} is not a valid decimal`)
  }
  return new Decimal(bigintFromBytes(bytes), scale)
}

function decimalValue(decimal: Decimal, { dialect, column }: WriterTarget): SqlValue {
  if (Math.abs(decimal.scale) > SCALE_MAX) throw new DataError(`a decimal of scale ${decimal.scale} is out of range`)
  const isInteger = column.kind.startsWith('int')
  const scale = isInteger ? 0 : column.scale
  const fitted = scale === undefined ? decimal : decimal.withScale(scale)
  if (fitted === undefined)
    throw new DataError(`${shown(trimmed(decimal))} would be rounded: the column has the scale ${scale}`)
  // The JDBC source uses scale 127 for a numeric without a declared scale. The padding zeros are not part of the value.
  const text = scale === undefined && decimal.scale === 127 ? trimmed(decimal) : fitted.toPlainString()
  if (dialect.name !== 'SQLite' || column.kind === 'string') return text
  const whole = fitted.withScale(0)?.unscaled
  if (whole !== undefined && whole === BigInt.asIntN(64, whole)) return whole
  if (trimmed(fitted).replace(/\D/g, '').replace(/^0+/, '').length <= SQLITE_DIGITS_MAX) return text
  throw new DataError(
    `${shown(text)} would be rounded: SQLite keeps ${SQLITE_DIGITS_MAX} digits, except in a TEXT column`,
  )
}

function trimmed(decimal: Decimal): string {
  const text = decimal.toPlainString()
  if (decimal.scale <= 0) return text
  let end = text.length
  while (text[end - 1] === '0') end -= 1
  return text.slice(0, text[end - 1] === '.' ? end - 1 : end)
}

function integerOf(value: ConnectValue): number | bigint {
  if (typeof value === 'bigint' && value === BigInt.asIntN(64, value)) return value
  if (Number.isSafeInteger(Number(value))) return Number(value)
  throw new DataError(`${shown(value)} is not a valid integer of 64 bits`)
}

function finite(value: ConnectValue): number {
  if (Number.isFinite(Number(value))) return Number(value)
  throw new DataError(`the database cannot store ${Number(value)}`)
}

function bytesOf(value: ConnectValue): Buffer {
  if (ArrayBuffer.isView(value)) return Buffer.from(value.buffer, value.byteOffset, value.byteLength)
  throw new DataError(`${shown(value)} is not a valid value of type bytes`)
}
