/** Aggregates whose state has a fixed size. States are stored in changelog topics, so their shapes must not change. */
import { createPicker } from '../../types/compare.ts'
import { SqlDecimal } from '../../types/decimal.ts'
import { addDecimals, fitDecimal, subtractDecimals } from '../../types/decimal-math.ts'
import { addBigints, type Int64, subtractBigints } from '../../types/integer-math.ts'
import { BIGINT, type SqlType } from '../../types/sql-type.ts'
import type { Value } from '../../types/value.ts'
import { type Accumulator, type AggregateOverload, aggregate, type CallSite } from '../definition.ts'

function onTables(parameters: string, returns: string, create: (site: CallSite) => Accumulator): AggregateOverload {
  return { parameters, returns, supportsTables: true, create }
}

export const NUMERIC_AGGREGATES = [
  aggregate(
    'COUNT',
    'Counts the values that are not null. `COUNT(*)` counts the rows.',
    onTables(
      'value ANY',
      'BIGINT',
      (): Accumulator<number> => ({
        init: () => 0,
        add: (count, value: Value) => (value === null ? count : count + 1),
        remove: (count, value: Value) => (value === null ? count : count - 1),
        merge: (a, b) => a + b,
        result: (count) => count,
      }),
    ),
  ),
  aggregate(
    'SUM',
    'Adds the values in their own type, so integers wrap around, which is logged. In a running query, a DECIMAL sum is null and logged while it does not fit. The sum of no values is 0.',
    onTables('value NUMBER', 'NUMBER', ({ resultType, report }) => createSum(resultType, report)),
  ),
  aggregate(
    'SUM_LIST',
    'Adds the elements of all arrays, like SUM.',
    onTables('values ARRAY<NUMBER>', 'NUMBER', ({ resultType, report }) => {
      const sum = createSum(resultType, report)
      const total = (values: Value[] | null) => (values ?? []).reduce((a, b) => sum.add(a, b), sum.init())
      return {
        ...sum,
        add: (state, values: Value[] | null) => sum.add(state, total(values)),
        remove: (state, values: Value[] | null) => sum.remove(state, total(values)),
      }
    }),
  ),
  aggregate(
    'AVG',
    'Returns the mean of the values that are not null, or 0.0 if there are none. It adds integers like a SUM of BIGINT.',
    onTables('value BIGINT', 'DOUBLE', ({ report }) => createAverage(BIGINT, report)),
    onTables('value DOUBLE', 'DOUBLE', ({ resultType, report }) => createAverage(resultType, report)),
  ),
  aggregate('MIN', 'Returns the smallest value that is not null.', createExtreme(-1)),
  aggregate('MAX', 'Returns the largest value that is not null.', createExtreme(1)),
  aggregate(
    'STDDEV_SAMPLE',
    'Returns the sample standard deviation, or 0.0 for fewer than two values.',
    onTables('value DOUBLE', 'DOUBLE', ({ report }) => createVariance(Math.sqrt, report)),
  ),
  aggregate(
    'STDDEV_SAMP',
    'Returns the sample variance, as it does in ksqlDB. Use STDDEV_SAMPLE for the standard deviation.',
    onTables('value DOUBLE', 'DOUBLE', ({ report }) => createVariance((variance) => variance, report)),
  ),
  aggregate(
    'CORRELATION',
    "Returns Pearson's correlation coefficient of the pairs without a null, or NaN if it is undefined.",
    onTables('x DOUBLE, y DOUBLE', 'DOUBLE', createCorrelation),
  ),
]

interface Sum extends Accumulator {
  add(state: Value, value: Value): Value
  remove(state: Value, value: Value): Value
}

function createSum(type: SqlType, report: CallSite['report']): Sum {
  /** A sum that has wrapped around is at least 2^32 away from its estimate, which no rounding explains. */
  const checked = (sum: Int64, estimate: number) => {
    if (Math.abs(Number(sum) - estimate) > 2 ** 31)
      report?.(`a sum does not fit in ${type.kind} and has wrapped around. Cast the values to a wider type.`)
    return sum
  }
  switch (type.kind) {
    case 'INTEGER':
      return sumWith(
        0,
        (a, b) => checked((a + b) | 0, a + b),
        (a, b) => checked((a - b) | 0, a - b),
      )
    case 'BIGINT':
      return sumWith<Int64>(
        0,
        (a, b) => checked(addBigints(a, b), Number(a) + Number(b)),
        (a, b) => checked(subtractBigints(a, b), Number(a) - Number(b)),
      )
    case 'DECIMAL':
      // The state stays exact, so the result is right again when it is back in range.
      return {
        ...sumWith(new SqlDecimal(0n, type.scale), addDecimals, subtractDecimals),
        result: (sum) => fitDecimal(sum as SqlDecimal, type),
      }
    default:
      return sumWith(
        0,
        (a, b) => a + b,
        (a, b) => checkRemoval(a, a - b, report),
      )
  }
}

/** A sum of doubles cannot take back NaN, an infinity, or a value so large that the others were rounded away. */
function checkRemoval(before: number, after: number, report: CallSite['report']): number {
  const roundingError = Math.abs(before) * Number.EPSILON
  if (Number.isNaN(after) || roundingError > Math.max(1e-3, Math.abs(after) * 1e-6))
    report?.(
      'a group has had a value that is not finite, or far larger than its others, so its result can stay wrong. Rebuild the table with a WHERE that excludes such values.',
    )
  return after
}

