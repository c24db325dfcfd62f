/**
 * Exact arithmetic on schema numbers: 0.3 is a multiple of 0.1, and 9007199254740993 is greater than 9007199254740992.
 */
import { formatDecimal, parseDecimal } from '@ottla/java-compat/decimal'
import type { JsonNumber } from '@ottla/java-compat/json'

/** The largest exponent accepted, because exact comparison needs one digit per unit of the exponent. */
const EXPONENT_MAX = 400
const LENGTH_MAX = 400

export function isReasonable(number: JsonNumber): boolean {
  const { text } = number
  return text.length <= LENGTH_MAX && Math.abs(Number(/[eE](.+)/.exec(text)?.[1] ?? 0)) <= EXPONENT_MAX
}

/** Compares two numbers exactly. The result is negative if the first is smaller. */
export function compareNumbers(one: JsonNumber, other: JsonNumber): number {
  const [a, b] = aligned(one, other)
  if (a === b) return 0
  return a < b ? -1 : 1
}

export function isMultiple(number: JsonNumber, of: JsonNumber): boolean {
  const [a, b] = aligned(number, of)
  return b !== 0n && a % b === 0n
}

/** Returns a canonical string for a number, which is the same for 1, 1.0 and 10e-1. */
export function plainNumber({ text }: JsonNumber): string {
  let { unscaled, scale } = parseDecimal(text)!
  if (unscaled === 0n) return '0'
  while (unscaled % 10n === 0n) {
    unscaled /= 10n
    scale--
  }
  return `${unscaled}e${-scale}`
}

/** Formats a number as Java's `BigDecimal` does, keeping all digits: 1.50 and 1E+3. */
export function decimalText({ text }: JsonNumber): string {
  // A number beyond the range of BigDecimal stays as it is written.
  const decimal = parseDecimal(text)
  return decimal === undefined ? text : formatDecimal(decimal.unscaled, decimal.scale)
}

function aligned(one: JsonNumber, other: JsonNumber): readonly [bigint, bigint] {
  const [a, b] = [parseDecimal(one.text)!, parseDecimal(other.text)!]
  const scale = Math.max(a.scale, b.scale)
  return [a.unscaled * 10n ** BigInt(scale - a.scale), b.unscaled * 10n ** BigInt(scale - b.scale)]
}
