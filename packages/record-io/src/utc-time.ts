const FORM = /^(\d{4}-\d{2}-\d{2})(?:[T ](\d{2}:\d{2}(?::\d{2}(?:\.\d{1,9})?)?) ?(Z|[-+]\d{2}(?::?\d{2})?)?)?$/i

/**
 * Milliseconds since the epoch of a time as ISO 8601 writes it, with `T` or a space before the hours, or of the beginning
 * of a day. It is in UTC where it names no zone, whatever the zone of the machine. `undefined` for any other text.
 */
export function utcTimeMs(text: string): number | undefined {
  const match = FORM.exec(text)
  if (match === null) return undefined
  const [, day, time = '00:00', zone = 'Z'] = match
  const offset = zone.replace(/^([-+]\d{2}):?(\d{2})?$/, (_, hours, minutes = '00') => `${hours}:${minutes}`)
  const ms = Date.parse(`${day}T${time}${offset.toUpperCase()}`)
  // The parser takes February 30 for March 2.
  const isOfCalendar = !Number.isNaN(ms) && new Date(`${day}T00:00Z`).toISOString().startsWith(day!)
  return isOfCalendar ? ms : undefined
}

/** Timestamps are whatever a producer wrote: one that no calendar holds stays a number. */
export function isoTime(timestampMs: number): string {
  return Math.abs(timestampMs) <= 8.64e15 ? new Date(timestampMs).toISOString() : BigInt(timestampMs).toString()
}
