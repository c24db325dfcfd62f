/** The strings that CAST writes and reads for each type. */

import { DAY_MS, fromEpochDay, toEpochDay } from '@ottla/java-compat/dates'
import { formatDouble } from '@ottla/java-compat/numbers'
import { parseOffsetMs } from '@ottla/java-compat/time-zone'
import { bufferOf } from '@ottla/platform'
import { EvaluationError, quoteExcerpt } from './evaluation-error.ts'
import { type Int64, MAX_BIGINT, MIN_BIGINT } from './integer-math.ts'
import { listEntries } from './maps.ts'
import type { SqlType } from './sql-type.ts'
import { type MapValue, toBigintValue, type Value } from './value.ts'

/** Formats a value as a cast to STRING does. Null is `null`, and BYTES is base64. */
export function formatValue(value: Value, type: SqlType): string {
  if (value === null) return 'null'
  switch (type.kind) {
    case 'DOUBLE':
      return formatDouble(value as number)
    case 'BYTES':
      return bufferOf(value as Uint8Array).toString('base64')
    case 'DATE':
      return formatDate(value as number)
    case 'TIME':
      return formatTimeOfDay(value as number).slice(0, (value as number) % 60_000 < 1000 ? 5 : 8)
    case 'TIMESTAMP':
      return `${formatDate(Math.floor((value as number) / DAY_MS))}T${formatTimeOfDay(timeOfDay(value as number))}`
    case 'ARRAY':
      return `[${(value as Value[]).map((element) => formatValue(element, type.element)).join(', ')}]`
    case 'MAP': {
      const entries = listEntries(value as MapValue)
      return `{${entries.map(([key, item]) => `${formatValue(key, type.key)}=${formatValue(item, type.value)}`).join(', ')}}`
    }
    case 'STRUCT': {
      const fields = type.fields.flatMap((field, index) => {
        const item = (value as Value[])[index] ?? null
        return item === null ? [] : `${field.name}=${formatValue(item, field.type)}`
      })
      return `Struct{${fields.join()}}`
    }
    default:
      return String(value)
  }
}

/** Returns the milliseconds since midnight, also for times before 1970. */
export function timeOfDay(timestampMs: number): number {
  return timestampMs - Math.floor(timestampMs / DAY_MS) * DAY_MS
}

const pad = (value: number, length: number) => String(value).padStart(length, '0')

function formatDate(epochDay: number): string {
  const { year, month, day } = fromEpochDay(epochDay, 'iso')
  return `${year < 0 ? '-' : year > 9999 ? '+' : ''}${pad(Math.abs(year), 4)}-${pad(month, 2)}-${pad(day, 2)}`
}

/** Formats a time as `HH:mm:ss.SSS`. */
export function formatTimeOfDay(timeMs: number): string {
  const seconds = Math.floor(timeMs / 1000)
  const minutes = Math.floor(seconds / 60)
  return `${pad(Math.floor(minutes / 60), 2)}:${pad(minutes % 60, 2)}:${pad(seconds % 60, 2)}.${pad(timeMs % 1000, 3)}`
}

/** Removes spaces and control characters from both ends, like Java's `String.trim`. */
export function trim(text: string): string {
  let start = 0
  let end = text.length
  while (start < end && text.charCodeAt(start) <= 0x20) start++
  while (end > start && text.charCodeAt(end - 1) <= 0x20) end--
  return text.slice(start, end)
}

function invalid(text: string, typeName: string, form?: string): EvaluationError {
  const hint = form === undefined ? '' : ` The form is ${form}.`
  return new EvaluationError(`${quoteExcerpt(text)} is not a valid ${typeName}.${hint}`)
}

const INTEGER_FORM = /^[+-]?\d{1,100}$/
const DOUBLE_FORM = /^[+-]?(?:NaN|Infinity|(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][+-]?\d+)?[dDfF]?)$/
const DATE_FORM = /^(\d{4}|[+-]\d{4,6})(?:-(\d\d)(?:-(\d\d))?)?$/
const TIME_FORM = /^(\d\d)(?::(\d\d)(?::(\d\d)(?:\.(\d{1,9}))?)?)?$/

