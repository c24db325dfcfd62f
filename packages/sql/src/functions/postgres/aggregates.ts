/** States are stored in changelog topics, so their shapes must not change. */

import { SqlDecimal } from '../../types/decimal.ts'
import { EvaluationError } from '../../types/evaluation-error.ts'
import { comparatorInOrder, type SortOrder } from '../../types/sort-order.ts'
import type { Row, Value } from '../../types/value.ts'
import { type Accumulator, aggregate, type CallSite } from '../definition.ts'

/** The keys, the value, and how many rows have both. */
type Entry = Row

const ASCENDING: SortOrder = { isDescending: false, isNullFirst: false }

/** `order` has the `SortOrder` of the first keys, as JSON. The other keys and the value break their ties. */
function createCollection({ types: [valueType, , , ...keyTypes], constants }: CallSite): Accumulator<readonly Entry[]> {
  const [orders, isDistinct] = [JSON.parse(constants[0] as string) as SortOrder[], constants[1] as boolean]
  const comparators = [...keyTypes, valueType!].map((type, index) =>
    comparatorInOrder(type, orders[index] ?? ASCENDING),
  )
  const [valueAt, countAt] = [keyTypes.length, keyTypes.length + 1]
  const compareEntries = (a: Entry, b: Entry, length = comparators.length) => {
    let result = 0
    for (let index = 0; index < length && result === 0; index++) result = comparators[index]!(a[index]!, b[index]!)
    return result
  }
  const change = (entries: readonly Entry[], entry: Entry) => {
    let [low, high] = [0, entries.length]
    while (low < high) {
      const middle = (low + high) >> 1
      if (compareEntries(entries[middle]!, entry) < 0) low = middle + 1
      else high = middle
    }
    const old = low < entries.length && compareEntries(entries[low]!, entry) === 0 ? entries[low] : undefined
    const count = (entry[countAt] as number) + ((old?.[countAt] ?? 0) as number)
    const removed = old ? 1 : 0
    return count > 0 ? entries.toSpliced(low, removed, entry.with(countAt, count)) : entries.toSpliced(low, removed)
  }
  return {
    init: () => [],
    add: (entries, value: Value, ...keys: Value[]) => change(entries, [...keys, value, 1]),
    remove: (entries, value: Value, ...keys: Value[]) => change(entries, [...keys, value, -1]),
    merge: (a, b) => b.reduce(change, a),
    result(entries) {
      const values = entries.flatMap((entry, index): Value[] => {
        if (!isDistinct) return new Array(entry[countAt] as number).fill(entry[valueAt])
        return index > 0 && compareEntries(entries[index - 1]!, entry, keyTypes.length) === 0 ? [] : [entry[valueAt]!]
      })
      return values.length === 0 ? null : values
    },
  }
}

/** Every double is a whole multiple of 2^-1074. */
const UNIT_EXPONENT = -1074
const bits = new DataView(new ArrayBuffer(8))

function toUnits(x: number | null): bigint {
  bits.setFloat64(0, Math.abs(x ?? 0))
  const [exponent, fraction] = [bits.getBigUint64(0) >> 52n, BigInt.asUintN(52, bits.getBigUint64(0))]
  const units = exponent === 0n ? fraction : (fraction | (1n << 52n)) << (exponent - 1n)
  return x !== null && x < 0 ? -units : units
}

function fromUnits(units: bigint): number {
  const size = units < 0n ? -units : units
  const shift = BigInt(Math.max(0, 4 * size.toString(16).length - 64))
  // A last bit stands for all that were cut off, so that only an exact half is rounded to even.
  const leading = (size >> shift) | (size === (size >> shift) << shift ? 0n : 1n)
  const result = Number(units < 0n ? -leading : leading) * 2 ** (Number(shift) + UNIT_EXPONENT)
  if (Number.isFinite(result)) return result
  throw new EvaluationError('A sum is out of range for a double precision.')
}

const EXACT_SUM: Accumulator<SqlDecimal> = {
  init: () => new SqlDecimal(0n, 0),
  add: ({ unscaled }, x: number | null) => new SqlDecimal(unscaled + toUnits(x), 0),
  remove: ({ unscaled }, x: number | null) => new SqlDecimal(unscaled - toUnits(x), 0),
  merge: (a, b) => new SqlDecimal(a.unscaled + b.unscaled, 0),
  result: ({ unscaled }) => fromUnits(unscaled),
}

export const POSTGRES_AGGREGATES = [
  aggregate('COLLECT', 'Returns the values in the order of their keys, or one for each distinct key.', {
    parameters: 'value T, CONST order STRING, CONST isDistinct BOOLEAN, keys ANY...',
    returns: 'ARRAY<T>',
    supportsTables: true,
    create: createCollection,
  }),
  aggregate('EXACT_SUM', 'Rounds the exact sum once, so that it depends neither on the order nor on retracted rows.', {
    parameters: 'value DOUBLE',
    returns: 'DOUBLE',
    supportsTables: true,
    create: () => EXACT_SUM,
  }),
]
