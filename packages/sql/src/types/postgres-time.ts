/** A live view stores a time as `2026-03-01`, `2026-03-01T08:00:00.250000`, that with `Z`, `infinity` or `-infinity`. */
import { EvaluationError, quoteExcerpt } from './evaluation-error.ts'
import type { TimeKind } from './postgres-type.ts'

const MS_MIN = -62_135_596_800_000
const MS_MAX = 253_402_300_799_999
const ISO = /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d)(?::(\d\d)(?:\.(\d{1,6}))?)?(?: ?(Z|[+-]\d\d(?::?\d\d)?))?)?$/

export function isInfinite(time: string): boolean {
  return time.endsWith('y')
}

export function microsOf(time: string): bigint {
  if (isInfinite(time)) throw new EvaluationError(`A view cannot compute with the time ${time}.`)
  if (time.length === 10) return BigInt(Date.parse(time)) * 1000n
  return BigInt(Date.parse(`${time.slice(0, 19)}Z`)) * 1000n + BigInt(time.slice(20, 26))
}

export function timeOf(micros: bigint, kind: TimeKind): string {
  const rest = ((micros % 1000n) + 1000n) % 1000n
  const ms = Number((micros - rest) / 1000n)
  if (ms < MS_MIN || ms > MS_MAX) throw new EvaluationError('A view holds only the times of the years 1 to 9999.')
  const iso = new Date(ms).toISOString()
  if (kind === 'date') return iso.slice(0, 10)
  return `${iso.slice(0, 23)}${String(rest).padStart(3, '0')}${kind === 'timestamptz' ? 'Z' : ''}`
}

/** A time of day is stored as `08:00:00.250000`. Its hour can be 24. */
export function microsOfClock(clock: string): number {
  return Number(microsOf(`1970-01-01T${clock}`))
}

export function clockOf(micros: number): string {
  return micros === 86_400_000_000 ? '24:00:00.000000' : timeOf(BigInt(micros), 'timestamp').slice(11)
}

/** Parses ISO 8601. The result is a local time, with the offset from UTC if the string has one. */
export function parseIsoTime(text: string): { readonly local: string; readonly offsetMicros: bigint | undefined } {
  if (text === 'infinity' || text === '-infinity') return { local: text, offsetMicros: undefined }
  const [, date, clock = '00:00', seconds = '00', fraction = '', zone] = ISO.exec(text) ?? []
  const local = `${date}T${clock}:${seconds}.${fraction.padEnd(6, '0')}`
  const ms = Date.parse(`${local.slice(0, 19)}Z`)
  // Date.parse accepts 30 February.
  if (!(ms >= MS_MIN) || new Date(ms).toISOString().slice(0, 19) !== local.slice(0, 19))
    throw new EvaluationError(`${quoteExcerpt(text)} is not a time of the form 2026-03-01 08:00:00+01.`)
  if (zone === undefined || zone === 'Z') return { local, offsetMicros: zone === undefined ? undefined : 0n }
  const minutes = Number(zone.slice(1, 3)) * 60 + Number(zone.slice(3).replace(':', ''))
  return { local, offsetMicros: BigInt(zone.startsWith('-') ? -minutes : minutes) * 60_000_000n }
}
