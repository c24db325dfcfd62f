import { DAY_MS, SimpleDateFormat } from '@ottla/java-compat/dates'
import { millisecondsOf } from './far-date.ts'

/** The forms in which Connect writes dates into texts. None has a short year, so that the time of today does not count. */
export const isoForms = {
  date: new SimpleDateFormat('yyyy-MM-dd'),
  time: new SimpleDateFormat("HH:mm:ss.SSS'Z'"),
  timestamp: new SimpleDateFormat("yyyy-MM-dd'T'HH:mm:ss.SSS'Z'"),
} as const

/** Connect looks at the value and not at its schema: what lies before the second of January 1970 is taken for a time of the day. */
export function isoText(date: Date): string {
  const milliseconds = millisecondsOf(date)
  if (milliseconds < DAY_MS) return isoForms.time.format(milliseconds)
  const isDay = BigInt(milliseconds) % BigInt(DAY_MS) === 0n
  return (isDay ? isoForms.date : isoForms.timestamp).format(milliseconds)
}
