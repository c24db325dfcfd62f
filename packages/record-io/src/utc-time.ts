const FORM = /^(\d{4}-\d{2}-\d{2})(?:[T ](\d{2}:\d{2}(?::\d{2}(?:\.\d{1,9})?)?) ?(Z|[-+]\d{2}(?::?\d{2})?)?)?$/i

/**
 * Parses an ISO 8601 date or time, with `T` or a space before the hour, to milliseconds since the epoch. Without a zone
 * it is UTC, regardless of the local time zone. Returns `undefined` for any other string.
 */
export function utcTimeMs(text: string): number | undefined {
  const match = FORM.exec(text)
  if (match === null) return undefined
  const [, day, time = '00:00', zone = 'Z'] = match
  const offset = zone.replace(/^([-+]\d{2}):?(\d{2})?$/, (_, hours, minutes = '00') => `${hours}:${minutes}`)
  const ms = Date.parse(`${day}T${time}${offset.toUpperCase()}`)
  // `Date.parse` would read February 30 as March 2.
  const isOfCalendar = !Number.isNaN(ms) && new Date(`${day}T00:00Z`).toISOString().startsWith(day!)
  return isOfCalendar ? ms : undefined
}

/**
 * Formats a timestamp as ISO 8601. Producers can write any value, so one outside the range of `Date` is printed as a
 * number.
 */
export function isoTime(timestampMs: number): string {
  return Math.abs(timestampMs) <= 8.64e15 ? new Date(timestampMs).toISOString() : BigInt(timestampMs).toString()
}
