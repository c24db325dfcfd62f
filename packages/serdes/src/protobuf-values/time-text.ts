/** The JSON forms of `google.protobuf.Timestamp` and `Duration`. */
export interface Time {
  readonly seconds: bigint
  readonly nanos: number
}

/** The range of a Timestamp: 0001-01-01T00:00:00Z to 9999-12-31T23:59:59Z. */
const [TIMESTAMP_MIN, TIMESTAMP_MAX] = [-62_135_596_800n, 253_402_300_799n]
/** The largest Duration: 10,000 years. */
const DURATION_MAX = 315_576_000_000n
const NANOS_MAX = 999_999_999

export function formatTimestamp({ seconds, nanos }: Time): string {
  if (seconds < TIMESTAMP_MIN || seconds > TIMESTAMP_MAX || nanos < 0 || nanos > NANOS_MAX) {
    throw new RangeError(`a Timestamp of ${seconds} seconds and ${nanos} nanoseconds is out of range`)
  }
  return `${new Date(Number(seconds) * 1000).toISOString().slice(0, 19)}${formatFraction(nanos)}Z`
}

export function formatDuration({ seconds, nanos }: Time): string {
  const sign = seconds < 0n || nanos < 0 ? -1 : 1
  const [whole, fraction] = [seconds * BigInt(sign), nanos * sign]
  if (whole < 0n || whole > DURATION_MAX || fraction < 0 || fraction > NANOS_MAX) {
    throw new RangeError(`a Duration of ${seconds} seconds and ${nanos} nanoseconds is out of range`)
  }
  return `${sign < 0 ? '-' : ''}${whole}${formatFraction(fraction)}s`
}

function formatFraction(nanos: number): string {
  return nanos === 0
    ? ''
    : `.${String(nanos)
        .padStart(9, '0')
        .replace(/(?:000){1,2}$/, '')}`
}

export function parseTimestamp(text: string): Time | undefined {
  const [, local, fraction = '', zone] =
    /^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)(?:\.(\d{1,9}))?(Z|[+-]\d\d:\d\d)$/.exec(text) ?? []
  const ms = Date.parse(`${local}${zone}`)
  // `Date.parse` turns February 30 into a day of March.
  if (Number.isNaN(ms) || new Date(`${local}Z`).toISOString().slice(0, 19) !== local) return undefined
  const seconds = BigInt(ms / 1000)
  if (seconds < TIMESTAMP_MIN || seconds > TIMESTAMP_MAX) return undefined
  return { seconds, nanos: Number(fraction.padEnd(9, '0')) }
}

export function parseDuration(text: string): Time | undefined {
  const [, sign, whole, fraction = ''] = /^(-?)(\d{1,20})(?:\.(\d{1,9}))?s$/.exec(text) ?? []
  if (whole === undefined || BigInt(whole) > DURATION_MAX) return undefined
  return { seconds: BigInt(sign + whole), nanos: Number(sign + fraction.padEnd(9, '0')) || 0 }
}
