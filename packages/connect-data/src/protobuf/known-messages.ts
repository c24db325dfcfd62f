/** Converts the well-known messages for decimals, dates and times to and from Connect values. */
import type { DescField } from '@bufbuild/protobuf'
import { DAY_MS, fromEpochDay, toEpochDay } from '@ottla/java-compat/dates'
import { bigintFromBytes, bigintToBytes } from '@ottla/java-compat/decimal'
import { DataError } from '../errors.ts'
import type { LossCode } from '../loss.ts'
import { planConversion } from '../scalars/conversion.ts'
import { decimalType, durationType, scalarTypeOf, scalarTypes, timestampType } from '../scalars/scalar-type.ts'
import { Decimal } from '../values/decimal.ts'
import { withDetails } from '../values/details.ts'
import { dateOf } from '../values/far-date.ts'
import { dateOfNumber, decimalOf, numberOfDate, scaleOf } from '../values/logical-value.ts'
import { numberCheck } from '../values/number-check.ts'
import { type ConnectSchema, logicalTypeOf } from '../values/schema.ts'
import { int64 } from '../values/typed-number.ts'
import type { ConnectValue } from '../values/value.ts'
import { described } from '../values/value-kind.ts'

type Day = { year: number; month: number; day: number }
type Clock = { hours: number; minutes: number; seconds: number; nanos: number }
type Instant = { seconds: bigint; nanos: number }
type Read = (content: never) => ConnectValue
type Report = (code: LossCode, problem: string) => void

const NANOS_PER_SECOND = 1_000_000_000n
const ISO_INSTANT = /^(.+T\d\d:\d\d:\d\d)(?:\.(\d{1,9}))?(Z|[+-]\d\d:\d\d)$/
const ISO_DAY = /^(-?\d{1,10})-(-?\d{1,10})-(-?\d{1,10})Z?$/

/** Returns undefined for other messages. With `readsDetails`, the microseconds in a Date's details count as kept. */
export function knownMessageReader(
  { message }: DescField,
  schema: ConnectSchema,
  report: Report | undefined,
  readsDetails: boolean,
): Read | undefined {
  const isLogical = logicalTypeOf(schema) !== undefined
  const withNanos = (date: Date, nanos: number) => {
    if (nanos % (readsDetails ? 1000 : 1e6) !== 0)
      report?.('PRECISION_LOST', `a time was cut to ${readsDetails ? 'microseconds' : 'milliseconds'}`)
    const micros = Math.floor(nanos / 1000) % 1000
    return micros > 0 ? withDetails(date, { micros }) : date
  }
  switch (schema.type === 'struct' ? undefined : message?.typeName) {
    case 'confluent.type.Decimal': {
      // Each value has its own scale, which may differ from the scale in the field's options.
      const { exact } = planConversion(scalarTypes.number, decimalType(scaleOf(schema)))
      return ({ value, scale }: { value: Uint8Array; scale: number }) => {
        const decimal = new Decimal(value.length === 0 ? 0n : bigintFromBytes(value), scale)
        return exact(decimal) ?? decimal
      }
    }
    case 'google.type.Date':
      return isLogical ? (day: Day) => readDay(day, report) : formatDay
    case 'google.type.TimeOfDay':
      if (!isLogical) return (time: Clock) => int64(BigInt(secondsOf(time)) * NANOS_PER_SECOND + BigInt(time.nanos))
      return (time: Clock) =>
        withNanos(dateOfNumber('time', secondsOf(time) * 1000 + Math.floor(time.nanos / 1e6)), time.nanos)
    case 'google.protobuf.Timestamp':
      if (!isLogical) return formatInstant
      return ({ seconds, nanos }: Instant) =>
        withNanos(dateOf(int64(seconds * 1000n + BigInt(Math.floor(nanos / 1e6)))), nanos)
    default:
      return undefined
  }
}

/** Returns the function that converts a value to the fields of a well-known message, or undefined for other messages. */
export function knownMessageWriter(
  { message }: DescField,
  schema: ConnectSchema,
): ((value: ConnectValue) => object) | undefined {
  const logical = logicalTypeOf(schema)
  switch (schema.type === 'struct' ? undefined : message?.typeName) {
    case 'confluent.type.Decimal':
      return (value) => {
        const { unscaled, scale } = decimalOf(value)
        return { value: bigintToBytes(unscaled), precision: String(unscaled).replace('-', '').length, scale }
      }
    case 'google.type.Date':
      return logical === undefined ? parseDay : (value) => ({ ...fromEpochDay(Number(numberOfDate('date', value))) })
    case 'google.type.TimeOfDay': {
      const split = secondsSplitter(schema, 'time')
      return (value) => {
        const { seconds: all, nanos } = split(value)
        return { hours: Number(all / 3600n), minutes: Number((all / 60n) % 60n), seconds: Number(all % 60n), nanos }
      }
    }
    case 'google.protobuf.Timestamp':
      return schema.type === 'string' ? parseInstant : secondsSplitter(schema, 'timestamp')
    default:
      return undefined
  }
}

