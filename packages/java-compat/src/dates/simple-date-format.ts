import { parseDate } from './date-parser.ts'
import { type PatternPart, parsePattern } from './date-pattern.ts'
import { type CalendarDay, DAY_MS, dateOfDay, dayOf, monthNames, weekdayNames, weekdayOf } from './java-calendar.ts'

/** Dates as texts, by the patterns of Java's SimpleDateFormat, in UTC and English. */
export class SimpleDateFormat {
  readonly #parts: readonly PatternPart[]
  readonly #nowMs: number

  /** Throws where the pattern is not valid. A year of two digits is one near `nowMs`: from 80 years before to 20 after. */
  constructor(pattern: string, nowMs: number) {
    this.#parts = parsePattern(pattern)
    this.#nowMs = nowMs
  }

  format(milliseconds: number | bigint): string {
    const moment = momentOf(milliseconds)
    return this.#parts.map((part) => ('text' in part ? part.text : fieldText(part.letter, part.count, moment))).join('')
  }

  /** Milliseconds since 1970, or `undefined` for a text that does not fit. What follows the date does not count, as in Java. */
  parse(text: string): number | undefined {
    return parseDate(this.#parts, text, this.#nowMs)
  }
}

interface Moment extends CalendarDay {
  readonly date: number
  readonly timeMs: number
}

function momentOf(milliseconds: number | bigint): Moment {
  // A bigint comes from an int64 that a number would round.
  const whole = BigInt(milliseconds)
  const timeMs = Number(((whole % BigInt(DAY_MS)) + BigInt(DAY_MS)) % BigInt(DAY_MS))
  const date = Number((whole - BigInt(timeMs)) / BigInt(DAY_MS))
  return { date, timeMs, ...dayOf(date) }
}

function fieldText(letter: string, count: number, moment: Moment): string {
  const { year, month, day, date, timeMs } = moment
  const hour = Math.floor(timeMs / 3_600_000)
  const padded = (value: number) => String(value).padStart(count, '0')
  switch (letter) {
    case 'G':
      return year > 0 ? 'AD' : 'BC'
    case 'y':
      return yearText(year > 0 ? year : 1 - year, count)
    case 'Y':
      return yearText(weekOf(date, year).year, count)
    case 'M':
    case 'L':
      return count > 2 ? nameText(monthNames[month - 1]!, count) : padded(month)
    case 'd':
      return padded(day)
    case 'E':
      return nameText(weekdayNames[weekdayOf(date)]!, count)
    case 'u':
      return padded(weekdayOf(date) || 7)
    case 'D':
      return padded(date - dateOfDay({ year, month: 1, day: 1 }) + 1)
    case 'F':
      return padded(Math.floor((day - 1) / 7) + 1)
    case 'w':
      return padded(weekOf(date, year).week)
    case 'W':
      return padded(Math.floor((day - 1 + weekdayOf(date - day + 1)) / 7) + 1)
    case 'H':
      return padded(hour)
    case 'k':
      return padded(hour || 24)
    case 'K':
      return padded(hour % 12)
    case 'h':
      return padded(hour % 12 || 12)
    case 'a':
      return hour < 12 ? 'AM' : 'PM'
    case 'm':
      return padded(Math.floor(timeMs / 60_000) % 60)
    case 's':
      return padded(Math.floor(timeMs / 1000) % 60)
    case 'S':
      return padded(timeMs % 1000)
    case 'z':
      return count > 3 ? 'Coordinated Universal Time' : 'UTC'
    case 'Z':
      return '+0000'
    default:
      return 'Z'
  }
}

function yearText(year: number, count: number): string {
  return count === 2 ? String(year % 100).padStart(2, '0') : String(year).padStart(count, '0')
}

function nameText(name: string, count: number): string {
  return count > 3 ? name : name.slice(0, 3)
}

/** Weeks begin with Sunday, and the first of a year is the one with the first of January. */
function weekOf(date: number, year: number): { year: number; week: number } {
  const weekEnd = date - weekdayOf(date) + 6
  const nextYear = dateOfDay({ year: year + 1, month: 1, day: 1 })
  if (weekEnd >= nextYear) return { year: year + 1, week: 1 }
  const firstDay = dateOfDay({ year, month: 1, day: 1 })
  return { year, week: Math.floor((date - firstDay + weekdayOf(firstDay)) / 7) + 1 }
}
