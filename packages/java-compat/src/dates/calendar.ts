/**
 * The calendar system. `julian-gregorian` is Julian before 15 October 1582, and is used by `GregorianCalendar`,
 * `SimpleDateFormat` and `java.sql`. `iso` is Gregorian in all years, and is used by `java.time`, Joda-Time and
 * JavaScript.
 */
export type Calendar = 'julian-gregorian' | 'iso'

/** A calendar date. Months run from 1 to 12, and the year before 1 is 0. */
export interface CalendarDay {
  readonly year: number
  readonly month: number
  readonly day: number
}

/** The milliseconds in one day. */
export const DAY_MS = 86_400_000
/** 1970-01-01 as a Julian day number. */
const EPOCH = 2_440_588
/** The first day of the Gregorian calendar, 1582-10-15, in days since 1970-01-01. */
const GREGORIAN_START = -141_427

/** Converts days since 1970-01-01 to a year, month and day. */
export function fromEpochDay(epochDay: number, calendar: Calendar = 'julian-gregorian'): CalendarDay {
  const julianDay = epochDay + EPOCH
  let rest = julianDay + 32_082
  let century = 0
  if (calendar === 'iso' || epochDay >= GREGORIAN_START) {
    const days = julianDay + 32_044
    century = Math.floor((4 * days + 3) / 146_097)
    rest = days - Math.floor((146_097 * century) / 4)
  }
  const year = Math.floor((4 * rest + 3) / 1461)
  const dayOfYear = rest - Math.floor((1461 * year) / 4)
  const month = Math.floor((5 * dayOfYear + 2) / 153)
  return {
    year: 100 * century + year - 4800 + Math.floor(month / 10),
    month: month + 3 - 12 * Math.floor(month / 10),
    day: dayOfYear - Math.floor((153 * month + 2) / 5) + 1,
  }
}

/** Returns the days since 1970-01-01. Fields may overflow: 31 February is 3 March. */
export function toEpochDay({ year, month, day }: CalendarDay, calendar: Calendar = 'julian-gregorian'): number {
  const gregorian = daysUntil(year, month, true) + day
  return calendar === 'iso' || gregorian >= GREGORIAN_START ? gregorian : daysUntil(year, month, false) + day
}

/** Returns the number of days from 1970-01-01 to the first day of a month. */
function daysUntil(year: number, month: number, isGregorian: boolean): number {
  const months = month - 1
  const wholeYear = year + Math.floor(months / 12)
  const monthInYear = months - 12 * Math.floor(months / 12) + 1
  // This calculation starts each year in March, so that 29 February is the last day of a leap year.
  const shift = monthInYear <= 2 ? 1 : 0
  const years = wholeYear + 4800 - shift
  const days = Math.floor((153 * (monthInYear + 12 * shift - 3) + 2) / 5) + 365 * years + Math.floor(years / 4)
  const centuries = isGregorian ? -Math.floor(years / 100) + Math.floor(years / 400) - 32_045 : -32_083
  return days + centuries - EPOCH
}

/** Returns the day of the week, from 0 for Sunday to 6 for Saturday. */
export function weekdayOf(epochDay: number): number {
  return (((epochDay + 4) % 7) + 7) % 7
}

/** The English names of the months, starting with January. */
export const monthNames = [
  'January',
  'February',
  'March',
  'April',
  'May',
  'June',
  'July',
  'August',
  'September',
  'October',
  'November',
  'December',
] as const

export const weekdayNames = ['Sunday', 'Monday', 'Tuesday', 'Wednesday', 'Thursday', 'Friday', 'Saturday'] as const
