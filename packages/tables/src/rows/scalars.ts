import { type ConnectSchema, type ConnectValue, Decimal, int64, millisecondsOf, TypedNumber } from '@ottla/connect'
import {
  bytesOf,
  decimalType,
  detailsOf,
  fitsFloat,
  isPlainObject,
  planConversion,
  scalarTypeOf,
  scalarTypes,
  type TimeUnit,
  timestampType,
} from '@ottla/connect/formats'
import { DAY_MS } from '@ottla/java-compat/dates'
import { bigintFromBytes } from '@ottla/java-compat/decimal'
import { type Primitive, parsePrimitive, type Scalar } from '../format/cells.ts'
import { VARIABLE_DECIMAL } from './shape.ts'

/** Returns undefined if the column cannot hold the value. */
type ToScalar = (value: ConnectValue) => Scalar | undefined
type Integer = number | bigint
type ToMicros = (value: ConnectValue) => Integer | undefined

const toInt32 = planConversion(scalarTypes.int64, scalarTypes.int32)
const toInt64 = planConversion(scalarTypes.number, scalarTypes.int64)
/** Wraps a negative int64 around to the uint64 that it stands for. */
const toUint64 = planConversion(scalarTypes.int64, scalarTypes.uint64)

/** Rescaling takes time in proportion to the scale, which a record can choose. */
const SCALE_MAX = 1000
/** Debezium's numbers for PostgreSQL's infinite timestamps, which are the same in every unit. */
const INFINITIES = new Map<ConnectValue, bigint>([
  ['infinity', 9223372036825200000n],
  [9223372036825200000n, 9223372036825200000n],
  ['-infinity', -9223372036832400000n],
  [-9223372036832400000n, -9223372036832400000n],
])

/** Whether a value is a code such as "007" or "+4930123", which a numeric column would change. */
export function isNumericCode(value: ConnectValue): boolean {
  return typeof value === 'string' && /^(\+|-?0)\d+$/.test(value)
}

/** Returns the original digits of a schemaless number that a double has rounded. */
function digitsOf(value: ConnectValue): string | undefined {
  return value instanceof TypedNumber ? detailsOf(value)?.digits : undefined
}

/** `onCut` is called for a time that loses its nanoseconds. */
export function compileScalar(type: string, schema: ConnectSchema | null, onCut?: () => void): ToScalar {
  const from = schema === null ? undefined : scalarTypeOf(schema)
  // As in Apache's sink, a number without a logical type is milliseconds.
  const toMicros = compileMicros(
    from?.kind === 'time' || from?.kind === 'timestamp' ? from.unit : 'milliseconds',
    onCut,
  )
  if (type === 'string' && from?.kind === 'time') return (value) => formatTime(toMicros(value))
  const convert = compilePlain(parsePrimitive(type), toMicros)
  if (schema?.name === VARIABLE_DECIMAL)
    return (struct) => {
      const { value, scale } = struct as { value: unknown; scale: number }
      return value instanceof Uint8Array ? convert(new Decimal(bigintFromBytes(value), scale | 0)) : undefined
    }
  if (from === scalarTypes.uint64) return (value) => convert(toUint64.convert(value as Integer))
  return convert
}

function compilePlain(type: Primitive, toMicros: ToMicros): ToScalar {
  switch (type.name) {
    case 'string':
      return toText
    case 'boolean':
      return (value) =>
        typeof value === 'boolean' ? value : value === 'true' || value === 'false' ? value === 'true' : undefined
    case 'int':
      return toInt
    case 'long':
      return toLong
    case 'double':
      return toDouble
    case 'float':
      return (value) => {
        const double = toDouble(value)
        return double !== undefined && fitsFloat(double, 32) ? Math.fround(double) : undefined
      }
    case 'decimal':
      return compileDecimal(type)
    case 'date':
      return (value) => {
        if (value instanceof Date) return toInt(Math.floor(Number(millisecondsOf(value)) / DAY_MS))
        return toInt(typeof value === 'string' ? Number(parseTimestamp(`${value}T00:00`)) / (DAY_MS * 1000) : value)
      }
    case 'time':
      return (value) => {
        const micros = toMicros(typeof value === 'string' ? `1970-01-01T${value}` : value)
        // PostgreSQL has the time 24:00, on which Java's reader would fail.
        return typeof micros === 'number' && micros >= 0 && micros <= DAY_MS * 1000
          ? Math.min(micros, DAY_MS * 1000 - 1)
          : undefined
      }
    case 'timestamp':
    case 'timestamptz':
      return toMicros
    default:
      return (value) => toBytes(value, type)
  }
}

function toLong(value: ConnectValue): Integer | undefined {
  if (typeof value === 'number') return Number.isSafeInteger(value) ? value + 0 : undefined
  if (typeof value === 'bigint') return toInt64.exact(value)
  if (value instanceof TypedNumber) return toLong(digitsOf(value) ?? Number(value))
  return typeof value === 'string' && /^-?\d{1,19}$/.test(value) ? toLong(BigInt(value)) : undefined
}

function toInt(value: ConnectValue): number | undefined {
  const long = toLong(value)
  return long === undefined ? undefined : (toInt32.exact(long) as number | undefined)
}

function toDouble(value: ConnectValue): number | undefined {
  if (typeof value === 'number') return value
  if (value instanceof TypedNumber || value === 'NaN' || value === 'Infinity' || value === '-Infinity')
    return Number(value)
  const exact = typeof value === 'bigint' ? value : toDecimal(value)
  return exact !== undefined && fitsFloat(exact, 64) ? Number(String(exact)) : undefined
}

