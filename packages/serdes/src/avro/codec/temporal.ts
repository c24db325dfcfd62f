import type { TemporalType } from './logical-type.ts'

const DAY_SECONDS = 86_400
const DAY_MS = 86_400_000
/**
 * The supported range of seconds since the Unix epoch, from 0000-01-01 to 9999-12-31. ISO 8601 writes these years with
 * four digits, so they sort as strings.
 */
const SECONDS_MIN = -62_167_219_200
const SECONDS_MAX = 253_402_300_799
const DATE_MS_MAX = 8.64e15

const DATE = String.raw`(?<date>\d{4}-\d\d-\d\d)`
const TIME = String.raw`(?<time>\d\d:\d\d(?::\d\d)?)(?:(?<=:\d\d:\d\d)\.(?<fraction>\d{1,9}))?`
const patterns = {
  date: new RegExp(`^${DATE}$`),
  time: new RegExp(`^${TIME}$`),
  timestamp: new RegExp(String.raw`^${DATE}[T ]${TIME}(?<zone>Z|[+-]\d\d:\d\d)$`),
  'local-timestamp': new RegExp(`^${DATE}[T ]${TIME}$`),
}

/** Returns ISO 8601 with all digits of the type's unit, or `undefined` for a value outside of the day or of the years 0 to 9999. */
export function formatTemporal(value: number | bigint, { kind, digits }: TemporalType): string | undefined {
  const [seconds, fraction] = kind === 'date' ? [Number(value) * DAY_SECONDS, 0] : divide(value, 10 ** digits)
  const isValid =
    kind === 'time' ? seconds >= 0 && seconds < DAY_SECONDS : seconds >= SECONDS_MIN && seconds <= SECONDS_MAX
  if (!isValid) return undefined
  const iso = new Date(seconds * 1000).toISOString()
  if (kind === 'date') return iso.slice(0, 10)
  const text = `${iso.slice(kind === 'time' ? 11 : 0, 20)}${String(fraction).padStart(digits, '0')}`
  return kind === 'timestamp' ? `${text}Z` : text
}

/** The inverse of `formatTemporal`. Returns `undefined` for an invalid string, and for one that is finer than the unit. */
export function parseTemporal(text: string, { kind, digits }: TemporalType): bigint | undefined {
  const groups = patterns[kind].exec(text)?.groups
  if (groups === undefined) return undefined
  const { date = '1970-01-01', time = '00:00', fraction = '', zone = 'Z' } = groups
  const ms = Date.parse(`${date}T${time}${zone}`)
  // Date.parse accepts February 30 and 24:00.
  if (Number.isNaN(ms) || !new Date(`${date}T${time}Z`).toISOString().startsWith(date)) return undefined
  if (kind === 'date') return BigInt(ms / DAY_MS)
  if (/[^0]/.test(fraction.slice(digits))) return undefined
  return BigInt(ms / 1000) * 10n ** BigInt(digits) + BigInt(fraction.slice(0, digits).padEnd(digits, '0'))
}

/**
 * A `Date` with sub-millisecond precision, for `timestamp-micros` and `timestamp-nanos`. Writing it again keeps every
 * digit.
 *
 * @example
 * ```ts
 * import { PreciseDate } from '@ottla/serdes'
 *
 * const time = new PreciseDate(Date.parse('2024-05-01T10:00:00.123Z'), 456_000) // 10:00:00.123456
 * ```
 */
export class PreciseDate extends Date {
  /** Nanoseconds after `getTime()`, from 0 to 999,999. */
  readonly extraNanos: number

  constructor(timeMs: number, extraNanos: number) {
    super(timeMs)
    if (!Number.isInteger(extraNanos) || extraNanos < 0 || extraNanos > 999_999) {
      throw new RangeError(`extraNanos is ${extraNanos}; it must be an integer from 0 to 999999`)
    }
    this.extraNanos = extraNanos
  }
}

/** Converts a date or a timestamp. Throws if it is beyond the range of `Date`. */
export function toDate(value: number | bigint, { kind, digits }: TemporalType): Date {
  const [ms, rest] = kind === 'date' ? [Number(value) * DAY_MS, 0] : divide(value, 10 ** (digits - 3))
  if (Math.abs(ms) > DATE_MS_MAX) {
    throw new RangeError(`the ${kind} ${value} is beyond the range of a Date; read it without logicalTypes`)
  }
  return rest === 0 ? new Date(ms) : new PreciseDate(ms, rest * 10 ** (9 - digits))
}

/** The inverse of `toDate`. Returns `undefined` if the type cannot hold the Date exactly. */
export function fromDate(date: Date, { kind, digits }: TemporalType): number | bigint | undefined {
  const ms = date.getTime()
  // Check the property instead of the class, because this package may be loaded both as ESM and as CommonJS.
  const { extraNanos = 0 } = date as Partial<PreciseDate>
  const rest = extraNanos / 10 ** (9 - digits)
  if (Number.isNaN(ms) || !Number.isInteger(rest)) return undefined
  if (kind === 'date') return ms % DAY_MS === 0 ? ms / DAY_MS : undefined
  if (digits === 3) return ms
  const value = BigInt(ms) * 10n ** BigInt(digits - 3) + BigInt(rest)
  return BigInt.asIntN(64, value) === value ? value : undefined
}

/** Floor division, so that the remainder of a time before 1970 is positive too. */
function divide(value: number | bigint, divisor: number): [quotient: number, remainder: number] {
  if (typeof value === 'number' && value >= 0) return [(value - (value % divisor)) / divisor, value % divisor]
  const [big, unit] = [BigInt(value), BigInt(divisor)]
  const remainder = ((big % unit) + unit) % unit
  return [Number((big - remainder) / unit), Number(remainder)]
}