function sumWith<T extends Value>(zero: T, plus: (a: NoInfer<T>, b: NoInfer<T>) => Value, minus: typeof plus): Sum {
  const add = (sum: Value, value: Value) => (value === null ? sum : plus(sum as T, value as T))
  const remove = (sum: Value, value: Value) => (value === null ? sum : minus(sum as T, value as T))
  return { init: () => zero, add, remove, merge: add, result: (sum) => sum }
}

function createAverage(type: SqlType, report: CallSite['report']): Accumulator<readonly [sum: Value, count: number]> {
  const { add, remove } = createSum(type, report)
  return {
    init: () => [0, 0],
    add: (state, value: Value) => (value === null ? state : [add(state[0], value), state[1] + 1]),
    remove: (state, value: Value) => (value === null ? state : [remove(state[0], value), state[1] - 1]),
    merge: (a, b) => [add(a[0], b[0]), a[1] + b[1]],
    result: ([sum, count]) => (count === 0 ? 0 : Number(sum) / count),
  }
}

function createExtreme(direction: 1 | -1): AggregateOverload {
  const create = ({ resultType }: CallSite): Accumulator => {
    const pick = createPicker(resultType, direction)
    return { init: () => null, add: pick, merge: pick, result: (state) => state }
  }
  return { parameters: 'value SORTABLE', returns: 'SORTABLE', supportsTables: false, create }
}

/** `squares` is the sum of the squared distances from the mean. */
type Spread = readonly [count: number, sum: number, squares: number]

/** Uses the updating formula of Youngs and Cramer, which stays accurate if the mean is far from zero. */
function createVariance(finish: (variance: number) => number, report: CallSite['report']): Accumulator<Spread> {
  const contribution = (count: number, sum: number, value: number) =>
    count < 2 ? 0 : (value * count - sum) ** 2 / (count * (count - 1))
  return {
    init: () => [0, 0, 0],
    add: (state, value: number | null) => {
      if (value === null) return state
      const [count, sum, squares] = state
      return [count + 1, sum + value, squares + contribution(count + 1, sum + value, value)]
    },
    remove: (state, value: number | null) => {
      if (value === null) return state
      const [count, sum, squares] = state
      const rest = count <= 2 ? 0 : checkRemoval(squares, squares - contribution(count, sum, value), report)
      return [count - 1, checkRemoval(sum, sum - value, report), Math.max(0, rest)]
    },
    merge: (a, b) => {
      if (a[0] === 0 || b[0] === 0) return a[0] === 0 ? b : a
      const count = a[0] + b[0]
      const distance = a[1] / a[0] - b[1] / b[0]
      return [count, a[1] + b[1], a[2] + b[2] + (distance ** 2 * a[0] * b[0]) / count]
    },
    result: ([count, , squares]) => (count < 2 ? 0 : finish(squares / (count - 1))),
  }
}

/** The sums of the products of the distances from the means. */
type Centered = readonly [xx: number, yy: number, xy: number]
/**
 * The plain sums cancel out if the values are far from zero, as timestamps are. Only then the state has centered sums
 * too, which earlier releases ignore and drop.
 */
type Moments = readonly [count: number, x: number, y: number, xx: number, yy: number, xy: number]
type Correlation = Moments | readonly [...Moments, Centered]

function center([count, x, y, xx, yy, xy, centered]: Correlation): Centered {
  return (
    centered ?? (Math.abs(count) < 2 ? [0, 0, 0] : [xx - (x * x) / count, yy - (y * y) / count, xy - (x * y) / count])
  )
}

/** The count of `b` is negative for a removal. */
function mergeMoments(a: Correlation, b: Correlation): Correlation {
  if (a[0] === 0 || b[0] === 0) return a[0] === 0 ? b : a
  const sums: Moments = [a[0] + b[0], a[1] + b[1], a[2] + b[2], a[3] + b[3], a[4] + b[4], a[5] + b[5]]
  if (sums[0] < 2) return sums
  const [first, second, plain] = [center(a), center(b), center(sums)]
  const [dx, dy, weight] = [a[1] / a[0] - b[1] / b[0], a[2] / a[0] - b[2] / b[0], (a[0] * b[0]) / sums[0]]
  const xx = first[0] + second[0] + dx * dx * weight
  const yy = first[1] + second[1] + dy * dy * weight
  const isAccurate = Math.abs(plain[0] - xx) <= xx * 1e-9 && Math.abs(plain[1] - yy) <= yy * 1e-9
  return isAccurate ? sums : [...sums, [xx, yy, first[2] + second[2] + dx * dy * weight]]
}

function createCorrelation({ report }: CallSite): Accumulator<Correlation> {
  const step = (state: Correlation, x: number | null, y: number | null, sign = 1) =>
    x === null || y === null
      ? state
      : mergeMoments(state, [sign, sign * x, sign * y, sign * x * x, sign * y * y, sign * x * y])
  return {
    init: () => [0, 0, 0, 0, 0, 0],
    add: step,
    remove(state, x: number | null, y: number | null) {
      const rest = step(state, x, y, -1)
      if (rest[0] > 0) for (const index of [3, 4] as const) checkRemoval(state[index], rest[index], report)
      return rest
    },
    merge: mergeMoments,
    result([count, x, y, xx, yy, xy, centered]) {
      if (count < 2) return Number.NaN
      if (centered === undefined) return (count * xy - x * y) / Math.sqrt((count * xx - x * x) * (count * yy - y * y))
      // A spread this small is the rounding error of a constant column.
      if (centered[0] <= xx * 1e-26 || centered[1] <= yy * 1e-26) return Number.NaN
      return centered[2] / Math.sqrt(centered[0] * centered[1])
    },
  }
}
