import { ConfigError } from '@ottla/connect'
import { DAY_MS, monthNames, type PatternField, parseDatePattern, parseZoneAt } from '@ottla/java-compat/dates'
import { parseOffsetMs, type TimeZone } from '@ottla/java-compat/time-zone'

/**
 * A parsed timestamp: the wall-clock time in milliseconds since the Unix epoch, and the UTC offset if the string has
 * one.
 */
interface Reading {
  readonly wallMs: number
  readonly offsetMs: number | undefined
  readonly isCut: boolean
}

const ZONE = String.raw`(?<zone>(?:GMT|UTC)?[+-]\d{1,2}(?::?\d\d)?|[a-z]{1,4})`
const TIME = String.raw`(?<hour>\d{1,2}):(?<minute>\d\d)(?::(?<second>\d\d)(?:[.,](?<fraction>\d+))?)?\s?(?<half>[ap]m)?\s?${ZONE}?`

/** Date formats with only one interpretation. They exclude 01/02/2024 and two-digit years. */
const unambiguous = [
  String.raw`(?<year>\d{4})[-/.](?<month>\d{1,2})[-/.](?<day>\d{1,2})`,
  String.raw`(?<year>[12]\d{3})(?<month>\d\d)(?<day>\d\d)`,
  String.raw`(?<day>\d{1,2})\.\s?(?<month>\d{1,2})\.\s?(?<year>\d{4})`,
  String.raw`(?:[a-z]+, )?(?<day>\d{1,2})\.?[ -](?<monthName>[a-z]{3,})\.?[ -](?<year>\d{4})`,
  String.raw`(?:[a-z]+, )?(?<monthName>[a-z]{3,})\.? (?<day>\d{1,2})(?:st|nd|rd|th)?,? (?<year>\d{4})`,
].map((day) => new RegExp(String.raw`^${day}(?:(?:T|,?\s+)${TIME})?$`, 'i'))

const timeAlone = new RegExp(`^${TIME}$`, 'i')

/**
 * Parses dates with the configured Java patterns first, then with the unambiguous formats. Unlike SimpleDateFormat, it
 * rejects February 31 and never ignores the end of a string, which often holds the time zone.
 */
export class DateReader {
  readonly #forms: readonly RegExp[]
  readonly #zone: TimeZone
  readonly #thisYear: number
  readonly #onCut: ((text: string) => void) | undefined

  /** `onCut` gets a time whose digits after the milliseconds are lost. */
  constructor(patterns: readonly string[], zone: TimeZone, nowMs: number, onCut?: (text: string) => void) {
    this.#onCut = onCut
    this.#forms = [...patterns.map(formOf), ...unambiguous]
    this.#zone = zone
    this.#thisYear = new Date(nowMs).getUTCFullYear()
  }

  timestamp(text: string): number | undefined {
    const reading = this.#read(text, this.#forms)
    if (reading === undefined) return undefined
    if (reading.isCut) this.#onCut?.(text)
    return reading.offsetMs === undefined
      ? this.#zone.toInstant(reading.wallMs, 'later')
      : reading.wallMs - reading.offsetMs
  }

  /** Parses a date without time zone conversion, and returns it at midnight UTC. */
  day(text: string): number | undefined {
    const reading = this.#read(text, this.#forms)
    return reading && Math.floor(reading.wallMs / DAY_MS) * DAY_MS
  }

  /** Parses a time of day without time zone conversion. */
  time(text: string): number | undefined {
    const reading = this.#read(text, [...this.#forms, timeAlone])
    if (reading?.isCut) this.#onCut?.(text)
    return reading && ((reading.wallMs % DAY_MS) + DAY_MS) % DAY_MS
  }

  #read(text: string, forms: readonly RegExp[]): Reading | undefined {
    for (const form of forms) {
      const fields = form.exec(text)?.groups
      if (fields === undefined) continue
      const wallMs = this.#dayOf(fields) + timeOf(fields)
      const offsetMs = fields.zone === undefined ? undefined : (offsetOfZone(fields.zone) ?? Number.NaN)
      if (!Number.isNaN(wallMs + (offsetMs ?? 0)))
        return { wallMs, offsetMs, isCut: /^\d{3}0*[1-9]/.test(fields.fraction ?? '') }
    }
    return undefined
  }

  #dayOf({ year = '1970', shortYear, month = '1', monthName, day = '1' }: Record<string, string | undefined>): number {
    const monthIndex =
      monthName === undefined
        ? Number(month) - 1
        : monthNames.findIndex((name) => name.toLowerCase().startsWith(monthName.toLowerCase()))
    const date = new Date(0)
    date.setUTCFullYear(shortYear === undefined ? Number(year) : this.#fullYear(shortYear), monthIndex, Number(day))
    return date.getUTCMonth() === monthIndex ? date.getTime() : Number.NaN
  }

  /** Expands a two-digit year, as Java does, to a year between 80 years ago and 20 years ahead. */
  #fullYear(digits: string): number {
    const first = this.#thisYear - 80
    return digits.length > 2 ? Number(digits) : first + ((Number(digits) - (first % 100) + 100) % 100)
  }
}

/** Returns the UTC offset of `+02`, `-0800`, `GMT+5:30` or `CEST` in milliseconds. */
function offsetOfZone(text: string): number | undefined {
  return /^z$/i.test(text) ? 0 : (parseOffsetMs(text) ?? parseZoneAt(text, 0, 0)?.value)
}

function timeOf(fields: Record<string, string | undefined>): number {
  const { hour = 0, minute = 0, second = 0, fraction = '', half } = fields
  if (Number(hour) > (half === undefined ? 23 : 12) || Number(minute) > 59 || Number(second) > 59) return Number.NaN
  const hours = half === undefined ? Number(hour) : (Number(hour) % 12) + (/p/i.test(half) ? 12 : 0)
  const milliseconds = Number(fraction.slice(0, 3).padEnd(3, '0'))
  return ((hours * 60 + Number(minute)) * 60 + Number(second)) * 1000 + milliseconds
}

/** Compiles a SimpleDateFormat pattern to a regular expression. Throws if the pattern is invalid or unsupported. */
export function formOf(pattern: string): RegExp {
  const parts = parseDatePattern(pattern).map((part) =>
    'text' in part ? part.text.replace(/[^\w\s]/g, String.raw`\$&`) : fieldForm(part, pattern),
  )
  return new RegExp(`^${parts.join('')}$`, 'i')
}

const fieldNames: Readonly<Record<string, string>> = {
  M: 'month',
  L: 'month',
  d: 'day',
  H: 'hour',
  h: 'hour',
  K: 'hour',
  m: 'minute',
  s: 'second',
}

function fieldForm({ letter, count, isAbutting }: PatternField, pattern: string): string {
  const name = fieldNames[letter]
  if (name === 'month' && count > 2) return '(?<monthName>[a-z]{3,})'
  if (name !== undefined) return String.raw`(?<${name}>\d{${isAbutting ? count : '1,2'}})`
  if (letter === 'y' && count > 2) return String.raw`(?<year>\d{4})`
  if (letter === 'y') return String.raw`(?<shortYear>\d\d${isAbutting ? '' : String.raw`|\d{4}`})`
  if (letter === 'S') return String.raw`(?<fraction>\d+)`
  if (letter === 'a') return '(?<half>[ap]m)'
  if (letter === 'E') return '[a-z]{3,}'
  if ('zZX'.includes(letter)) return ZONE
  throw new ConfigError(`the letter ${letter} in ${pattern} is not supported`)
}