/** Returns a function that splits a time of any unit into seconds and nanoseconds. */
function secondsSplitter(schema: ConnectSchema, kind: 'time' | 'timestamp'): (value: ConnectValue) => Instant {
  const from = scalarTypeOf(schema) ?? scalarTypes.bytes
  const [seconds, nanos] = (['seconds', 'nanoseconds'] as const).map(
    kind === 'time' ? durationType : (unit) => timestampType(unit),
  )
  const toSeconds = planConversion(from, seconds!)
  // The count of nanoseconds may wrap around, which does not affect the difference below.
  const toNanos = planConversion(from, nanos!)
  const logical = logicalTypeOf(schema)
  const countOf =
    logical === undefined || logical === 'decimal'
      ? numberCheck('int64')!
      : (value: ConnectValue) => numberOfDate(logical, value)
  return (value) => {
    const count = toSeconds.verdict === 'impossible' ? undefined : countOf(value)
    if (count === undefined) throw new DataError(`${described(value)} is not a valid ${kind}`)
    const whole = BigInt(toSeconds.convert(count))
    return {
      seconds: whole,
      nanos: Number(BigInt.asIntN(64, BigInt(toNanos.convert(count)) - whole * NANOS_PER_SECOND)),
    }
  }
}

function secondsOf({ hours, minutes, seconds }: Clock): number {
  return (hours * 60 + minutes) * 60 + seconds
}

/** A `google.type.Date` may leave out its day or month with a 0, but Connect's Date is always one whole day. */
function readDay({ year, month, day }: Day, report: Report | undefined): Date | null {
  if (year === 0 && month === 0 && day === 0) {
    report?.('FIELD_DROPPED', 'an empty date was read as null')
    return null
  }
  const isDay = (['iso', 'julian-gregorian'] as const).some((calendar) => {
    const found = fromEpochDay(toEpochDay({ year, month, day }, calendar), calendar)
    return found.month === month && found.day === day
  })
  if (isDay) return dateOf(toEpochDay({ year, month, day }) * DAY_MS)
  if (report !== undefined && (month === 0 || day === 0)) {
    report('VALUE_REPLACED', 'a date without a month or a day was read as null')
    return null
  }
  throw new DataError(
    `the google.type.Date with year ${year}, month ${month} and day ${day} is not a valid date. To read it as a string, set exact.values=true`,
  )
}

function formatDay({ year, month, day }: Day): string {
  const pad = (part: number, length: number) => (part < 0 ? part : String(part).padStart(length, '0'))
  return `${pad(year, 4)}-${pad(month, 2)}-${pad(day, 2)}`
}

function parseDay(value: ConnectValue): Day {
  const [, year, month, day] = (typeof value === 'string' && ISO_DAY.exec(value)) || []
  if (year === undefined) throw new DataError(`${described(value)} is not a valid date`)
  return { year: Number(year), month: Number(month), day: Number(day) }
}

function formatInstant({ seconds, nanos }: Instant): string {
  const date = new Date(Number(seconds) * 1000)
  if (Number.isNaN(date.getTime()) || nanos < 0 || nanos >= 1e9)
    throw new DataError(`the google.protobuf.Timestamp with ${seconds} seconds and ${nanos} nanoseconds is not valid`)
  const fraction =
    nanos === 0
      ? ''
      : `.${String(nanos)
          .padStart(9, '0')
          .replace(/(000)+$/, '')}`
  return `${date.toISOString().slice(0, -5)}${fraction}Z`
}

function parseInstant(value: ConnectValue): Instant {
  const [, whole, fraction = '', zone] = (typeof value === 'string' && ISO_INSTANT.exec(value)) || []
  const ms = Date.parse(`${whole}${zone}`)
  if (whole === undefined || Number.isNaN(ms)) throw new DataError(`${described(value)} is not a valid timestamp`)
  return { seconds: BigInt(ms / 1000), nanos: Number(fraction.padEnd(9, '0')) }
}
