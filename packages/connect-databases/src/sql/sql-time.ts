/** Parses and formats SQL dates and times in the proleptic Gregorian calendar. */

import { DataError } from '@ottla/connect'
import { nanosPerUnit, type TimeUnit } from '@ottla/connect/formats'
import type { TimeZone } from '@ottla/java-compat/time-zone'
import { shorten } from '@ottla/platform'

export const DAY_MS = 86_400_000
const MS_NANOS = nanosPerUnit.milliseconds

/** The millisecond values that JDBC drivers return for PostgreSQL's `infinity` and `-infinity`. */
export const INFINITIES: ReadonlyMap<unknown, bigint> = new Map([
  ['infinity', 9223372036825200000n],
  ['-infinity', -9223372036832400000n],
])

/** The 32-bit day counts that represent the dates `infinity` and `-infinity`. */
export const INFINITE_DAYS: ReadonlyMap<unknown, number> = new Map([
  ['infinity', 2 ** 31 - 1],
  ['-infinity', -(2 ** 31)],
])

export interface Instant {
  readonly ms: number
  /** Nanoseconds within the millisecond, from 0 to 999,999. */
  readonly nanos: number
}

const CLOCK = String.raw`(\d\d):(\d\d)(?::(\d\d)(?:\.(\d{1,9}))?)? ?(Z|[+-]\d\d(?::?\d\d){0,2})?`
const TIMESTAMP = new RegExp(String.raw`^\+?(-?\d{4,7})-(\d\d)-(\d\d)(?:[ T]${CLOCK})?( BC)?$`)
const TIME = new RegExp(`^${CLOCK}$`)

/** Reads a date with or without a time. `zone` applies if the string has no offset; overlaps resolve as in JDBC drivers. */
export function parseTimestamp(text: string, zone: TimeZone): Instant {
  const match = TIMESTAMP.exec(text)
  if (match === null) throw new DataError(`${shown(text)} is not a valid date or timestamp`)
  const [, year, month, day, hours, minutes, seconds, fraction, offset, era] = match
  const date = new Date(0)
  date.setUTCFullYear(era === undefined ? Number(year) : 1 - Number(year), Number(month) - 1, Number(day))
  const { ms, nanos } = clockOf(hours, minutes, seconds, fraction)
  if (date.getUTCMonth() !== Number(month) - 1 || !(ms <= DAY_MS)) {
    throw new DataError(`${shown(text)} is not a valid date or timestamp`)
  }
  const wallMs = date.getTime() + ms
  return { ms: offset === undefined ? zone.toInstant(wallMs, 'later') : wallMs - offsetMs(offset), nanos }
}

/** Parses a time of day as the time since midnight. A time with an offset is converted to UTC. */
export function parseTime(text: string): Instant {
  const [, hours, minutes, seconds, fraction, offset] = TIME.exec(text) ?? []
  const { ms, nanos } = clockOf(hours, minutes, seconds, fraction)
  if (hours === undefined || !(ms <= DAY_MS)) throw new DataError(`${shown(text)} is not a valid time of day`)
  return { ms: offset === undefined ? ms : (ms - offsetMs(offset) + DAY_MS) % DAY_MS, nanos }
}

function clockOf(hours = '0', minutes = '0', seconds = '0', fraction = '0'): Instant {
  if (Number(minutes) > 59 || Number(seconds) > 60) return { ms: Number.NaN, nanos: 0 }
  const nanos = Number(fraction) * 10 ** (9 - fraction.length)
  const wholeSeconds = Number(hours) * 3600 + Number(minutes) * 60 + Number(seconds)
  return { ms: wholeSeconds * 1000 + Math.floor(nanos / 1e6), nanos: nanos % 1e6 }
}

function offsetMs(offset: string): number {
  const [hours = 0, minutes = 0, seconds = 0] = (offset.match(/\d\d/g) ?? []).map(Number)
  return (offset.startsWith('-') ? -1000 : 1000) * (hours * 3600 + minutes * 60 + seconds)
}

/** Formats a date such as `2024-03-01`, followed by `rest`, and then by ` BC` for years before 1. */
export function formatDate(ms: number, rest = ''): string {
  const date = new Date(ms)
  const year = date.getUTCFullYear()
  const day = `${pad(year < 1 ? 1 - year : year, 4)}-${pad(date.getUTCMonth() + 1, 2)}-${pad(date.getUTCDate(), 2)}`
  return year < 1 ? `${day}${rest} BC` : day + rest
}

/** Formats a time such as `13:05:09.120`, with six fractional digits if the value has microseconds. */
export function formatTime({ ms, nanos }: Instant): string {
  const micros = nanos < 1000 ? '' : pad(Math.floor(nanos / 1000), 3)
  return `${formatClock(Math.floor(ms / 1000))}.${pad(ms % 1000, 3)}${micros}`
}

/** Formats the wall-clock time in a zone, such as `2024-03-01 13:05:09.120`. */
export function formatTimestamp({ ms, nanos }: Instant, zone: TimeZone, { hasOffset = false } = {}): string {
  const offset = zone.offsetAt(ms)
  const wallMs = ms + offset
  const time = formatTime({ ms: wallMs - Math.floor(wallMs / DAY_MS) * DAY_MS, nanos })
  return formatDate(wallMs, hasOffset ? ` ${time}${formatOffset(offset)}` : ` ${time}`)
}

/** Formats an instant as ISO 8601 in UTC, without the `Z` and with `digits` fractional digits. */
export function formatIso({ ms, nanos }: Instant, digits: number): string {
  const whole = new Date(ms).toISOString().slice(0, -1) + pad(nanos, 6)
  return whole.slice(0, whole.length - (digits === 0 ? 10 : 9 - digits))
}

function formatOffset(ms: number): string {
  return ms === 0 ? '+00' : (ms < 0 ? '-' : '+') + formatClock(Math.abs(ms) / 1000)
}

function formatClock(seconds: number): string {
  return `${pad(Math.floor(seconds / 3600), 2)}:${pad(Math.floor(seconds / 60) % 60, 2)}:${pad(seconds % 60, 2)}`
}

function pad(value: number, length: number): string {
  return String(value).padStart(length, '0')
}

/** Converts a count of units since the Unix epoch to an instant. */
export function instantOfUnits(count: number | bigint, unit: TimeUnit): Instant {
  const nanos = BigInt(count) * nanosPerUnit[unit]
  const rest = ((nanos % MS_NANOS) + MS_NANOS) % MS_NANOS
  return { ms: Number((nanos - rest) / MS_NANOS), nanos: Number(rest) }
}

export function unitsOfInstant({ ms, nanos }: Instant, unit: TimeUnit): bigint {
  return (BigInt(ms) * MS_NANOS + BigInt(nanos - (nanos % Number(nanosPerUnit[unit])))) / nanosPerUnit[unit]
}

/** Quotes and truncates a value for an error message. */
export function shown(value: unknown): string {
  return JSON.stringify(shorten(String(value), 60))
}
