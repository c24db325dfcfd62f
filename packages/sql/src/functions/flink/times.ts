import { DAY_MS, fromEpochDay, SimpleDateFormat, toEpochDay } from '@ottla/java-compat/dates'
import { TimeZone } from '@ottla/java-compat/time-zone'
import { SqlError } from '../../errors.ts'
import { UNIT_MONTHS, UNIT_MS } from '../../syntax/flink/parse-interval.ts'
import type { Int64 } from '../../types/integer-math.ts'
import { formatSqlTime, parseSqlTime } from '../../types/sql-text.ts'
import { DATE, TIME, TIMESTAMP } from '../../types/sql-type.ts'
import { timeOfDay } from '../../types/text.ts'
import { checkTimestamp, createPatternCompiler, createZoneFinder } from '../builtin/times.ts'
import { type FunctionDefinition, type Implementation, type ScalarOverload, scalar, strict } from '../definition.ts'
import { cacheByText } from '../text-cache.ts'
import { parseWith, patternMismatch } from '../time-patterns.ts'

export const DEFAULT_PATTERN = 'yyyy-MM-dd HH:mm:ss'

const dayOf = (timeMs: number) => Math.floor(timeMs / DAY_MS)
const dateOf = (timeMs: number) => fromEpochDay(dayOf(timeMs), 'iso')
const modulo = (value: number, size: number) => value - Math.floor(value / size) * size

/** Returns the months since the year 0. */
function monthOf(timeMs: number): number {
  const { year, month } = dateOf(timeMs)
  return year * 12 + month - 1
}

function startOfMonth(months: number): number {
  return toEpochDay({ year: Math.floor(months / 12), month: modulo(months, 12) + 1, day: 1 }, 'iso') * DAY_MS
}

/** A day that the resulting month lacks becomes its last one. */
function addUnits(unit: string, count: number, timeMs: number): number {
  const months = UNIT_MONTHS.get(unit)
  if (months === undefined) return checkTimestamp(timeMs + count * UNIT_MS.get(unit)!)
  const target = monthOf(timeMs) + count * months
  const dayMs = startOfMonth(target) + (dateOf(timeMs).day - 1) * DAY_MS
  return checkTimestamp(Math.min(dayMs, startOfMonth(target + 1) - DAY_MS) + timeOfDay(timeMs))
}

/** Counts the whole units between two times. */
function countUnits(unit: string, fromMs: number, toMs: number): number {
  const months = UNIT_MONTHS.get(unit)
  if (months === undefined) return Math.trunc((toMs - fromMs) / UNIT_MS.get(unit)!) | 0
  if (toMs < fromMs) return -countUnits(unit, toMs, fromMs) | 0
  const count = monthOf(toMs) - monthOf(fromMs)
  return Math.trunc((addUnits('MONTH', count, fromMs) > toMs ? count - 1 : count) / months)
}

/** A week starts on Sunday here. */
function floorTo(unit: string, timeMs: number): number {
  const months = UNIT_MONTHS.get(unit)
  if (months !== undefined) return startOfMonth(Math.floor(monthOf(timeMs) / months) * months)
  return timeMs - modulo(timeMs + (unit === 'WEEK' ? 4 * DAY_MS : 0), UNIT_MS.get(unit)!)
}

const dayOfYear = (timeMs: number) => dayOf(timeMs - floorTo('YEAR', timeMs)) + 1
const isoDayOfWeek = (timeMs: number) => modulo(dayOf(timeMs) + 3, 7) + 1

const FIELDS: Readonly<Record<string, (timeMs: number) => number>> = {
  YEAR: (timeMs) => dateOf(timeMs).year,
  QUARTER: (timeMs) => Math.ceil(dateOf(timeMs).month / 3),
  MONTH: (timeMs) => dateOf(timeMs).month,
  // An ISO week belongs to the year of its Thursday.
  WEEK: (timeMs) => Math.ceil(dayOfYear(timeMs + (4 - isoDayOfWeek(timeMs)) * DAY_MS) / 7),
  DAY: (timeMs) => dateOf(timeMs).day,
  DOY: dayOfYear,
  DOW: (timeMs) => (isoDayOfWeek(timeMs) % 7) + 1,
  ISODOW: isoDayOfWeek,
  HOUR: (timeMs) => Math.floor(timeOfDay(timeMs) / 3_600_000),
  MINUTE: (timeMs) => Math.floor(timeOfDay(timeMs) / 60_000) % 60,
  SECOND: (timeMs) => Math.floor(timeOfDay(timeMs) / 1000) % 60,
  MILLISECOND: (timeMs) => timeOfDay(timeMs) % 1000,
  EPOCH: (timeMs) => Math.floor(timeMs / 1000),
}