export function parseInteger(text: string): number {
  const value = Number(text)
  if (INTEGER_FORM.test(text) && value === (value | 0)) return value | 0
  throw invalid(text, 'INTEGER')
}

export function parseBigint(text: string): Int64 {
  if (!INTEGER_FORM.test(text)) throw invalid(text, 'BIGINT')
  if (text.length < 16) return Number(text) + 0
  const value = BigInt(text)
  if (value < MIN_BIGINT || value > MAX_BIGINT) throw invalid(text, 'BIGINT')
  return toBigintValue(value)
}

export function parseDouble(text: string): number {
  if (DOUBLE_FORM.test(text)) return Number.parseFloat(text)
  throw invalid(text, 'DOUBLE')
}

/** Accepts any prefix of `true`, `yes`, `false` or `no` in any letter case. It returns undefined for other strings. */
export function parseBoolean(text: string): boolean | undefined {
  if (text === '') return undefined
  const prefix = text.toLowerCase()
  if ('true'.startsWith(prefix) || 'yes'.startsWith(prefix)) return true
  return 'false'.startsWith(prefix) || 'no'.startsWith(prefix) ? false : undefined
}

/** Decodes base64. Line breaks are allowed, and the padding is optional. */
export function parseBase64(text: string): Uint8Array {
  const digits = text.replace(/[\r\n]/g, '').replace(/==?$/, '')
  if (/[^A-Za-z0-9+/]/.test(digits) || digits.length % 4 === 1) throw invalid(text, 'base64 string')
  return Buffer.from(digits, 'base64')
}

/** Parses `2020-05-26`, `2020-05` or `2020` to days since 1970-01-01. */
export function parseDate(text: string): number {
  const epochDay = readDate(text)
  if (epochDay === undefined) throw invalid(text, 'DATE', 'yyyy-MM-dd')
  return epochDay
}

/** Parses `23:59:58.123` to milliseconds since midnight. The parts after the hour are optional. */
export function parseTime(text: string): number {
  const timeMs = readTime(text)
  if (timeMs === undefined) throw invalid(text, 'TIME', 'HH:mm:ss.SSS')
  return timeMs
}

/** ISO 8601 allows 24:00 for the end of a day. */
const END_OF_DAY = /^24(:00(:00(\.0+)?)?)?$/

/** Parses `2020-05-26T23:59:58.123`, or a prefix such as `2020-05`. The time is in UTC unless it ends in an offset. */
export function parseTimestamp(text: string): number {
  const separator = text.indexOf('T')
  const epochDay = readDate(separator < 0 ? text : text.slice(0, separator))
  const rest = separator < 0 ? '' : text.slice(separator + 1)
  const zoneStart = rest.search(/[Z+-]|$/)
  const zone = rest.slice(zoneStart)
  const time = rest.slice(0, zoneStart)
  const timeMs = time === '' ? 0 : END_OF_DAY.test(time) ? DAY_MS : readTime(time)
  const offsetMs = zone === '' || zone === 'Z' ? 0 : parseOffsetMs(zone)
  if (epochDay === undefined || timeMs === undefined || offsetMs === undefined) {
    throw invalid(text, 'TIMESTAMP', 'yyyy-MM-ddTHH:mm:ss.SSS, optionally with Z or an offset such as +0200')
  }
  return epochDay * DAY_MS + timeMs - offsetMs
}

function readDate(text: string): number | undefined {
  const match = DATE_FORM.exec(text)
  if (match === null) return undefined
  const date = { year: Number(match[1]), month: Number(match[2] ?? 1), day: Number(match[3] ?? 1) }
  const epochDay = toEpochDay(date, 'iso')
  // A day or month that is out of range moves the date into another month.
  return fromEpochDay(epochDay, 'iso').month === date.month ? epochDay : undefined
}

function readTime(text: string): number | undefined {
  const match = TIME_FORM.exec(text)
  if (match === null) return undefined
  const hours = Number(match[1])
  const minutes = Number(match[2] ?? 0)
  const seconds = Number(match[3] ?? 0)
  if (hours > 23 || minutes > 59 || seconds > 59) return undefined
  return ((hours * 60 + minutes) * 60 + seconds) * 1000 + Number((match[4] ?? '').padEnd(3, '0').slice(0, 3))
}
