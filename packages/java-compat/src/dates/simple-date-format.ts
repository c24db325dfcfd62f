import { JavaFormatError } from '../format-error.ts'
import { TimeZone } from '../time-zone.ts'
import { monthNames, toEpochDay, weekdayNames, weekdayOf } from './calendar.ts'
import { parseDate } from './date-parser.ts'
import { type PatternPart, parseDatePattern } from './date-pattern.ts'
import {
  compilePrinter,
  type Dialect,
  type Moment,
  numberField,
  sharedLetters,
  yearField,
  yearOfEra,
} from './date-printer.ts'

export interface SimpleDateFormatOptions {
  /** The time zone in which dates are formatted and parsed. The default is UTC. */
  readonly zone?: TimeZone
  /**
   * The reference time for two-digit years, which are parsed as a year from 80 years before this instant to 20 years
   * after it. The default is 1970.
   */
  readonly nowMs?: number
}

/**
 * `java.text.SimpleDateFormat` in US English. Days before 15 October 1582 are Julian, `Y` is the week year, `u` the day of the
 * week and `S` the number of milliseconds. Outside UTC, `z` prints an offset such as `GMT+01:00` where Java prints a name.
 *
 * @example
 * new SimpleDateFormat("yyyy-MM-dd'T'HH:mmXXX", { zone: TimeZone.of('Asia/Tokyo') }).format(0) // '1970-01-01T09:00+09:00'
 */
export class SimpleDateFormat {
  readonly #parts: readonly PatternPart[]
  readonly #print: ReturnType<typeof compilePrinter>
  readonly #zone: TimeZone
  readonly #nowMs: number

  /** @throws JavaFormatError if the pattern is not valid. */
  constructor(pattern: string, { zone = TimeZone.utc, nowMs = 0 }: SimpleDateFormatOptions = {}) {
    this.#parts = parseDatePattern(pattern)
    this.#print = compilePrinter(pattern, letters, 'julian-gregorian')
    this.#zone = zone
    this.#nowMs = nowMs
  }

  format(instantMs: number | bigint): string {
    return this.#print(instantMs, this.#zone.offsetAt(Number(instantMs)))
  }

  /**
   * Returns the instant, or `undefined` if the string does not fit the pattern. Parsing is lenient, as in Java: 31 February is
   * 3 March, and anything after the date is ignored.
   */
  parse(text: string): number | undefined {
    return parseDate(this.#parts, text, this.#zone, this.#nowMs)
  }
}

const shorten = (name: string, count: number) => (count > 3 ? name : name.slice(0, 3))

const monthField: Dialect[string] = (count) =>
  count > 2 ? ({ month }) => shorten(monthNames[month - 1]!, count) : numberField(({ month }) => month)(count)

const letters: Dialect = {
  ...sharedLetters,
  G: () => (moment) => (moment.year > 0 ? 'AD' : 'BC'),
  y: yearField(yearOfEra),
  Y: yearField((moment) => moment.year + (isInNextYearsWeek(moment) ? 1 : 0)),
  M: monthField,
  L: monthField,
  E: (count) => (moment) => shorten(weekdayNames[weekdayOf(moment.epochDay)]!, count),
  u: numberField(({ epochDay }) => weekdayOf(epochDay) || 7),
  F: numberField((moment) => Math.ceil(dayInMonth(moment) / 7)),
  w: numberField((moment) => (isInNextYearsWeek(moment) ? 1 : weekNumber(moment, moment.dayOfYear))),
  W: numberField((moment) => weekNumber(moment, dayInMonth(moment))),
  a: () => (moment) => (moment.timeMs < 12 * 3_600_000 ? 'AM' : 'PM'),
  S: numberField(({ timeMs }) => timeMs % 1000),
  z: (count) => (moment) => {
    if (moment.offsetMs !== 0) return `GMT${formatOffset(moment, ':')}`
    return count > 3 ? 'Coordinated Universal Time' : 'UTC'
  },
  Z: () => (moment) => formatOffset(moment, ''),
  X: (count) => {
    if (count > 3) throw new JavaFormatError(`an ISO 8601 zone has at most three letters X, not ${count}`)
    return (moment) =>
      moment.offsetMs === 0 ? 'Z' : formatOffset(moment, count === 3 ? ':' : '').slice(0, count === 1 ? 3 : 6)
  },
}

/** Weeks start on Sunday, and the first week of a year contains 1 January. */
function isInNextYearsWeek({ epochDay, year }: Moment): boolean {
  return epochDay - weekdayOf(epochDay) + 6 >= toEpochDay({ year: year + 1, month: 1, day: 1 })
}

function weekNumber({ epochDay }: Moment, dayInPeriod: number): number {
  return Math.ceil((dayInPeriod + weekdayOf(epochDay - dayInPeriod + 1)) / 7)
}

/**
 * Returns the day's position within its month. That differs from the day of the month only in October 1582, which lacks
 * ten days.
 */
function dayInMonth({ epochDay, year, month }: Moment): number {
  return epochDay - toEpochDay({ year, month, day: 1 }) + 1
}

function formatOffset({ offsetMs }: Moment, separator: string): string {
  const minutes = Math.floor(Math.abs(offsetMs) / 60_000)
  const parts = [Math.floor(minutes / 60), minutes % 60].map((part) => String(part).padStart(2, '0'))
  return (offsetMs < 0 ? '-' : '+') + parts.join(separator)
}
