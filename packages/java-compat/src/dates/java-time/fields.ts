/** The fields of `java.time`, in the ISO calendar and with the weeks of the United States. */
import { type CalendarDay, DAY_MS, fromEpochDay, toEpochDay, weekdayOf } from '../calendar.ts'

/** A time on a zone's clocks. */
export interface LocalMoment extends CalendarDay {
  readonly epochDay: number
  readonly timeMs: number
}

export function toLocalMoment(localMs: number): LocalMoment {
  const epochDay = Math.floor(localMs / DAY_MS)
  const { year, month, day } = fromEpochDay(epochDay, 'iso')
  return { year, month, day, epochDay, timeMs: localMs - epochDay * DAY_MS }
}

export interface TemporalField {
  readonly isDate: boolean
  readonly min: number
  readonly max: number
  get(moment: LocalMoment): number
}

export const HOUR_MS = 3_600_000
const MAX_YEAR = 275_000

const date = (min: number, max: number, get: TemporalField['get']): TemporalField => ({ isDate: true, min, max, get })
const time = (min: number, max: number, get: (timeMs: number) => number): TemporalField => ({
  isDate: false,
  min,
  max,
  get: ({ timeMs }) => get(timeMs),
})

export function startOfMonth(year: number, month: number): number {
  return toEpochDay({ year, month, day: 1 }, 'iso')
}

/** Weeks start on Sunday, and a week belongs to the year of its Saturday. */
function weekYearOf({ epochDay }: LocalMoment): number {
  return fromEpochDay(epochDay - weekdayOf(epochDay) + 6, 'iso').year
}

/** Returns the Sunday on or before a day. */
export function startOfWeek(epochDay: number): number {
  return epochDay - weekdayOf(epochDay)
}

function countWeeks(firstDay: number, epochDay: number): number {
  return Math.floor((epochDay - startOfWeek(firstDay)) / 7) + 1
}

export const FIELDS = {
  era: date(0, 1, ({ year }) => (year > 0 ? 1 : 0)),
  year: date(-MAX_YEAR, MAX_YEAR, ({ year }) => year),
  yearOfEra: date(1, MAX_YEAR, ({ year }) => (year > 0 ? year : 1 - year)),
  weekYear: date(-MAX_YEAR, MAX_YEAR, weekYearOf),
  quarter: date(1, 4, ({ month }) => Math.ceil(month / 3)),
  month: date(1, 12, ({ month }) => month),
  week: date(1, 53, (moment) => countWeeks(startOfMonth(weekYearOf(moment), 1), moment.epochDay)),
  weekOfMonth: date(1, 6, ({ year, month, epochDay }) => countWeeks(startOfMonth(year, month), epochDay)),
  weekdayInMonth: date(1, 5, ({ day }) => Math.ceil(day / 7)),
  dayOfYear: date(1, 366, ({ year, epochDay }) => epochDay - startOfMonth(year, 1) + 1),
  day: date(1, 31, ({ day }) => day),
  weekday: date(1, 7, ({ epochDay }) => weekdayOf(epochDay) + 1),
  halfDay: time(0, 1, (timeMs) => Math.floor(timeMs / (12 * HOUR_MS))),
  hour: time(0, 24, (timeMs) => Math.floor(timeMs / HOUR_MS)),
  clockHour: time(0, 24, (timeMs) => Math.floor(timeMs / HOUR_MS) || 24),
  halfDayHour: time(0, 11, (timeMs) => Math.floor(timeMs / HOUR_MS) % 12),
  halfDayClockHour: time(0, 12, (timeMs) => Math.floor(timeMs / HOUR_MS) % 12 || 12),
  minute: time(0, 59, (timeMs) => Math.floor(timeMs / 60_000) % 60),
  second: time(0, 59, (timeMs) => Math.floor(timeMs / 1000) % 60),
  nano: time(0, 999_999_999, (timeMs) => (timeMs % 1000) * 1e6),
  milliOfDay: time(0, DAY_MS - 1, (timeMs) => timeMs),
  nanoOfDay: time(0, DAY_MS * 1e6 - 1, (timeMs) => timeMs * 1e6),
} as const

export type FieldName = keyof typeof FIELDS

/** The values that a parser has read. */
export type FieldValues = { [F in FieldName]?: number }

/** Combines parsed fields like Java's `ResolverStyle.SMART`. Missing fields are those of 1970-01-01T00:00. */
export function resolveFields(values: FieldValues): number | undefined {
  const epochDay = resolveDate(values)
  const timeMs = resolveTime(values)
  return epochDay === undefined || timeMs === undefined ? undefined : epochDay * DAY_MS + timeMs
}

function resolveDate(values: FieldValues): number | undefined {
  const { era, yearOfEra, month, day, dayOfYear, weekYear, week, weekday } = values
  const year = values.year ?? (yearOfEra !== undefined && era === 0 ? 1 - yearOfEra : yearOfEra)
  const first = startOfMonth(year ?? 1970, month ?? 1)
  const lastDay = startOfMonth(year ?? 1970, (month ?? 1) + 1) - first
  // A complete date such as 31 April becomes the last day of its month. All other fields must then agree with it.
  if (year !== undefined && month !== undefined && day !== undefined) {
    const clamped = Math.min(day, lastDay)
    return checkDate(first + clamped - 1, clamped === day ? values : { ...values, day: clamped })
  }
  if (dayOfYear !== undefined) {
    return checkDate(startOfMonth(year ?? 1970, 1) + dayOfYear - 1, { ...values, year: year ?? 1970 })
  }
  if (weekYear !== undefined && week !== undefined && weekday !== undefined) {
    const lastWeek = startOfWeek(startOfMonth(weekYear + 1, 1)) - 7
    return Math.min(startOfWeek(startOfMonth(weekYear, 1)) + 7 * (week - 1), lastWeek) + weekday - 1
  }
  return (day ?? 1) > lastDay ? undefined : first + (day ?? 1) - 1
}

function checkDate(epochDay: number, values: FieldValues): number | undefined {
  const moment = toLocalMoment(epochDay * DAY_MS)
  for (const name in values) {
    const field = FIELDS[name as FieldName]
    if (field.isDate && field.get(moment) !== values[name as FieldName]) return undefined
  }
  return epochDay
}

function resolveTime(values: FieldValues): number | undefined {
  const { halfDay, minute = 0, second = 0, nano = 0, milliOfDay, nanoOfDay } = values
  if (milliOfDay !== undefined) return milliOfDay
  if (nanoOfDay !== undefined) return Math.floor(nanoOfDay / 1e6)
  const fullHour = values.hour ?? (values.clockHour === undefined ? undefined : values.clockHour % 24)
  if (fullHour !== undefined && halfDay !== undefined && Math.floor((fullHour % 24) / 12) !== halfDay) return undefined
  const hour = fullHour ?? 12 * (halfDay ?? 0) + ((values.halfDayHour ?? values.halfDayClockHour ?? 0) % 12)
  // The hour 24 is valid only as 24:00, which is the start of the next day.
  if (hour === 24 && minute + second + nano > 0) return undefined
  return ((hour * 60 + minute) * 60 + second) * 1000 + Math.floor(nano / 1e6)
}
