import { SqlError } from '../../errors.ts'
import { type ArithmeticOperator, callOf, type Expression, integerOf, stringOf } from '../../syntax/expression.ts'
import { rejectDifference } from '../../syntax/postgres/differences.ts'
import {
  FREE_SCALE,
  formatPostgresType,
  isTimeKind,
  type NumericType,
  storedTypeOf,
} from '../../types/postgres-type.ts'
import { calculate, plainCast } from '../flink/casts.ts'
import {
  bigintOf,
  cast,
  coerce,
  INT4,
  isNumber,
  postgres,
  type Translation,
  type Typed,
  toNumeric,
  toTime,
  unify,
  warn,
  zeroOf,
} from './typed.ts'

const DAY_SECONDS = 86_400

/** The months, days and seconds of each unit of an interval. */
const UNITS = new Map<string, readonly [number, number, number]>([
  ['year', [12, 0, 0]],
  ['month', [1, 0, 0]],
  ['mon', [1, 0, 0]],
  ['week', [0, 7, 0]],
  ['day', [0, 1, 0]],
  ['hour', [0, 0, 3600]],
  ['minute', [0, 0, 60]],
  ['min', [0, 0, 60]],
  ['second', [0, 0, 1]],
])

export function applyOperator(
  operator: ArithmeticOperator,
  left: Typed,
  right: Typed,
  translation: Translation,
): Typed {
  const reject = () =>
    rejectDifference(
      'other',
      undefined,
      `${formatPostgresType(left.type)} ${operator} ${formatPostgresType(right.type)}`,
    )
  if (left.type.kind === 'time' && operator === '-') {
    const clocks = [left, right].map((one) => postgres('CLOCK_MICROS', coerce(one, left.type, translation).node))
    return { node: postgres('CALCULATE', stringOf('-'), ...clocks), type: { kind: 'duration' } }
  }
  if (isTimeKind(left.type.kind)) {
    if (left.type.kind === 'date' && right.type.kind === 'integer' && (operator === '+' || operator === '-')) {
      const seconds = integerOf(operator === '+' ? DAY_SECONDS : -DAY_SECONDS)
      return { node: postgres('SHIFT_TIME', left.node, bigintOf(0), right.node, seconds), type: left.type }
    }
    if (operator !== '-' || !(isTimeKind(right.type.kind) || right.type.kind === 'unknown')) throw reject()
    const times = unify([left, right], translation)
    const micros = postgres('CALCULATE', stringOf('-'), ...times.map(({ node }) => postgres('MICROS', node)))
    if (times[0]!.type.kind !== 'date') return { node: micros, type: { kind: 'duration' } }
    return { node: postgres('CALCULATE', stringOf('/'), micros, bigintOf(DAY_SECONDS * 1e6)), type: INT4 }
  }
  const [a, b] = unify([left, right], translation, true) as [Typed, Typed]
  const { type } = a
  if (!isNumber(type) || ((type.kind === 'real' || type.kind === 'double') && operator === '%')) throw reject()
  if (type.kind === 'real')
    return { node: postgres('TO_REAL', postgres('CALCULATE', stringOf(operator), a.node, b.node)), type }
  if (type.kind === 'numeric') return calculateNumerics(operator, left, right, translation)
  if (type.kind === 'integer' && type.isSum && operator === '/') translation.pinsIntegers = true
  return { node: postgres('CALCULATE', stringOf(operator), a.node, b.node), type }
}

/** A sign keeps the type of its operand, whereas an operator between an integer and a real has a double. */
export function applySign(operator: '+' | '-', value: Typed, translation: Translation): Typed {
  if (value.type.kind !== 'real' && value.type.kind !== 'double')
    return applyOperator(operator, { node: bigintOf(0), type: INT4 }, value, translation)
  // 0 - 0 is not -0.
  const factor = cast({ node: bigintOf(-1), type: INT4 }, value.type, translation)
  return operator === '+' ? value : applyOperator('*', factor, value, translation)
}

