import { DAY_MS } from '@ottla/java-compat/dates'
import { TimeZone } from '@ottla/java-compat/time-zone'
import { SqlDecimal } from '../../types/decimal.ts'
import type { Int64 } from '../../types/integer-math.ts'
import { isInfinite, microsOf, microsOfClock, timeOf } from '../../types/postgres-time.ts'
import type { TimeKind } from '../../types/postgres-type.ts'
import { toBigintValue } from '../../types/value.ts'
import { scalar, strict } from '../definition.ts'

const DAY_MICROS = 86_400_000_000n
const ZERO = '0001-01-01T00:00:00.000000'

const dayOf = (time: string) => Date.parse(time.slice(0, 10)) / DAY_MS
/** Monday is 0. */
const weekdayOf = (time: string) => (((dayOf(time) + 3) % 7) + 7) % 7
const addDays = (time: string, days: number, kind: TimeKind) => timeOf(microsOf(time) + BigInt(days) * DAY_MICROS, kind)
const thursdayOf = (time: string) => addDays(time, 3 - weekdayOf(time), 'date')
const dayOfYear = (time: string) => dayOf(time) - dayOf(`${time.slice(0, 4)}-01-01`) + 1
const digitsAt = (start: number, end: number) => (time: string) => Number(time.slice(start, end))
const monthOf = digitsAt(5, 7)
const keep = (length: number) => (time: string) => time.slice(0, length) + ZERO.slice(length)

/** The units of date_trunc, over a timestamp. */
export const TRUNCATIONS = new Map<string, (time: string) => string>([
  ['year', keep(4)],
  [
    'quarter',
    (time) => keep(7)(`${time.slice(0, 5)}${String(monthOf(time) - ((monthOf(time) - 1) % 3)).padStart(2, '0')}`),
  ],
  ['month', keep(7)],
  ['week', (time) => keep(10)(addDays(time, -weekdayOf(time), 'date'))],
  ['day', keep(10)],
  ['hour', keep(13)],
  ['minute', keep(16)],
  ['second', keep(19)],
])

/** The fields of extract that are integers, over a timestamp. */
export const TIME_FIELDS = new Map<string, (time: string) => number>([
  ['year', digitsAt(0, 4)],
  ['isoyear', (time) => Number(thursdayOf(time).slice(0, 4))],
  ['quarter', (time) => Math.ceil(monthOf(time) / 3)],
  ['month', monthOf],
  ['week', (time) => Math.ceil(dayOfYear(thursdayOf(time)) / 7)],
  ['day', digitsAt(8, 10)],
  ['doy', dayOfYear],
  ['dow', (time) => (weekdayOf(time) + 1) % 7],
  ['isodow', (time) => weekdayOf(time) + 1],
  ['hour', digitsAt(11, 13)],
  ['minute', digitsAt(14, 16)],
])

const MONTHS = 'January February March April May June July August September October November December'.split(' ')
const WEEKDAYS = 'Monday Tuesday Wednesday Thursday Friday Saturday Sunday'.split(' ')
const field = (name: string, width: number) => (time: string) =>
  String(TIME_FIELDS.get(name)!(time)).padStart(width, '0')
const hourOf12 = (time: string) => String(Number(time.slice(11, 13)) % 12 || 12).padStart(2, '0')
const meridiemOf = (time: string) => (time.slice(11, 13) < '12' ? 'AM' : 'PM')

/** The patterns of to_char, over a timestamp. One that begins another comes after it. */
export const TIME_PATTERNS = new Map<string, (time: string) => string>([
  ['YYYY', field('year', 4)],
  ['YY', (time) => time.slice(2, 4)],
  ['IYYY', field('isoyear', 4)],
  ['IW', field('week', 2)],
  ['Q', field('quarter', 1)],
  ['MM', field('month', 2)],
  ['Month', (time) => MONTHS[monthOf(time) - 1]!.padEnd(9)],
  ['Mon', (time) => MONTHS[monthOf(time) - 1]!.slice(0, 3)],
  ['DD', field('day', 2)],
  ['Day', (time) => WEEKDAYS[weekdayOf(time)]!.padEnd(9)],
  ['Dy', (time) => WEEKDAYS[weekdayOf(time)]!.slice(0, 3)],
  ['HH24', field('hour', 2)],
  ['HH12', hourOf12],
  ['HH', hourOf12],
  ['MI', field('minute', 2)],
  ['SS', (time) => time.slice(17, 19)],
  ['AM', meridiemOf],
  ['PM', meridiemOf],
])

const SPELLINGS = new Map(
  [...TIME_PATTERNS].flatMap(([name, format]) => [
    [name.toUpperCase(), (time: string) => format(time).toUpperCase()] as const,
    [name.toLowerCase(), (time: string) => format(time).toLowerCase()] as const,
    [name, format] as const,
  ]),
)
/** Matches a quoted string, or a pattern with the prefix that removes its padding. */
export const TIME_PATTERN = new RegExp(`"([^"\\\\]*)"|(FM|fm)?(${[...SPELLINGS.keys()].join('|')})`, 'g')

