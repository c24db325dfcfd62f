import type { IncomingHttpHeaders } from 'node:http'

/** The longest wait that a server can ask for, so that a wrong date cannot stop a task for years. */
const RETRY_AFTER_MAX_MS = 3_600_000

/**
 * Returns how long a response asks the client to wait, or 0. A date is compared with the response's own `Date` header,
 * so that the difference between the two clocks does not matter.
 */
export function retryAfterMs(headers: IncomingHttpHeaders | undefined, nowMs: number): number {
  const text = headers?.['retry-after']?.trim()
  if (!text) return 0
  const waitMs = /^\d+(\.\d+)?$/.test(text)
    ? 1000 * Number(text)
    : (parseHttpDate(text, nowMs) ?? 0) - (parseHttpDate(headers?.date ?? '', nowMs) ?? nowMs)
  return Math.min(Math.max(0, waitMs), RETRY_AFTER_MAX_MS)
}

/** Parses the three date formats of RFC 9110, which are all in GMT, and ISO 8601, which some APIs send instead. */
function parseHttpDate(text: string, nowMs: number): number | undefined {
  const century = String(new Date(nowMs).getUTCFullYear()).slice(0, -2)
  const complete = text
    .replace(/ (\d\d)-([A-Z][a-z]{2})-(\d\d) /, ` $1 $2 ${century}$3 `)
    .replace(/(:\d\d \d{4})$/, '$1 GMT')
  const ms = /\d\d:\d\d/.test(complete) ? Date.parse(complete) : Number.NaN
  return Number.isNaN(ms) ? undefined : ms
}
