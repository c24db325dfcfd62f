/**
 * Java's arithmetic on `int` and `long`: results wrap around, and division truncates. The BIGINT functions use
 * JavaScript numbers while the result is a safe integer. They add 0 to a result because that turns -0 into 0.
 */
import { divisionByZero } from './evaluation-error.ts'
import { toBigintValue } from './value.ts'

/** The representation of a BIGINT. */
export type Int64 = number | bigint

export const MIN_BIGINT = -(2n ** 63n)
export const MAX_BIGINT = 2n ** 63n - 1n

export function addBigints(a: Int64, b: Int64): Int64 {
  if (typeof a === 'number' && typeof b === 'number' && Number.isSafeInteger(a + b)) return a + b
  return toBigintValue(BigInt(a) + BigInt(b))
}

export function subtractBigints(a: Int64, b: Int64): Int64 {
  if (typeof a === 'number' && typeof b === 'number' && Number.isSafeInteger(a - b)) return a - b
  return toBigintValue(BigInt(a) - BigInt(b))
}

export function multiplyBigints(a: Int64, b: Int64): Int64 {
  if (typeof a === 'number' && typeof b === 'number' && Number.isSafeInteger(a * b)) return a * b + 0
  return toBigintValue(BigInt(a) * BigInt(b))
}

export function divideBigints(a: Int64, b: Int64): Int64 {
  if (b === 0) throw divisionByZero()
  if (typeof a === 'number' && typeof b === 'number') return Math.trunc(a / b) + 0
  return toBigintValue(BigInt(a) / BigInt(b))
}

export function remainderOfBigints(a: Int64, b: Int64): Int64 {
  if (b === 0) throw divisionByZero()
  if (typeof a === 'number' && typeof b === 'number') return (a % b) + 0
  return toBigintValue(BigInt(a) % BigInt(b))
}

export function divideIntegers(a: number, b: number): number {
  if (b === 0) throw divisionByZero()
  return (a / b) | 0
}

export function remainderOfIntegers(a: number, b: number): number {
  if (b === 0) throw divisionByZero()
  return (a % b) | 0
}

/** Keeps the low 32 bits, like Java's cast from `long` to `int`. */
export function wrapToInteger(value: Int64): number {
  return typeof value === 'number' ? value | 0 : Number(BigInt.asIntN(32, value))
}

/** Truncates like Java's cast to `int`: NaN becomes 0, and a number that is out of range becomes the nearest limit. */
export function truncateToInteger(value: number): number {
  return Math.max(-0x8000_0000, Math.min(value, 0x7fff_ffff)) | 0
}

/** Truncates like Java's cast to `long`: NaN becomes 0, and a number that is out of range becomes the nearest limit. */
export function truncateToBigint(value: number): Int64 {
  if (Math.abs(value) <= Number.MAX_SAFE_INTEGER) return Math.trunc(value) + 0
  if (Number.isNaN(value)) return 0
  return value >= 2 ** 63 ? MAX_BIGINT : value <= -(2 ** 63) ? MIN_BIGINT : BigInt(value)
}
