import { type Calendar, type CalendarDay, DAY_MS, fromEpochDay, toEpochDay } from './calendar.ts'
import { parseDatePattern } from './date-pattern.ts'

/** A local date and time with its offset. */
export interface Moment extends CalendarDay {
  readonly epochDay: number
  readonly dayOfYear: number
  readonly timeMs: number
  readonly offsetMs: number
}

export type PrintField = (moment: Moment) => string

/**
 * The pattern letters of one Java date library. Each letter maps to a function that takes the letter's repeat count and
 * returns a printer for that field.
 */
export type Dialect = Readonly<Record<string, (count: number) => PrintField>>

/** Compiles a pattern to a function that formats an instant at an offset. A bigint instant may use all 64 bits. */
export function compilePrinter(pattern: string, dialect: Dialect, calendar: Calendar) {
  const fields = parseDatePattern(pattern, Object.keys(dialect).join('')).map((part) =>
    'text' in part ? () => part.text : dialect[part.letter]!(part.count),
  )
  return (instantMs: number | bigint, offsetMs: number): string => {
    const moment = toMoment(instantMs, offsetMs, calendar)
    let text = ''
    for (const print of fields) text += print(moment)
    return text
  }
}

function toMoment(instantMs: number | bigint, offsetMs: number, calendar: Calendar): Moment {
  const isBig = typeof instantMs === 'bigint'
  const restMs = isBig ? Number(instantMs % BigInt(DAY_MS)) : instantMs % DAY_MS
  const days = isBig ? Number(instantMs / BigInt(DAY_MS)) : Math.round((instantMs - restMs) / DAY_MS)
  if (!Number.isFinite(days)) throw new RangeError(`${instantMs} is not a valid time`)
  const carry = Math.floor((restMs + offsetMs) / DAY_MS)
  const epochDay = days + carry
  const { year, month, day } = fromEpochDay(epochDay, calendar)
  const dayOfYear = epochDay - toEpochDay({ year, month: 1, day: 1 }, calendar) + 1
  return { year, month, day, epochDay, dayOfYear, timeMs: Math.floor(restMs + offsetMs - carry * DAY_MS), offsetMs }
}

/** Defines a pattern letter that prints a number, padded with zeros to the letter's repeat count. */
export function numberField(read: (moment: Moment) => number): Dialect[string] {
  return (count) => (moment) => {
    const value = read(moment)
    return value < 0 ? `-${String(-value).padStart(count, '0')}` : String(value).padStart(count, '0')
  }
}

/**
 * Defines a pattern letter that prints a year. If the letter is repeated exactly twice, only the last two digits are
 * printed.
 */
export function yearField(read: (moment: Moment) => number): Dialect[string] {
  return (count) => numberField(count === 2 ? (moment) => read(moment) % 100 : read)(count)
}

export function yearOfEra({ year }: Moment): number {
  return year > 0 ? year : 1 - year
}

const hourOf = ({ timeMs }: Moment) => Math.floor(timeMs / 3_600_000)

/** The pattern letters that mean the same in all Java date libraries. */
export const sharedLetters = {
  d: numberField(({ day }) => day),
  D: numberField(({ dayOfYear }) => dayOfYear),
  H: numberField(hourOf),
  k: numberField((moment) => hourOf(moment) || 24),
  K: numberField((moment) => hourOf(moment) % 12),
  h: numberField((moment) => hourOf(moment) % 12 || 12),
  m: numberField(({ timeMs }) => Math.floor(timeMs / 60_000) % 60),
  s: numberField(({ timeMs }) => Math.floor(timeMs / 1000) % 60),
} satisfies Dialect
