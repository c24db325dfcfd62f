/** Maps PostgreSQL types to schemas and values, modelled on Debezium's mapping. */
import { type ConnectSchema, type ConnectValue, Decimal, dateOf, int64, type SchemaType, schemas } from '@ottla/connect'
import { TimeZone } from '@ottla/java-compat/time-zone'
import { numericLimits, type PostgresType } from '../../postgres/postgres-catalog.ts'
import { parseBytes } from '../../postgres/postgres-text.ts'
import { arrayReader, type FieldReader, readDecimal, readInt64 } from '../../sql/row-struct.ts'
import {
  DAY_MS,
  formatIso,
  INFINITE_DAYS,
  INFINITIES,
  type Instant,
  parseTime,
  parseTimestamp,
  unitsOfInstant,
} from '../../sql/sql-time.ts'
import type { CdcSettings } from './cdc-settings.ts'

const PLAIN_TEXTS = /^(text|varchar|bpchar|char|name|citext|inet|cidr|macaddr8?|(int[48]|num|ts|tstz|date)range)$/
const MONTH_DAYS = 365.25 / 12

function named(type: SchemaType, name: string, parameters?: Record<string, string>): ConnectSchema {
  return { type, name: `io.debezium.${name}`, version: 1, ...(parameters && { parameters }) }
}

/** Creates a field reader that parses a string. PostgreSQL sends every value in text format. */
function reader(schema: ConnectSchema, read: (text: string) => ConnectValue = String): FieldReader {
  return { schema, read: read as FieldReader['read'] }
}

export function changeReader(type: PostgresType, settings: CdcSettings): FieldReader {
  if (type.item !== undefined) return arrayReader(changeReader(type.item, settings))
  if (type.labels !== undefined) return reader(named('string', 'data.Enum', { allowed: type.labels.join(',') }))
  const known = numberReader(type, settings) ?? timeReader(type, settings) ?? otherReader(type, settings)
  if (known !== undefined) return known
  const isText = PLAIN_TEXTS.test(type.name) || !settings['include.unknown.datatypes']
  return isText ? reader(schemas.string()) : binaryReader((text) => Buffer.from(text), settings)
}

