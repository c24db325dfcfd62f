/** The record headers that hold the delay and the priority of a job. Their values are decimal strings. */

/** Milliseconds after the record's timestamp. */
export const DELAY_HEADER = 'ottla.delay.ms'
/** Milliseconds since 1970. It overrides the delay. */
export const DELIVER_AT_HEADER = 'ottla.deliver.at.ms'
/** An integer from `-PRIORITY_MAX` to `PRIORITY_MAX`. Higher priorities are delivered first. */
export const PRIORITY_HEADER = 'ottla.priority'
export const PRIORITY_MAX = 5

const DIGITS_MAX = 15
const ZERO = 0x30
const MINUS = 0x2d

type Headers = Iterable<{ readonly key: string; readonly value: Uint8Array | null }>

/** Returns a record's due time, or 0 if it has no delay. A header that is not a number is ignored. */
export function readDueMs(headers: Headers, timestampMs: number, defaultDelayMs = 0): number {
  let delayMs = defaultDelayMs
  for (const { key, value } of headers) {
    const number = key === DELIVER_AT_HEADER || key === DELAY_HEADER ? parseDecimal(value) : undefined
    if (number === undefined) continue
    if (key === DELIVER_AT_HEADER) return number
    delayMs = number
  }
  return delayMs === 0 ? 0 : timestampMs + delayMs
}

/** Returns a record's priority, which is 0 without a valid header. One beyond the range counts as the nearest. */
export function readPriority(headers: Headers): number {
  for (const { key, value } of headers) {
    if (key !== PRIORITY_HEADER || value === null) continue
    const isNegative = value[0] === MINUS
    const size = parseDecimal(isNegative ? value.subarray(1) : value)
    if (size) return (isNegative ? -1 : 1) * Math.min(size, PRIORITY_MAX)
  }
  return 0
}

function parseDecimal(bytes: Uint8Array | null): number | undefined {
  if (bytes === null || bytes.length === 0 || bytes.length > DIGITS_MAX) return undefined
  let number = 0
  for (const byte of bytes) {
    if (byte < ZERO || byte > ZERO + 9) return undefined
    number = number * 10 + byte - ZERO
  }
  return number
}
