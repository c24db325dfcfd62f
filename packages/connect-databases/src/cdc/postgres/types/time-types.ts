/** Maps PostgreSQL's date and time types as Debezium does. */
import { dateOf, int64, schemas } from '@ottla/connect'
import { TimeZone } from '@ottla/java-compat/time-zone'
import { readInt64 } from '../../../sql/row-struct.ts'
import {
  DAY_MS,
  formatIso,
  INFINITE_DAYS,
  INFINITIES,
  type Instant,
  parseTime,
  parseTimestamp,
  unitsOfInstant,
} from '../../../sql/sql-time.ts'
import { type FieldType, semanticSchema } from '../../events/field-types.ts'
import type { CdcSettings } from '../cdc-settings.ts'
import type { ColumnType } from './table-catalog.ts'

type TimeSettings = Pick<CdcSettings, 'time.precision.mode' | 'interval.handling.mode'>

const MONTH_DAYS = 365.25 / 12
const INTERVAL = /^P(?:(.+?)Y)?(?:([^T]+?)M)?(?:(.+?)D)?(?:T(?:(.+?)H)?(?:(.+?)M)?(?:(.+?)S)?)?$/
/** The usual form of a timestamp in UTC, whose microseconds since 1970 are a safe integer. It is parsed without a Date. */
const USUAL_TIMESTAMP = /^(?:19|20|21)\d\d-\d\d-\d\d \d\d:\d\d:\d\d(?:\.\d{1,6})?(?:\+00)?$/

export function timeType({ name, modifier }: ColumnType, settings: TimeSettings): FieldType | undefined {
  const mode = settings['time.precision.mode']
  const digits = modifier < 0 ? 6 : modifier
  switch (name) {
    case 'date':
      if (mode === 'connect') return { schema: schemas.date(), read: (text) => dateOf(readDays(text) * DAY_MS) }
      return { schema: semanticSchema('int32', 'time.Date'), read: readDays, isSqlText: true }
    case 'time':
      if (mode === 'connect') return { schema: schemas.time(), read: (text) => new Date(parseTime(text).ms) }
      if (mode === 'adaptive' && digits <= 3)
        return { schema: semanticSchema('int32', 'time.Time'), read: (text) => parseTime(text).ms }
      return { schema: semanticSchema('int64', 'time.MicroTime'), read: (text) => microsOf(parseTime(text)) }
    case 'timestamp':
      if (mode === 'connect') return { schema: schemas.timestamp(), read: (text) => dateOf(readMillis(text)) }
      if (digits <= 3) return { schema: semanticSchema('int64', 'time.Timestamp'), read: readMillis, isSqlText: true }
      return { schema: semanticSchema('int64', 'time.MicroTimestamp'), read: readMicros, isSqlText: true }
    case 'timestamptz':
      return { schema: semanticSchema('string', 'time.ZonedTimestamp'), read: (text) => readZoned(text, digits) }
    case 'timetz':
      return { schema: semanticSchema('string', 'time.ZonedTime'), read: readZonedTime, findLoss: findOffset }
    case 'interval':
      if (settings['interval.handling.mode'] === 'numeric')
        return {
          schema: semanticSchema('int64', 'time.MicroDuration'),
          read: readDuration,
          findLoss: findCalendarUnits,
        }
      return { schema: semanticSchema('string', 'time.Interval'), read: readInterval, zero: readInterval('PT0S') }
    default:
      return undefined
  }
}

function microsOf(instant: Instant): number | bigint {
  return int64(unitsOfInstant(instant, 'microseconds'))
}

function readDays(text: string): number {
  return INFINITE_DAYS.get(text) ?? parseTimestamp(text, TimeZone.utc).ms / DAY_MS
}

function readMillis(text: string): number | bigint {
  if (USUAL_TIMESTAMP.test(text)) return Math.floor(readUsualMicros(text) / 1000)
  const infinity = INFINITIES.get(text)
  return infinity === undefined ? parseTimestamp(text, TimeZone.utc).ms : infinity / 1000n
}

function readMicros(text: string): number | bigint {
  if (USUAL_TIMESTAMP.test(text)) return readUsualMicros(text)
  return INFINITIES.get(text) ?? microsOf(parseTimestamp(text, TimeZone.utc))
}

function readUsualMicros(text: string): number {
  const pair = (at: number) => text.charCodeAt(at) * 10 + text.charCodeAt(at + 1) - 528
  const ms = Date.UTC(pair(0) * 100 + pair(2), pair(5) - 1, pair(8), pair(11), pair(14), pair(17))
  return ms * 1000 + Number(fractionOf(text).padEnd(6, '0'))
}

function fractionOf(usual: string): string {
  return usual[19] === '.' ? usual.slice(20, usual.endsWith('+00') ? -3 : undefined) : ''
}

function readZoned(text: string, digits: number): string {
  if (USUAL_TIMESTAMP.test(text)) {
    const fraction = digits === 0 ? '' : `.${fractionOf(text).padEnd(digits, '0').slice(0, digits)}`
    return `${text.slice(0, 10)}T${text.slice(11, 19)}${fraction}Z`
  }
  if (INFINITIES.has(text)) return text
  // JavaScript pads a year with a sign to six digits, and Java to four.
  return `${formatIso(parseTimestamp(text, TimeZone.utc), digits).replace(/^([+-])0{1,2}/, '$1')}Z`
}

function readZonedTime(text: string): string {
  const clock = formatIso(parseTime(text), 6).slice(11)
  return `${clock.replace(/\.?0*$/, '')}Z`
}

function findOffset(text: string) {
  if (text.endsWith('+00')) return undefined
  const remedy = 'If readers need the offset, store it in a column of its own. Otherwise, acknowledge the gap'
  return { code: 'PRECISION_LOST', detail: 'a time was written in UTC, without its offset', remedy } as const
}

function partsOfInterval(text: string) {
  const parts = INTERVAL.exec(text) ?? []
  const part = (group: number) => Number(parts[group] ?? 0)
  return { years: part(1), months: part(2), days: part(3), hours: part(4), minutes: part(5), seconds: part(6) }
}

function readInterval(text: string): string {
  if (INFINITIES.has(text)) return text
  const { years, months, days, hours, minutes, seconds } = partsOfInterval(text)
  return `P${years}Y${months}M${days}DT${hours}H${minutes}M${seconds}S`
}

/** A month has no fixed length, and neither has a day if the clocks change. */
function findCalendarUnits(text: string) {
  const { years, months, days } = partsOfInterval(text)
  if (years === 0 && months === 0 && days === 0) return undefined
  const detail = `the days of an interval were written as 24 hours each, and its months as ${MONTH_DAYS} days`
  const remedy = 'Set interval.handling.mode=string, and take a snapshot'
  return { code: 'VALUE_REPLACED', detail, remedy } as const
}

function readDuration(text: string): number | bigint {
  if (INFINITIES.has(text)) return text === 'infinity' ? 2n ** 63n - 1n : -(2n ** 63n)
  const { years, months, days, hours, minutes, seconds } = partsOfInterval(text)
  const wholeMinutes = (((years * 12 + months) * MONTH_DAYS + days) * 24 + hours) * 60 + minutes
  return readInt64(BigInt(wholeMinutes) * 60_000_000n + BigInt(Math.round(seconds * 1e6)))
}
