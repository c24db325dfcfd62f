/** The header that carries a record's event time while its Kafka timestamp is the time of writing. */
import type { RecordHeader } from '@ottla/protocol/record'

/** Its value is the milliseconds since 1970 in decimal digits. */
const TIME_HEADER = 'ottla.time'
const ZERO = 0x30

/**
 * The processor metadata entry with the most by which the event time of a changelog record has been ahead of its Kafka
 * timestamp. A search for an event time must start this much earlier.
 */
export const LEAD_KEY = 'lead:'

export function createTimeHeader(timeMs: number): RecordHeader {
  // V8 prints such a number as a double, which costs more than the rest of the header.
  let length = 1
  for (let limit = 10; limit <= timeMs; limit *= 10) length++
  const value = new Uint8Array(length)
  for (let rest = timeMs; length > 0;) {
    const next = Math.floor(rest / 10)
    value[--length] = ZERO + (rest - next * 10)
    rest = next
  }
  return { key: TIME_HEADER, value }
}

/** Removes the header, so that it cannot reach a result with another time, and returns its time. A malformed one stays. */
export function takeEventTime(headers: RecordHeader[]): number | undefined {
  for (let index = headers.length - 1; index >= 0; index--) {
    const { key, value } = headers[index]!
    if (key !== TIME_HEADER || !value?.length) continue
    let timeMs = 0
    for (const byte of value) timeMs = byte >= ZERO && byte <= ZERO + 9 ? timeMs * 10 + (byte - ZERO) : Number.NaN
    if (!Number.isSafeInteger(timeMs)) return undefined
    headers.splice(index, 1)
    return timeMs
  }
  return undefined
}
