import { SqlDecimal } from '../../types/decimal.ts'
import {
  compareDecimals,
  type DecimalType,
  divideAndRound,
  fitDecimal,
  powerOfTen,
  type Rounding,
  rescale,
  toDecimal,
} from '../../types/decimal-math.ts'
import { EvaluationError, quoteExcerpt } from '../../types/evaluation-error.ts'
import type { Int64 } from '../../types/integer-math.ts'
import { toBigintValue, type Value } from '../../types/value.ts'
import { lenient, type ScalarOverload, scalar, strict } from '../definition.ts'

type Operator = '+' | '-' | '*' | '/' | '%'

const QUOTIENT_DIGITS_MIN = 16
const NUMBER = /^[+-]?(\d+\.?\d*|\.\d+)(e[+-]?\d{1,3})?$/i

/** The first argument of such a function is a literal that only carries the type of the result. */
function typedByFirst(parameters: string, run: (...values: never[]) => SqlDecimal | null): ScalarOverload {
  return {
    parameters: `zero DECIMAL, ${parameters}`,
    returns: 'DECIMAL',
    resultType: ([type]) => type!,
    create:
      ({ resultType }) =>
      (_zero, ...values) => {
        const result = run(...values)
        return result && fitDecimal(result, resultType as DecimalType)
      },
  }
}

function checkRange(integer: bigint): Int64 {
  if (BigInt.asIntN(64, integer) === integer) return toBigintValue(integer)
  throw new EvaluationError(`${integer} is out of range for a bigint.`)
}

/** An intermediate row can have a divisor of zero although no state of the database has, so that must not fail. */
function calculateIntegers(operator: Operator, left: Int64, right: Int64): Int64 | null {
  const [a, b] = [BigInt(left), BigInt(right)]
  if (operator === '/' || operator === '%') return b === 0n ? null : checkRange(operator === '/' ? a / b : a % b)
  return checkRange(operator === '+' ? a + b : operator === '-' ? a - b : a * b)
}

function calculateDoubles(operator: Operator, a: number, b: number): number | null {
  if (operator === '/' && b === 0) return null
  const result = operator === '+' ? a + b : operator === '-' ? a - b : operator === '*' ? a * b : a / b
  if (Number.isFinite(result)) return result
  throw new EvaluationError(`${a} ${operator} ${b} is out of range for a double precision.`)
}

/** Returns the position and the value of a number's first digit in base 10,000, in which PostgreSQL stores it. */
function findLeadingDigit({ unscaled, scale }: SqlDecimal): readonly [weight: number, digit: number] {
  if (unscaled === 0n) return [0, 0]
  const digits = String(unscaled < 0n ? -unscaled : unscaled)
  const exponent = digits.length - scale - 1
  const weight = Math.floor(exponent / 4)
  return [weight, Number(digits.padEnd(4, '0').slice(0, exponent - 4 * weight + 1))]
}

function findQuotientScale(a: SqlDecimal, b: SqlDecimal): number {
  const [[weightA, digitA], [weightB, digitB]] = [findLeadingDigit(a), findLeadingDigit(b)]
  return QUOTIENT_DIGITS_MIN - 4 * (weightA - weightB - (digitA <= digitB ? 1 : 0))
}

/**
 * A quotient has at least 16 significant digits, and the larger scale of its operands. That lies within the bounds. With a
 * negative `maxScale`, the operands are taken to have no other zeros at their ends.
 */
function divide(a: SqlDecimal, b: SqlDecimal, minScale: number, maxScale: number): SqlDecimal | null {
  if (b.unscaled === 0n) return null
  const least = Math.max(findQuotientScale(a, b), minScale, trimZeros(a).scale, trimZeros(b).scale)
  const quotient = divideAndRound(a, b, Math.max(least, maxScale))
  if (least >= quotient.scale || compareDecimals(quotient, divideAndRound(a, b, least)) === 0) return quotient
  throw new EvaluationError(`The digits of ${a} / ${b} depend on the scales of its operands. Cast them to one scale.`)
}

export function trimZeros({ unscaled, scale }: SqlDecimal): SqlDecimal {
  const zeros = unscaled === 0n ? scale : Math.min(scale, /0*$/.exec(String(unscaled))![0].length)
  return new SqlDecimal(unscaled / powerOfTen(zeros), scale - zeros)
}

/** The root has the digits of the variance, which is `a / b`. */
function findDeviation(a: SqlDecimal, b: SqlDecimal, minScale: number): SqlDecimal | null {
  if (b.unscaled === 0n) return null
  const { unscaled, scale } = divideAndRound(a, b, Math.max(findQuotientScale(a, b), minScale, trimZeros(a).scale))
  // The integer part of twice the root decides the rounding.
  const square = 4n * unscaled * powerOfTen(scale)
  let root = 1n << BigInt(2 * square.toString(16).length)
  while (root * root > square) root = (root + square / root) / 2n
  return new SqlDecimal((root + 1n) / 2n, scale)
}

function roundToEven(x: number): number {
  const nearest = Math.round(x)
  return nearest - x === 0.5 && nearest % 2 !== 0 ? nearest - 1 : nearest
}