/** Declares an overload whose first argument is the name of a unit. */
function withUnit(parameters: string, returns: string, create: (unit: string) => Implementation): ScalarOverload {
  return {
    parameters: `CONST unit STRING, ${parameters}`,
    returns,
    check(_types, [unit]) {
      if (!Object.hasOwn(FIELDS, unit as string)) throw new SqlError('invalid-arguments', `${unit} is not a time unit.`)
    },
    create: ({ constants }) => create(constants[0] as string),
  }
}

export function createFormats(zoneId: unknown = 'UTC'): (pattern: string) => SimpleDateFormat {
  const zone = TimeZone.of(zoneId as string)
  return cacheByText((pattern) => new SimpleDateFormat(pattern, { zone }))
}

/** Like Flink, this rounds an instant with the offset that it has itself, even if the clocks change in between. */
function rounding(round: (unit: string, timeMs: number) => number): ScalarOverload {
  return withUnit('time TIMESTAMP, zone STRING?', 'TIMESTAMP', (unit) => {
    const findZone = createZoneFinder()
    return (timeMs: number, zone?: string) => {
      const offsetMs = zone === undefined ? 0 : findZone(zone).offsetAt(timeMs)
      return round(unit, timeMs + offsetMs) - offsetMs
    }
  })
}

/** Returns the start and the end of each window that has a time. */
export function listWindows(timeMs: number, sizeMs: number, stepMs: number, offsetMs: number, isCumulative: boolean) {
  const windows: [number, number][] = []
  const latestStartMs = timeMs - modulo(timeMs - offsetMs, isCumulative ? sizeMs : stepMs)
  if (isCumulative)
    for (let endMs = latestStartMs + sizeMs; endMs > timeMs; endMs -= stepMs) windows.push([latestStartMs, endMs])
  else
    for (let startMs = latestStartMs; startMs > timeMs - sizeMs; startMs -= stepMs)
      windows.push([startMs, startMs + sizeMs])
  return windows.reverse()
}

