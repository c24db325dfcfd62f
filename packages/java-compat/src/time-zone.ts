import { JavaFormatError } from './format-error.ts'

export { JavaFormatError }

const DAY_MS = 86_400_000
const CACHED_DAYS_MAX = 50_000
/** The largest instant that `Intl` accepts, which is the limit of a Date. */
const INSTANT_MS_MAX = 8.64e15

/**
 * Selects the instant of a local time that occurs twice because the clocks are set back. `java.time` and Joda-Time use the
 * earlier one. `Calendar` uses the later one, and so do `SimpleDateFormat` and JDBC drivers.
 */
export type Overlap = 'earlier' | 'later'

/** The offsets of one UTC day. No zone changes its offset twice in a day. */
interface DayOffsets {
  readonly beforeMs: number
  readonly afterMs: number
  readonly changeMs: number
}

/**
 * Converts between instants and local times by the runtime's time zone database. A local time is the number of milliseconds
 * since 1970-01-01T00:00 on the zone's clocks. Each instance caches its offsets, so keep it instead of creating one per record.
 *
 * @example
 * const berlin = TimeZone.of('Europe/Berlin')
 * berlin.toLocal(0) // 3_600_000
 * berlin.toInstant(Date.UTC(2024, 9, 27, 2, 30), 'later') // 2024-10-27T01:30Z
 */
export class TimeZone {
  static readonly utc = new TimeZone('UTC', 0)

  /** The id by which the zone was found. */
  readonly id: string
  readonly #rules: number | Intl.DateTimeFormat
  readonly #days = new Map<number, number | DayOffsets>()

  /** Accepts a region such as `Europe/Berlin`, `UTC`, or an offset such as `GMT+2`. Returns `undefined` for an unknown id. */
  static find(id: string): TimeZone | undefined {
    if (/^(UTC|GMT|UT|Z)$/i.test(id)) return TimeZone.utc
    const offsetMs = parseOffsetMs(id)
    if (offsetMs !== undefined) return new TimeZone(id, offsetMs)
    try {
      return new TimeZone(id, offsetFormat(id))
    } catch (error) {
      if (error instanceof RangeError) return undefined
      throw error
    }
  }

  /** Like {@link find}, but throws a `JavaFormatError` for an unknown id. */
  static of(id: string): TimeZone {
    const zone = TimeZone.find(id)
    if (zone !== undefined) return zone
    throw new JavaFormatError(`${id} is not a known time zone`, { javaClass: 'java.time.DateTimeException' })
  }

  /** The zone of the machine. */
  static system(): TimeZone {
    const format = offsetFormat(undefined)
    return new TimeZone(format.resolvedOptions().timeZone ?? 'UTC', format)
  }

  private constructor(id: string, rules: number | Intl.DateTimeFormat) {
    this.id = id
    this.#rules = rules
  }

  /** Returns the offset at an instant, in milliseconds east of UTC. */
  offsetAt(instantMs: number): number {
    if (typeof this.#rules === 'number') return this.#rules
    const day = Math.floor(instantMs / DAY_MS)
    let offsets = this.#days.get(day)
    if (offsets === undefined) {
      if (this.#days.size >= CACHED_DAYS_MAX) this.#days.clear()
      offsets = lookUpDay(this.#rules, day)
      this.#days.set(day, offsets)
    }
    if (typeof offsets === 'number') return offsets
    return instantMs < offsets.changeMs ? offsets.beforeMs : offsets.afterMs
  }

  /** Returns the local time at an instant. */
  toLocal(instantMs: number): number {
    return instantMs + this.offsetAt(instantMs)
  }

  /** Returns the instant of a local time. A time that the clocks skip moves forward by the length of the gap, as in Java. */
  toInstant(localMs: number, overlap: Overlap): number {
    const earlier = localMs - this.offsetAt(localMs - DAY_MS)
    const later = localMs - this.offsetAt(localMs + DAY_MS)
    if (earlier === later || this.toLocal(later) !== localMs) return earlier
    return overlap === 'earlier' && this.toLocal(earlier) === localMs ? earlier : later
  }
}

/** Parses an offset such as `+02`, `-0800`, `GMT+5:30` or `+05:53:28` to milliseconds east of UTC. */
export function parseOffsetMs(text: string): number | undefined {
  const [, sign, hours, minutes = 0, seconds = 0] =
    /^(?:GMT|UTC?)?([+-])([01]?\d)(?::?([0-5]\d)(?::?([0-5]\d))?)?$/i.exec(text) ?? []
  if (sign === undefined) return undefined
  const sizeMs = (3600 * Number(hours) + 60 * Number(minutes) + Number(seconds)) * 1000
  return sign === '-' ? 0 - sizeMs : sizeMs
}

function offsetFormat(timeZone: string | undefined): Intl.DateTimeFormat {
  return new Intl.DateTimeFormat('en-US', { timeZone, timeZoneName: 'longOffset' })
}

function lookUpDay(format: Intl.DateTimeFormat, day: number): number | DayOffsets {
  let low = day * DAY_MS
  let high = low + DAY_MS
  const beforeMs = lookUp(format, low)
  const afterMs = lookUp(format, high)
  if (beforeMs === afterMs) return beforeMs
  // Stop the binary search at one second, because a zone's offset changes only on a full second.
  while (high - low > 1000) {
    const middle = low + Math.floor((high - low) / 2000) * 1000
    if (lookUp(format, middle) === beforeMs) low = middle
    else high = middle
  }
  return { beforeMs, afterMs, changeMs: high }
}

function lookUp(format: Intl.DateTimeFormat, instantMs: number): number {
  const text = format.format(Math.max(-INSTANT_MS_MAX, Math.min(instantMs, INSTANT_MS_MAX)))
  // Intl writes an offset of zero as a bare "GMT".
  return parseOffsetMs(text.slice(text.lastIndexOf('GMT'))) ?? 0
}