/** C's printf, which PostgreSQL uses, rounds an exact half to the even digit. JavaScript rounds it up. */
function toDigits(x: number, count: number): SqlDecimal {
  const exact = toDecimal(x.toPrecision(100))
  const scale = count - (String(exact.unscaled).replace('-', '').length - exact.scale)
  const [down, nearest] = [rescale(exact, scale, 'down'), rescale(exact, scale, 'half-up')]
  const middle = new SqlDecimal((down.unscaled + nearest.unscaled) * 5n, scale + 1)
  return x !== 0 && compareDecimals(exact, middle) === 0 && down.unscaled % 2n === 0n ? down : nearest
}

function parse(text: string, pattern: RegExp, type: string): SqlDecimal {
  const number = text.replace(/^[ \t\n\r]+|[ \t\n\r]+$/g, '')
  if (pattern.test(number)) return toDecimal(number)
  throw new EvaluationError(`${quoteExcerpt(text)} is not a valid ${type}.`)
}

export const parseNumeric = (text: string) => parse(text, NUMBER, 'numeric')
export const parseInteger = (text: string) => checkRange(parse(text, /^[+-]?\d+$/, 'integer').unscaled)

/** Unlike a numeric, a double can be a negative zero. */
export function parseDouble(text: string): number {
  const [isZero, x] = [parse(text, NUMBER, 'double precision').unscaled === 0n, Number(text)]
  if (Number.isFinite(x) && (x !== 0 || isZero)) return x
  throw new EvaluationError(`${quoteExcerpt(text)} is out of range for a double precision.`)
}

function dropZeroSigns(value: Value): Value {
  return Array.isArray(value) ? value.map(dropZeroSigns) : value === 0 ? 0 : value
}

function listZeroSigns(value: Value): string {
  return Array.isArray(value) ? value.map(listZeroSigns).join() : Object.is(value, -0) ? '-' : ''
}

/** Of equal values, PostgreSQL keeps the first, whereas the engine's own functions put -0 before 0. */
function picking(isBetter: (x: number, best: number) => boolean): ScalarOverload {
  return lenient('values DOUBLE...', 'DOUBLE', (...values: (number | null)[]) =>
    values.reduce((best, x) => (best === null || (x !== null && isBetter(x, best)) ? x : best), null),
  )
}

export const POSTGRES_NUMBER_FUNCTIONS = [
  scalar('DROP_ZERO_SIGNS', 'Turns -0 into 0, also in an array.', strict('value T', 'T', dropZeroSigns)),
  scalar(
    'ZERO_SIGNS',
    'Tells equal floats or arrays apart. It is empty for a float other than -0.',
    strict('value ANY', 'STRING', listZeroSigns),
  ),
  scalar(
    'GREATEST',
    'Returns the first of the greatest floats.',
    picking((x, best) => x > best),
  ),
  scalar(
    'LEAST',
    'Returns the first of the least floats.',
    picking((x, best) => x < best),
  ),
  scalar(
    'CALCULATE',
    'Applies an arithmetic operator. It fails instead of wrapping around.',
    strict('operator STRING, a BIGINT, b BIGINT', 'BIGINT', calculateIntegers),
    strict('operator STRING, a DOUBLE, b DOUBLE', 'DOUBLE', calculateDoubles),
  ),
  scalar('DIVIDE', 'Divides numerics.', typedByFirst('a DECIMAL, b DECIMAL, minScale INT, maxScale INT', divide)),
  scalar(
    'DEVIATION',
    'Returns the root of a quotient.',
    typedByFirst('a DECIMAL, b DECIMAL, minScale INT', findDeviation),
  ),
  scalar(
    'ROUND',
    'Rounds to a number of decimal places.',
    typedByFirst('x DECIMAL, places INT, rounding STRING', (x: SqlDecimal, places: number, rounding: Rounding) =>
      rescale(x, places, rounding),
    ),
  ),
  scalar(
    'ROUND_DOUBLE',
    'Rounds to an integer.',
    strict('x DOUBLE, rounding STRING', 'DOUBLE', (x: number, rounding: Rounding) => {
      const round = { down: Math.trunc, floor: Math.floor, ceiling: Math.ceil }[rounding as 'down'] ?? roundToEven
      return round(x)
    }),
  ),
  scalar(
    'TO_INTEGER',
    'Casts to a bigint.',
    strict('x DECIMAL', 'BIGINT', (x: SqlDecimal) => checkRange(rescale(x, 0, 'half-up').unscaled)),
    strict('x DOUBLE', 'BIGINT', (x: number) => checkRange(BigInt(roundToEven(x)))),
    strict('text STRING', 'BIGINT', parseInteger),
  ),
  scalar(
    'TO_NUMERIC',
    'Casts to a numeric.',
    typedByFirst('x DOUBLE, digits INT', toDigits),
    typedByFirst('text STRING', parseNumeric),
  ),
  scalar('ABS', 'Removes the sign of a float, also of -0.', strict('x DOUBLE', 'DOUBLE', Math.abs)),
  scalar('TO_DOUBLE', 'Casts to a double precision.', strict('text STRING', 'DOUBLE', parseDouble)),
  scalar(
    'TO_REAL',
    'Casts to a real.',
    strict('x DOUBLE', 'DOUBLE', (x: number) => {
      if (Number.isFinite(Math.fround(x))) return Math.fround(x)
      throw new EvaluationError(`${x} is out of range for a real.`)
    }),
  ),
  scalar('TRIM_SCALE', 'Removes the zeros at the end of a result.', {
    ...strict('x DECIMAL', 'DECIMAL', trimZeros),
    resultType: ([type]) => type!,
  }),
]
