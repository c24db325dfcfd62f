/**
 * The notations that Flink accepts, which differ between its casts, functions and formats. Each parser returns undefined
 * for any other string. tools/conformance/recordings/flink-text has Flink's results.
 */
import { DAY_MS, toEpochDay } from '@ottla/java-compat/dates'
import type { Int64 } from './integer-math.ts'
import { trim } from './text.ts'
import { toBigintValue } from './value.ts'

export function readInteger(text: string, bits: 32 | 64): Int64 | undefined {
  if (!/^[+-]?0*\d{1,19}$/.test(text)) return undefined
  if (text.length < 10) return Number(text) + 0
  const value = BigInt(text)
  return BigInt.asIntN(bits, value) === value ? toBigintValue(value) : undefined
}

/** A cast drops a fraction, and needs no digit before the point. */
export function castInteger(text: string, bits: 32 | 64): Int64 | undefined {
  const [, sign, digits, fraction] = /^ *(?! )([+-]?)(\d*)(\.\d*)? *$/.exec(text) ?? []
  return digits || fraction ? readInteger(`${sign}0${digits}`, bits) : undefined
}

export function readDouble(text: string): number | undefined {
  const isValid = /^[+-]?(?:NaN|Infinity|(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][+-]?\d+)?[dDfF]?)$/.test(trim(text))
  return isValid ? Number.parseFloat(trim(text)) : undefined
}

/** Whether 30 February is invalid, the end of February, or in March. The last two also accept 24:00:00. */
type Overflow = 'reject' | 'clamp' | 'carry'

function toDays(year: number, month: number, day: number, overflow: Overflow): number | undefined {
  if (month < 1 || month > 12 || day < 1 || day > 31) return undefined
  const days = toEpochDay({ year, month, day: 1 }, 'iso') + day - 1
  if (day <= 28 || month === 12 || overflow === 'carry') return days
  const last = toEpochDay({ year, month: month + 1, day: 1 }, 'iso') - 1
  return overflow === 'reject' && days > last ? undefined : Math.min(days, last)
}

function toTimeOfDay(
  [hour = '0', minute = '0', second = '0', fraction = '']: readonly (string | undefined)[],
  overflow: Overflow,
): number | undefined {
  const timeMs =
    ((Number(hour) * 60 + Number(minute)) * 60 + Number(second)) * 1000 + Number(fraction.padEnd(3, '0').slice(0, 3))
  if (overflow === 'carry') return timeMs
  return Number(minute) < 60 && Number(second) < 60 && timeMs < DAY_MS + Number(overflow === 'clamp')
    ? timeMs
    : undefined
}

type TimeParser = (text: string) => number | undefined

function dates(pattern: RegExp, overflow: Overflow): TimeParser {
  return (text) => {
    const [, year, month = 1, day = 1] = pattern.exec(text) ?? []
    return year === undefined ? undefined : toDays(Number(year), Number(month), Number(day), overflow)
  }
}

function times(pattern: RegExp, overflow: Overflow): TimeParser {
  return (text) => {
    const parts = pattern.exec(text)
    const timeMs = parts === null ? undefined : toTimeOfDay(parts.slice(1), overflow)
    return timeMs && timeMs % DAY_MS
  }
}

function timestamps(pattern: RegExp, overflow: Overflow): TimeParser {
  return (text) => {
    const parts = pattern.exec(text)
    if (parts === null) return undefined
    const days = toDays(Number(parts[1]), Number(parts[2]), Number(parts[3]), overflow)
    const timeMs = toTimeOfDay(parts.slice(4), overflow)
    return days === undefined || timeMs === undefined ? undefined : days * DAY_MS + timeMs
  }
}

const readDateParts = dates(/^ *0*(\d{1,4}) *(?:- *(\d{1,9}) *(?:- *(\d{1,9}) *)?)?$/, 'reject')
const readTimeParts = times(/^ *(\d{1,9}) *(?:: *(\d{1,9}) *(?:: *(\d{1,9}) *(?:\.\d* *)?)?)?$/, 'reject')

export const castDate: TimeParser = (text) => readDateParts(text.split(' ', 1)[0] || text)
export const castTimestamp = timestamps(
  /^(\d{4})-(\d\d?)-(\d\d?)(?: (\d\d?):(\d\d?):(\d\d?)(?:\.(\d{0,9}))?)?$/,
  'clamp',
)

/** Flink adds an offset to the time, instead of subtracting it. */
export const castTime: TimeParser = (text) => {
  const [, time = '', sign, hours = 0, minutes = 0] = /^([^Z+-]*)(?:Z|([+-])(\d\d?)(?::(\d\d?))?)?$/.exec(text) ?? []
  const timeMs =
    (readTimeParts(time) ?? Number.NaN) + (sign === '-' ? -60_000 : 60_000) * (Number(hours) * 60 + Number(minutes))
  return timeMs >= 0 && timeMs < DAY_MS ? timeMs : undefined
}

/** The notations of `valueOf` in Java's `java.sql.Date` and `Timestamp`. */
export const readJdbcDate = dates(/^([+\d]\d{3})-([+\d]?\d)-([+\d]?\d)$/, 'carry')
export const readJdbcTimestamp = timestamps(
  /^([+\d]\d{3})-([+\d]?\d)-([+\d]?\d)(?: ([+-]?\d{1,9}):([+-]?\d{1,9}):([+-]?\d{1,9})(?:\.(\d{1,9}))?)?$/,
  'carry',
)

export const readIsoDate = dates(/^(\d{4})-(\d\d)-(\d\d)$/, 'reject')
export const readIsoTime = times(/^(\d\d):(\d\d)(?::(\d\d)(?:\.\d{0,9})?)?$/, 'reject')
export const readIsoTimestamp = timestamps(
  /^(\d{4})-(\d\d)-(\d\d)T(\d\d):(\d\d)(?::(\d\d)(?:\.(\d{0,9}))?)?$/i,
  'reject',
)
export const readSqlTime = times(/^(\d\d):(\d\d):(\d\d)(?:\.(\d{0,9}))?$/, 'clamp')
export const readSqlTimestamp = timestamps(/^(\d{4})-(\d\d)-(\d\d) (\d\d):(\d\d):(\d\d)(?:\.(\d{0,9}))?$/, 'clamp')