/** Formats a time so that strings sort like times. MySQL's times can be negative, or longer than a day. */
function formatTime(micros: Integer | undefined): string | undefined {
  if (typeof micros !== 'number') return undefined
  const part = (unit: number, count: number, digits = 2) =>
    String(Math.floor(Math.abs(micros) / unit) % count).padStart(digits, '0')
  return `${micros < 0 ? '-' : ''}${part(3600e6, Infinity)}:${part(60e6, 60)}:${part(1e6, 60)}.${part(1, 1e6, 6)}`
}

function toDecimal(value: ConnectValue): Decimal | undefined {
  if (value instanceof Decimal) return value
  if (typeof value === 'object' && !(value instanceof TypedNumber)) return undefined
  const text = toText(value)
  return text.length > SCALE_MAX ? undefined : Decimal.parse(text)
}

function compileDecimal({ precision, scale }: Primitive): ToScalar {
  const { exact } = planConversion(scalarTypes.number, decimalType(scale, precision))
  const convert: ToScalar = (value) => {
    const decimal = toDecimal(value)
    const fitted = decimal && exact(decimal)
    return fitted && int64(fitted.unscaled)
  }
  // Some producers print every double with 17 digits, so 19.989999999999998 means 19.99.
  const isPrintedDouble = (value: ConnectValue) =>
    value instanceof TypedNumber && digitsOf(value) === value.toPrecision(17)
  return (value) => convert(value) ?? (isPrintedDouble(value) ? convert(Number(value)) : undefined)
}

function compileMicros(unit: TimeUnit, onCut: (() => void) | undefined): ToMicros {
  const { exact, convert } = planConversion(timestampType(unit), timestampType('microseconds'))
  return (value) => {
    if (value instanceof Date) return addMicros(millisecondsOf(value), detailsOf(value)?.micros ?? 0)
    if (typeof value !== 'number' && INFINITIES.has(value)) return INFINITIES.get(value)
    if (typeof value === 'string') return parseTimestamp(value, onCut)
    const count = toLong(value)
    if (count === undefined) return undefined
    return unit === 'nanoseconds' ? convert(count, onCut) : exact(count)
  }
}

function addMicros(ms: Integer, micros: number): Integer | undefined {
  const total = Number(ms) * 1000 + micros
  if (Number.isSafeInteger(total)) return total
  return Number.isNaN(total) ? undefined : toLong(BigInt(ms) * 1000n + BigInt(micros))
}

const TIMESTAMP =
  /^([+-]?\d{4,6})-(\d\d)-(\d\d)(?:[T ]([01]\d|2[0-3]):([0-5]\d)(?::([0-5]\d|60)(?:\.(\d+))?)?(?:Z|([+-])(\d\d):?(\d\d)?)?)?$/i

/** Parses ISO 8601 with microseconds. A timestamp without an offset is in UTC. */
function parseTimestamp(text: string, onCut?: () => void): Integer | undefined {
  const [, year, month, day, hour = 0, minute = 0, second = 0, fraction = '', sign, zoneHours = 0, zoneMinutes = 0] =
    TIMESTAMP.exec(text) ?? []
  const date = new Date(0)
  date.setUTCFullYear(Number(year), Number(month) - 1, Number(day))
  if (date.getUTCMonth() !== Number(month) - 1) return undefined
  if (fraction.length > 6 && Number(fraction.slice(6)) > 0) onCut?.()
  const offsetMinutes = (sign === '-' ? -1 : 1) * (Number(zoneHours) * 60 + Number(zoneMinutes))
  return addMicros(
    date.setUTCHours(Number(hour), Number(minute) - offsetMinutes, Number(second)),
    Number(fraction.slice(0, 6).padEnd(6, '0')),
  )
}

function toBytes(value: ConnectValue, { name, sizeBytes }: Primitive): Uint8Array | undefined {
  let bytes: Uint8Array | undefined
  if (value instanceof Uint8Array) bytes = value
  else if (value instanceof DataView) bytes = bytesOf(value)
  else if (typeof value !== 'string') return undefined
  else if (name !== 'uuid') bytes = Buffer.from(value)
  else if (value.length === 36) bytes = Buffer.from(value.replaceAll('-', ''), 'hex')
  return sizeBytes === 0 || bytes?.length === sizeBytes ? bytes : undefined
}

/** Formats any value. Objects become JSON with sorted names, so that equal keys result in equal strings. */
export function toText(value: ConnectValue): string {
  if (typeof value === 'string') return value
  if (value instanceof Decimal) return Math.abs(value.scale) <= SCALE_MAX ? value.toPlainString() : value.toString()
  if (value instanceof Date) return formatDate(value)
  if (ArrayBuffer.isView(value)) return bytesOf(value)!.toString('base64')
  if (Array.isArray(value)) return `[${value.map(toJson).join(',')}]`
  if (!(value instanceof Map || isPlainObject(value))) return digitsOf(value) ?? String(value ?? null)
  const entries: [ConnectValue, ConnectValue][] = value instanceof Map ? [...value] : Object.entries(value)
  return `{${entries
    .map(([name, item]) => `${JSON.stringify(toText(name))}:${toJson(item)}`)
    .sort()
    .join(',')}}`
}

function formatDate(date: Date): string {
  const micros = detailsOf(date)?.micros?.toString().padStart(3, '0') ?? ''
  return Number.isNaN(date.getTime()) ? String(millisecondsOf(date)) : date.toISOString().replace('Z', `${micros}Z`)
}

function toJson(value: ConnectValue): string {
  const isQuoted =
    typeof value === 'string' ||
    value instanceof Date ||
    ArrayBuffer.isView(value) ||
    (typeof value === 'number' && !Number.isFinite(value))
  return isQuoted ? JSON.stringify(toText(value)) : toText(value)
}
