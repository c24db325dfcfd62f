import { bigintFromBytes, bigintToBytes } from '@ottla/java-compat/decimal'
import { DataError } from '../errors.ts'
import { Decimal } from './decimal.ts'
import { dateOf, millisecondsOf } from './far-date.ts'
import type { ConnectSchema } from './schema.ts'
import type { ConnectValue } from './value.ts'
import { described } from './value-kind.ts'

const DAY_MS = 86_400_000

/** Converts a Date to the number that encodes it in the Date, Time or Timestamp logical type. */
export function numberOfDate(type: 'date' | 'time' | 'timestamp', value: ConnectValue): number | bigint {
  if (!(value instanceof Date)) throw new DataError(`${described(value)} is not a valid ${type}: it has to be a Date`)
  const milliseconds = millisecondsOf(value)
  if (Number.isNaN(milliseconds)) throw new DataError(`an invalid Date is not a valid ${type}`)
  if (type === 'timestamp') return milliseconds
  if (type === 'time') {
    if (milliseconds >= 0 && milliseconds <= DAY_MS) return milliseconds
    throw new DataError(`${value.toISOString()} is not a valid time of day: expected a Date on 1970-01-01`)
  }
  const days = Number(milliseconds) / DAY_MS
  if (Number.isInteger(days)) return days
  throw new DataError(`${value.toISOString()} is not a valid date: expected a Date at midnight UTC`)
}

export function dateOfNumber(type: 'date' | 'time' | 'timestamp', value: number | bigint): Date {
  if (type === 'timestamp') return dateOf(value)
  if (type === 'date') return dateOf(Number(value) * DAY_MS)
  if (value >= 0 && value <= DAY_MS) return dateOf(value)
  throw new DataError(`${value} is not a valid time of day: expected 0 to ${DAY_MS} milliseconds`)
}

/** Returns the scale of a Decimal schema. Throws a DataError if it is missing or invalid. */
export function scaleOf({ parameters }: ConnectSchema): number {
  const text = parameters?.scale
  const scale = /^[+-]?\d+$/.test(text ?? '') ? Number(text) : Number.NaN
  if (scale === (scale | 0)) return scale
  throw new DataError(
    `the schema of a decimal has ${text === undefined ? 'no scale' : `the scale ${text}`}, which is not an integer`,
  )
}

/** Returns the value if it is a Decimal, and otherwise throws a DataError. */
export function decimalOf(value: ConnectValue): Decimal {
  if (value instanceof Decimal) return value
  throw new DataError(`${described(value)} is not a valid decimal: it has to be a Decimal`)
}

export function bytesOfDecimal(value: Decimal, schema: ConnectSchema): Buffer {
  const scale = scaleOf(schema)
  if (value.scale === scale) return bigintToBytes(value.unscaled)
  throw new DataError(`the decimal ${value} has the scale ${value.scale}, but its schema has the scale ${scale}`)
}

export function decimalOfBytes(bytes: Uint8Array, schema: ConnectSchema): Decimal {
  if (bytes.length === 0) throw new DataError('a decimal has to have at least one byte')
  return new Decimal(bigintFromBytes(bytes), scaleOf(schema))
}
