import { parseDuration } from '@ottla/operations'
import { utcTimeMs } from '@ottla/record-io'

/** Parses an ISO time, `-1h`, `now`, `yesterday 14:00` or the output of `date` to milliseconds since the epoch. */
export function timeMs(text: string, nowMs: number = Date.now()): number | undefined {
  if (text === 'now') return nowMs
  const agoMs = text[0] === '-' ? parseDuration(text.slice(1)) : undefined
  if (agoMs !== undefined) return Math.floor(nowMs - agoMs)
  return utcTimeMs(text) ?? recentDayMs(text, nowMs) ?? zonedTimeMs(text)
}

/** Parses `today` and `yesterday`, in the local time zone unless `Z` or `UTC` follows. */
function recentDayMs(text: string, nowMs: number): number | undefined {
  const match = /^(today|yesterday)(?:[ T]([01]?\d|2[0-3]):([0-5]\d)(?::([0-5]\d))?)?( ?(?:Z|UTC))?$/i.exec(text)
  if (match === null) return undefined
  const [, day, hours = 0, minutes = 0, seconds = 0, utc] = match
  const back = day!.toLowerCase() === 'today' ? 0 : 1
  const now = new Date(nowMs)
  const time = [Number(hours), Number(minutes), Number(seconds)] as const
  if (utc !== undefined) return Date.UTC(now.getUTCFullYear(), now.getUTCMonth(), now.getUTCDate() - back, ...time)
  return new Date(now.getFullYear(), now.getMonth(), now.getDate() - back, ...time).getTime()
}

/** Parses other date formats, if they name both the month and the time zone. */
function zonedTimeMs(text: string): number | undefined {
  const isClear = /\b(jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec).*(GMT|UTC|[-+]\d{2}:?\d{2})( \(.*\)| \d{4})?$/i
  const ms = isClear.test(text) ? Date.parse(text) : Number.NaN
  return Number.isNaN(ms) ? undefined : ms
}