function numberReader({ name, modifier }: PostgresType, settings: CdcSettings): FieldReader | undefined {
  switch (name) {
    case 'int2':
      return reader(schemas.int16(), Number)
    case 'int4':
      return reader(schemas.int32(), Number)
    case 'int8':
    case 'oid':
      return reader(schemas.int64(), readInt64)
    case 'float4':
      return reader(schemas.float32(), (text) => Math.fround(Number(text)))
    case 'float8':
      return reader(schemas.float64(), Number)
    case 'numeric':
      return decimalReader(numericLimits(modifier), settings)
    case 'money': {
      const scale = settings['money.fraction.digits']
      const { schema, read } = decimalReader({ scale }, settings)
      // PostgreSQL formats `money` values with the symbols and separators of the server's locale.
      const amount = (text: string) =>
        new Decimal(BigInt(text.replace(/\D/g, '')) * (/[-(]/.test(text) ? -1n : 1n), scale)
      return reader(schema, (text) => read(amount(text).toPlainString()))
    }
    default:
      return undefined
  }
}

function decimalReader(limits: { precision?: number; scale: number } | undefined, settings: CdcSettings): FieldReader {
  const mode = settings['decimal.handling.mode']
  if (mode === 'double') return reader(schemas.float64(), Number)
  if (mode === 'string') return reader(schemas.string(), (text) => (text === 'NaN' ? 'NAN' : text))
  if (limits !== undefined) {
    const parameters = limits.precision === undefined ? {} : { 'connect.decimal.precision': String(limits.precision) }
    return reader(schemas.decimal(limits.scale, { parameters }), (text) => readDecimal(text, limits.scale))
  }
  const options = { name: 'io.debezium.data.VariableScaleDecimal', version: 1, doc: 'Variable scaled decimal' }
  return reader(schemas.struct({ scale: schemas.int32(), value: schemas.bytes() }, options), (text) => {
    const { scale, unscaled } = readDecimal(text)
    const length = Math.floor((unscaled < 0n ? ~unscaled : unscaled).toString(2).length / 8) + 1
    return { scale, value: bytesOf(BigInt.asUintN(length * 8, unscaled), length) }
  })
}

function timeReader({ name, modifier }: PostgresType, settings: CdcSettings): FieldReader | undefined {
  const mode = settings['time.precision.mode']
  const digits = modifier < 0 ? 6 : modifier
  const instant = (text: string) => parseTimestamp(text, TimeZone.utc)
  const micros = (value: Instant) => int64(unitsOfInstant(value, 1000n))
  const days = (text: string) => INFINITE_DAYS.get(text) ?? instant(text).ms / DAY_MS
  const ms = (text: string) => INFINITIES.get(text) ?? instant(text).ms
  switch (name) {
    case 'date':
      return mode === 'connect'
        ? reader(schemas.date(), (text) => dateOf(days(text) * DAY_MS))
        : reader(named('int32', 'time.Date'), days)
    case 'time':
      if (mode === 'connect') return reader(schemas.time(), (text) => new Date(parseTime(text).ms))
      if (mode === 'adaptive' && digits <= 3) return reader(named('int32', 'time.Time'), (text) => parseTime(text).ms)
      return reader(named('int64', 'time.MicroTime'), (text) => micros(parseTime(text)))
    case 'timestamp':
      if (mode === 'connect') return reader(schemas.timestamp(), (text) => dateOf(ms(text)))
      if (digits <= 3) return reader(named('int64', 'time.Timestamp'), ms)
      return reader(named('int64', 'time.MicroTimestamp'), (text) => INFINITIES.get(text) ?? micros(instant(text)))
    case 'timestamptz':
      return reader(named('string', 'time.ZonedTimestamp'), (text) =>
        INFINITIES.has(text) ? text : `${formatIso(instant(text), digits)}Z`,
      )
    case 'timetz':
      return reader(
        named('string', 'time.ZonedTime'),
        (text) =>
          `${formatIso(parseTime(text), 6)
            .slice(11)
            .replace(/\.?0*$/, '')}Z`,
      )
    case 'interval':
      return intervalReader(settings)
    default:
      return undefined
  }
}

function intervalReader(settings: CdcSettings): FieldReader {
  const partsOf = (text: string) => {
    const parts = /^P(?:(.+?)Y)?(?:([^T]+?)M)?(?:(.+?)D)?(?:T(?:(.+?)H)?(?:(.+?)M)?(?:(.+?)S)?)?$/.exec(text) ?? []
    return [1, 2, 3, 4, 5, 6].map((group) => Number(parts[group] ?? 0)) as [
      number,
      number,
      number,
      number,
      number,
      number,
    ]
  }
  if (settings['interval.handling.mode'] === 'string') {
    return reader(named('string', 'time.Interval'), (text) => {
      const [years, months, days, hours, minutes, seconds] = partsOf(text)
      return `P${years}Y${months}M${days}DT${hours}H${minutes}M${seconds}S`
    })
  }
  return reader(named('int64', 'time.MicroDuration'), (text) => {
    const [years, months, days, hours, minutes, seconds] = partsOf(text)
    const wholeMinutes = (((years * 12 + months) * MONTH_DAYS + days) * 24 + hours) * 60 + minutes
    return readInt64(BigInt(wholeMinutes) * 60_000_000n + BigInt(Math.round(seconds * 1e6)))
  })
}

function otherReader({ name, modifier }: PostgresType, settings: CdcSettings): FieldReader | undefined {
  switch (name) {
    case 'bool':
      return reader(schemas.boolean(), (text) => text === 't')
    case 'bit':
    case 'varbit': {
      if (name === 'bit' && modifier === 1) return reader(schemas.boolean(), (text) => text === '1')
      const schema = named('bytes', 'data.Bits', { length: String(modifier < 0 ? 2 ** 31 - 1 : modifier) })
      return reader(schema, (text) => bytesOf(BigInt(`0b0${text}`), Math.ceil(text.length / 8)).reverse())
    }
    case 'bytea':
      return binaryReader(parseBytes, settings)
    case 'json':
    case 'jsonb':
      return reader(named('string', 'data.Json'))
    case 'xml':
      return reader(named('string', 'data.Xml'))
    case 'uuid':
      return reader(named('string', 'data.Uuid'))
    case 'ltree':
      return reader(named('string', 'data.Ltree'))
    case 'hstore':
      return settings['hstore.handling.mode'] === 'map'
        ? reader(schemas.map(schemas.string(), schemas.string({ optional: true })), parseHstore)
        : reader(named('string', 'data.Json'), (text) => JSON.stringify(parseHstore(text)))
    default:
      return undefined
  }
}

function binaryReader(read: (text: string) => Buffer, settings: CdcSettings): FieldReader {
  const mode = settings['binary.handling.mode']
  if (mode === 'bytes') return reader(schemas.bytes(), read)
  if (mode !== 'base64-url-safe') return reader(schemas.string(), (text) => read(text).toString(mode))
  // Node's base64url leaves out the padding that Java writes.
  return reader(schemas.string(), (text) => read(text).toString('base64').replaceAll('+', '-').replaceAll('/', '_'))
}

function parseHstore(text: string): Record<string, string | null> {
  const plain = (quoted: string) => quoted.replace(/\\(.)/gs, '$1')
  const pairs = [...text.matchAll(/"([^"\\]*(?:\\.[^"\\]*)*)"=>(?:NULL|"([^"\\]*(?:\\.[^"\\]*)*)")/gs)]
  return Object.fromEntries(pairs.map(([, key, value]) => [plain(key!), value === undefined ? null : plain(value)]))
}

/** Encodes an unsigned integer as big-endian bytes. */
function bytesOf(value: bigint, length: number): Buffer {
  return Buffer.from(value.toString(16).padStart(length * 2, '0'), 'hex')
}
