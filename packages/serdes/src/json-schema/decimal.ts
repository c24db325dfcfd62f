import type { JsonNumber } from '../json.ts'

/** Numbers of a schema, exactly: 0.3 is a multiple of 0.1, and 9007199254740993 is more than 9007199254740992. */
interface Decimal {
  readonly digits: bigint
  readonly exponent: number
}

/** Numbers beyond this would take a digit for every step of their exponent. */
const EXPONENT_MAX = 400
const LENGTH_MAX = 400

export function isReasonable(number: JsonNumber): boolean {
  const { text } = number
  return text.length <= LENGTH_MAX && Math.abs(Number(/[eE](.+)/.exec(text)?.[1] ?? 0)) <= EXPONENT_MAX
}

/** Below 0 where `one` is less. */
export function compareNumbers(one: JsonNumber, other: JsonNumber): number {
  const [a, b] = aligned(one, other)
  if (a === b) return 0
  return a < b ? -1 : 1
}

export function isMultiple(number: JsonNumber, of: JsonNumber): boolean {
  const [a, b] = aligned(number, of)
  return b !== 0n && a % b === 0n
}

/** The same text for 1, 1.0 and 10e-1. */
export function plainNumber(number: JsonNumber): string {
  let { digits, exponent } = decimalOf(number)
  if (digits === 0n) return '0'
  while (digits % 10n === 0n) {
    digits /= 10n
    exponent++
  }
  return `${digits}e${exponent}`
}

/** As Java's `BigDecimal` writes a number with a fraction or an exponent: with all its digits, 1.50 and 1E+3. */
export function decimalText({ text }: JsonNumber): string {
  const [, sign = '', whole = '', fraction = '', power = '0'] = /^(-?)(\d+)(?:\.(\d+))?(?:[eE](.+))?$/.exec(text) ?? []
  const digits = (whole + fraction).replace(/^0+(?=\d)/, '')
  const scale = fraction.length - Number(power)
  const exponent = digits.length - 1 - scale
  const minus = /[1-9]/.test(digits) ? sign : ''
  if (scale >= 0 && exponent >= -6) {
    const padded = digits.padStart(scale + 1, '0')
    const point = padded.length - scale
    return minus + padded.slice(0, point) + (scale === 0 ? '' : `.${padded.slice(point)}`)
  }
  const mantissa = digits.length === 1 ? digits : `${digits[0]}.${digits.slice(1)}`
  return `${minus}${mantissa}${exponent === 0 ? '' : `E${exponent > 0 ? '+' : ''}${exponent}`}`
}

function aligned(one: JsonNumber, other: JsonNumber): readonly [bigint, bigint] {
  const [a, b] = [decimalOf(one), decimalOf(other)]
  const exponent = Math.min(a.exponent, b.exponent)
  const digitsAt = (decimal: Decimal) => decimal.digits * 10n ** BigInt(decimal.exponent - exponent)
  return [digitsAt(a), digitsAt(b)]
}

function decimalOf({ text }: JsonNumber): Decimal {
  const [mantissa = '', exponent = '0'] = text.toLowerCase().split('e')
  const [whole = '', fraction = ''] = mantissa.split('.')
  return { digits: BigInt(whole + fraction), exponent: Number(exponent) - fraction.length }
}