export const FLINK_TIME_FUNCTIONS: readonly FunctionDefinition[] = [
  scalar('NOW', 'Returns the current time.', {
    parameters: '',
    returns: 'TIMESTAMP',
    create: (site) => () => Math.floor(site.now()),
  }),
  scalar(
    'TIMESTAMPADD',
    'Adds a number of units to a time.',
    withUnit(
      'count BIGINT, time TIMESTAMP',
      'TIMESTAMP',
      (unit) => (count: Int64, timeMs: number) => addUnits(unit, Number(count), timeMs),
    ),
    withUnit(
      'count BIGINT, time TIME',
      'TIME',
      (unit) => (count: Int64, timeMs: number) => timeOfDay(addUnits(unit, Number(count), timeMs)),
    ),
  ),
  scalar(
    'TIMESTAMPDIFF',
    'Returns the whole units from one time to another.',
    withUnit(
      'from TIMESTAMP, to TIMESTAMP',
      'INT',
      (unit) => (fromMs: number, toMs: number) => countUnits(unit, fromMs, toMs),
    ),
  ),
  scalar(
    'EXTRACT',
    'Returns a field of a time.',
    ...['TIMESTAMP', 'TIME'].map((type) => withUnit(`time ${type}`, 'BIGINT', (unit) => FIELDS[unit]!)),
  ),
  scalar('FLOOR', 'Rounds a time down to a unit.', rounding(floorTo)),
  scalar(
    'CEIL',
    'Rounds a time up to a unit.',
    rounding((unit, timeMs) => addUnits(unit, 1, floorTo(unit, timeMs - 1))),
  ),
  scalar(
    'TIME_TO_STRING',
    'Casts a time to a string.',
    ...[TIMESTAMP, DATE, TIME].map(
      ({ kind }): ScalarOverload => ({
        parameters: `time ${kind}, digits INT`,
        returns: 'STRING',
        create:
          ({ types }) =>
          (value: number, digits: number) =>
            formatSqlTime(value, types[0]!, digits),
      }),
    ),
  ),
  scalar(
    'TO_TIME',
    'Casts a string to a TIME.',
    strict('text STRING', 'TIME', (text: string) => parseSqlTime(text, TIME)),
  ),
  scalar(
    'TO_TIMESTAMP',
    'Parses a timestamp.',
    strict('text STRING', 'TIMESTAMP', (text: string) => parseSqlTime(text, TIMESTAMP)),
    {
      parameters: 'text STRING, pattern STRING',
      returns: 'TIMESTAMP',
      create() {
        const compile = createPatternCompiler()
        return (text: string, pattern: string) => parseWith(compile(pattern), pattern, text, TimeZone.utc).localMs
      },
    },
  ),
  scalar('TO_LOCAL', "Returns the time on a zone's clocks.", {
    parameters: 'instant TIMESTAMP, CONST zone STRING',
    returns: 'TIMESTAMP',
    create({ constants: [id] }) {
      const zone = TimeZone.of(id as string)
      return (timeMs: number) => zone.toLocal(timeMs)
    },
  }),
  scalar('TO_INSTANT', "Returns the instant at which a zone's clocks show a time.", {
    parameters: 'time TIMESTAMP, CONST zone STRING, overlap STRING',
    returns: 'TIMESTAMP',
    resultType: () => ({ kind: 'TIMESTAMP', isInstant: true }),
    create({ constants: [id] }) {
      const zone = TimeZone.of(id as string)
      return (timeMs: number, overlap: 'earlier' | 'later') => zone.toInstant(timeMs, overlap)
    },
  }),
  scalar('TO_TIMESTAMP_LTZ', 'Converts the seconds or milliseconds since 1970 to a timestamp.', {
    parameters: 'count DOUBLE, CONST precision INT?',
    returns: 'TIMESTAMP',
    resultType: () => ({ kind: 'TIMESTAMP', isInstant: true }),
    check(_types, [precision = 3]) {
      if (precision !== 0 && precision !== 3) throw new SqlError('invalid-arguments', 'The precision must be 0 or 3.')
    },
    create:
      ({ constants: [precision] }) =>
      (count: number) =>
        checkTimestamp(Math.trunc(precision === 0 ? count * 1000 : count)),
  }),
  scalar('FROM_UNIXTIME', 'Formats the seconds since 1970.', {
    parameters: 'seconds BIGINT, pattern STRING?, CONST zone STRING?',
    returns: 'STRING',
    create({ constants }) {
      const formats = createFormats(constants[0])
      return (seconds: Int64, pattern = DEFAULT_PATTERN) =>
        formats(pattern).format(checkTimestamp(Number(seconds) * 1000))
    },
  }),
  scalar('UNIX_TIMESTAMP', 'Parses a time, and returns its seconds since 1970.', {
    parameters: 'text STRING, pattern STRING?',
    returns: 'BIGINT',
    create() {
      const formats = createFormats()
      return (text: string, pattern = DEFAULT_PATTERN) => {
        const timeMs = formats(pattern).parse(text)
        if (timeMs === undefined) throw patternMismatch(text, pattern)
        return Math.trunc(timeMs / 1000)
      }
    },
  }),
  scalar('CONVERT_TZ', "Converts the time on one zone's clocks to the time on another's.", {
    parameters: 'text STRING, from STRING, to STRING',
    returns: 'STRING',
    create() {
      const [findFrom, findTo] = [createZoneFinder(), createZoneFinder()]
      return (text: string, from: string, to: string) =>
        formatSqlTime(
          findTo(to).toLocal(findFrom(from).toInstant(parseSqlTime(text, TIMESTAMP), 'later')),
          TIMESTAMP,
          0,
        )
    },
  }),
  {
    kind: 'table',
    name: 'WINDOWS',
    description: 'Returns one row for each window of TUMBLE, HOP or CUMULATE that has a time.',
    overloads: [
      strict(
        'time TIMESTAMP, size BIGINT, step BIGINT, offset BIGINT, isCumulative BOOLEAN',
        'STRUCT<start TIMESTAMP, end TIMESTAMP>',
        listWindows,
      ),
    ],
  },
]
