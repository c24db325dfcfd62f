import type { SchemaType } from './schema.ts'
import { TypedNumber } from './typed-number.ts'
import type { ConnectValue } from './value.ts'

/** Returns a value as a number of a numeric schema type, or undefined if it is not valid for that type. */
export type CheckNumber = (value: ConnectValue) => number | bigint | undefined

const whole = (type: SchemaType, bits: number): CheckNumber => {
  const shift = 32 - bits
  return (value) => {
    const number = value instanceof TypedNumber && value.type === type ? Number(value) : value
    return typeof number === 'number' && (number << shift) >> shift === number ? number + 0 : undefined
  }
}

const float =
  (type: SchemaType): CheckNumber =>
  (value) =>
    typeof value === 'number' ? value : value instanceof TypedNumber && value.type === type ? Number(value) : undefined

const checks: Partial<Record<SchemaType, CheckNumber>> = {
  int8: whole('int8', 8),
  int16: whole('int16', 16),
  int32: whole('int32', 32),
  int64: (value) => {
    if (typeof value === 'bigint') return BigInt.asIntN(64, value) === value ? value : undefined
    return Number.isSafeInteger(value) ? (value as number) + 0 : undefined
  },
  float32: (value) => {
    const number = float('float32')(value)
    return number === undefined ? undefined : Math.fround(Number(number))
  },
  float64: float('float64'),
}

/** Returns the validator for a numeric schema type, or undefined if the type is not numeric. */
export function numberCheck(type: SchemaType): CheckNumber | undefined {
  return checks[type]
}