function formatTime(time: string, pattern: string): string | null {
  if (isInfinite(time)) return null
  return pattern.replace(TIME_PATTERN, (_, quoted?: string, prefix?: string, name?: string) => {
    const text = quoted ?? SPELLINGS.get(name!)!(time)
    return prefix === undefined ? text : text.replace(/^0+(?=.)| +$/g, '')
  })
}

/** Writes a difference of times as the sync writes an interval. */
function formatInterval(count: Int64): string {
  const micros = BigInt(count)
  const seconds = Number(micros % 60_000_000n) / 1e6
  return `P0Y0M${micros / DAY_MICROS}DT${(micros / 3_600_000_000n) % 24n}H${(micros / 60_000_000n) % 60n}M${seconds}S`
}

/** Converts between the three kinds of time. The zone matters only if exactly one of them is an instant. */
export function convertTime(time: string, kind: TimeKind, zone: TimeZone): string {
  if (isInfinite(time)) return time
  const micros = microsOf(time)
  if (time.endsWith('Z') === (kind === 'timestamptz')) return timeOf(micros, kind)
  const ms = Date.parse(`${timeOf(micros, 'timestamp').slice(0, 19)}Z`)
  // PostgreSQL reads a time that occurs twice as the later one, and a skipped one with the offset before the change.
  const other = kind === 'timestamptz' ? zone.toInstant(ms, 'later') : zone.toLocal(ms)
  return timeOf(micros + BigInt(other - ms) * 1000n, kind)
}

function addMonths(time: string, months: number): string {
  const date = new Date(Date.parse(`${time.slice(0, 7)}-01`))
  date.setUTCMonth(date.getUTCMonth() + months + 1, 0)
  date.setUTCDate(Math.min(date.getUTCDate(), Number(time.slice(8, 10))))
  return timeOf(BigInt(date.getTime()) * 1000n, 'date') + time.slice(10)
}

/** Counts the whole months from `b` to `a`. */
function countMonths(a: string, b: string): number {
  if (a < b) return 0 - countMonths(b, a)
  const [x, y] = [a, b].map((time) => 12 * TIME_FIELDS.get('year')!(timeOf(microsOf(time), 'date')) + monthOf(time))
  return x! - y! - (a.slice(8) < b.slice(8) ? 1 : 0)
}

const kindOf = (time: string): TimeKind =>
  time.length === 10 ? 'date' : time.endsWith('Z') ? 'timestamptz' : 'timestamp'

export const POSTGRES_TIME_FUNCTIONS = [
  scalar('CONVERT_TIME', 'Casts a time to a date, a timestamp or a timestamptz.', {
    parameters: 'time STRING, kind STRING, CONST zone STRING',
    returns: 'STRING',
    create({ constants: [id] }) {
      const zone = TimeZone.of(id as string)
      return (time: string, kind: TimeKind) => convertTime(time, kind, zone)
    },
  }),
  scalar(
    'TRUNCATE_TIME',
    'Rounds a timestamp down.',
    strict('time STRING, unit STRING', 'STRING', (time: string, unit: string) =>
      isInfinite(time) ? time : TRUNCATIONS.get(unit)!(time),
    ),
  ),
  scalar(
    'TIME_FIELD',
    'Returns a field of a timestamp. It fails for a year of infinity, whose other fields are null.',
    strict('time STRING, field STRING', 'BIGINT', (time: string, field: string) => {
      if (isInfinite(time) && !field.endsWith('year')) return null
      return TIME_FIELDS.get(field)!(timeOf(microsOf(time), 'timestamp'))
    }),
  ),
  scalar(
    'MICROS',
    'Returns the microseconds since 1970.',
    strict('time STRING', 'BIGINT', (time: string) => toBigintValue(microsOf(time))),
  ),
  scalar(
    'SECONDS',
    'Converts microseconds to seconds.',
    strict('micros BIGINT', 'DECIMAL(206, 6)', (micros: Int64) => new SqlDecimal(BigInt(micros), 6)),
  ),
  scalar(
    'SHIFT_TIME',
    'Adds months, and then a number of some seconds.',
    strict(
      'time STRING, months BIGINT, count BIGINT, seconds INT',
      'STRING',
      (time: string, months: number, count: Int64, seconds: number) =>
        isInfinite(time)
          ? time
          : timeOf(microsOf(addMonths(time, months)) + BigInt(count) * BigInt(seconds) * 1_000_000n, kindOf(time)),
    ),
  ),
  scalar(
    'FORMAT_TIME',
    'Formats a timestamp as to_char does.',
    strict('time STRING, pattern STRING', 'STRING', formatTime),
  ),
  scalar('AGE_MONTHS', 'Returns the months of an age.', strict('a STRING, b STRING', 'BIGINT', countMonths)),
  scalar('TO_INTERVAL', 'Converts microseconds to an interval.', strict('micros BIGINT', 'STRING', formatInterval)),
  scalar('CLOCK_MICROS', 'Returns the microseconds since midnight.', strict('time STRING', 'BIGINT', microsOfClock)),
  scalar(
    'TO_CLOCK',
    'Casts a timestamp to a time of day.',
    strict('time STRING', 'STRING', (time: string) => (isInfinite(time) ? null : time.slice(11))),
  ),
]