export function calculateNumerics(
  operator: ArithmeticOperator,
  left: Typed,
  right: Typed,
  translation: Translation,
): Typed {
  const [a, b] = [toNumeric(left, translation), toNumeric(right, translation)]
  const combine = (x: number, y: number) => (operator === '*' ? x + y : Math.max(x, y))
  const scale = combine(a.type.scale, b.type.scale)
  const minScale =
    a.type.minScale === undefined || b.type.minScale === undefined
      ? undefined
      : combine(a.type.minScale, b.type.minScale)
  if (operator === '/') {
    if (minScale === undefined) warn(translation, 'freeDivision', a.node.position ?? b.node.position)
    const type: NumericType = { kind: 'numeric', scale: scale + FREE_SCALE }
    return {
      node: postgres(
        'DIVIDE',
        zeroOf(type),
        a.node,
        b.node,
        integerOf(minScale ?? 0),
        integerOf(minScale === undefined ? -1 : scale),
      ),
      type,
    }
  }
  const type: NumericType = { kind: 'numeric', scale, minScale }
  const operand = operator === '%' ? callOf('NULLIF', b.node, zeroOf(b.type)) : b.node
  zeroOf(type)
  return { node: plainCast(calculate(a.node, operator, operand), storedTypeOf(type)), type }
}

/** Returns the string of an interval's literal. */
export function findInterval(node: Expression): string | undefined {
  const [value, type] = node.kind === 'call' && node.name === '::' ? node.arguments : []
  return value?.kind === 'string' && type?.kind === 'string' && type.value === 'interval' ? value.value : undefined
}

/** Gives the units of one half of an interval in ISO 8601 their names. The definitions of views arrive in that form. */
function spellOut(parts: string, meaningOfM: string): string {
  const names = [meaningOfM, 'year', 'week', 'day', 'hour', 'second']
  return parts.replace(/[a-z]/g, (letter) => ` ${names.find((name) => name.startsWith(letter))} `)
}

/** Returns an interval's months, days and seconds. */
function parseInterval(text: string, sign: 1 | -1): number[] {
  const totals = [0, 0, 0]
  const rest = text
    .toLowerCase()
    .replace(
      /^p((?:-?\d+[ymwd])*)(?:t((?:-?\d+[hms])+))?$/,
      (_, date: string, time = '') => spellOut(date, 'month') + spellOut(time, 'minute'),
    )
    .replace(/(?<=^| )([+-]) *(?=\d)/g, (_, sign: string) => (sign === '-' ? sign : ''))
    .replace(/(?<![\w.:-])(\d{1,4}):([0-5]\d):([0-5]\d)/, '$1 hour $2 min $3 second')
    .replace(/(?<![\w.:])(-?\d{1,9}) *([a-z]+?)s?\b/g, (whole, count: string, unit: string) => {
      for (const [index, size] of UNITS.get(unit)?.entries() ?? []) totals[index]! += sign * size * Number(count)
      return UNITS.has(unit) ? '' : whole
    })
  if (rest.trim() !== '' || text.trim() === '')
    throw new SqlError('invalid-literal', `The interval '${text}' is not a list of integers with units.`, {
      hint: "Write it like '1 month 2 days 3 hours'.",
    })
  return totals
}

/** Returns the microseconds by which PostgreSQL compares an interval, with 30 days to a month. */
export function measureInterval(text: string): Typed {
  const [months = 0, days = 0, seconds = 0] = parseInterval(text, 1)
  return {
    node: bigintOf(BigInt((months * 30 + days) * DAY_SECONDS + seconds) * 1_000_000n),
    type: { kind: 'duration' },
  }
}

/** Months and days are added on the clock of the database's zone, and seconds to the instant. */
export function addInterval(time: Typed, text: string, sign: 1 | -1, translation: Translation): Typed {
  const [months = 0, days = 0, seconds = 0] = parseInterval(text, sign)
  const { timeZone } = translation.database
  let result = time.type.kind === 'timestamptz' ? time : coerce(time, { kind: 'timestamp' }, translation)
  const kind = result.type.kind as 'timestamp'
  const shift = ({ node, type }: Typed, byMonths: number, count: number, unit: number): Typed => ({
    node: postgres('SHIFT_TIME', node, bigintOf(byMonths), bigintOf(count), integerOf(unit)),
    type,
  })
  for (const [byMonths, byDays] of [
    [months, 0],
    [0, days],
  ] as const)
    if (byMonths !== 0 || byDays !== 0)
      result = toTime(shift(toTime(result, 'timestamp', timeZone), byMonths, byDays, DAY_SECONDS), kind, timeZone)
  return seconds === 0 ? result : shift(result, 0, seconds, 1)
}
