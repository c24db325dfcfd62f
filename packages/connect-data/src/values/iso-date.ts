import { DAY_MS, SimpleDateFormat } from '@ottla/java-compat/dates'
import { millisecondsOf } from './far-date.ts'

/**
 * The formats in which Connect writes dates as strings. None has a two-digit year, so parsing does not depend on the
 * current time.
 */
export const isoForms = {
  date: new SimpleDateFormat('yyyy-MM-dd'),
  time: new SimpleDateFormat("HH:mm:ss.SSS'Z'"),
  timestamp: new SimpleDateFormat("yyyy-MM-dd'T'HH:mm:ss.SSS'Z'"),
} as const

/**
 * Formats a date as Connect does, by its value and not its schema: anything before 1970-01-02 is formatted as a time of
 * day.
 */
export function isoText(date: Date): string {
  const milliseconds = millisecondsOf(date)
  if (milliseconds < DAY_MS) return isoForms.time.format(milliseconds)
  const isDay = BigInt(milliseconds) % BigInt(DAY_MS) === 0n
  return (isDay ? isoForms.date : isoForms.timestamp).format(milliseconds)
}
