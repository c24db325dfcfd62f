import { type Comparator, comparatorFor, createPicker, identityOf, isEqualValue } from '../../types/compare.ts'
import { EvaluationError } from '../../types/evaluation-error.ts'
import { addBigints, type Int64 } from '../../types/integer-math.ts'
import type { SqlType } from '../../types/sql-type.ts'
import { formatValue } from '../../types/text.ts'
import type { Value } from '../../types/value.ts'
import { type CallSite, lenient, type ScalarOverload, scalar, strict } from '../definition.ts'
import { checkElementCount, spendSteps } from '../work-limit.ts'
import { joinStrings } from './strings.ts'

type Elements = readonly Value[]

const TWO_ARRAYS = 'a ARRAY<T>, b ARRAY<T>'

export const ARRAY_FUNCTIONS = [
  scalar(
    'ARRAY_LENGTH',
    'Returns the number of elements.',
    strict('array ARRAY<T>', 'INT', (array: Elements) => array.length),
  ),
  scalar(
    'ARRAY_DISTINCT',
    'Removes repeated elements, and keeps the first of each.',
    strict('array ARRAY<T>', 'ARRAY<T>', (array: Elements) => keepDistinct(array)),
  ),
  scalar('ARRAY_MAX', 'Returns the largest element that is not null.', findingExtreme(1)),
  scalar('ARRAY_MIN', 'Returns the smallest element that is not null.', findingExtreme(-1)),
  scalar(
    'ARRAY_CONTAINS',
    'Returns whether an array contains a value. It returns false for a null array.',
    lenient(
      'array ARRAY<T>, value T',
      'BOOLEAN',
      (array: Elements | null, value: Value) => array?.some((element) => isEqualValue(element, value)) ?? false,
    ),
  ),
  scalar(
    'ARRAY_REMOVE',
    'Removes all elements that equal a value, which may be null.',
    lenient(
      'array ARRAY<T>, value T',
      'ARRAY<T>',
      (array: Elements | null, value: Value) => array?.filter((element) => !isEqualValue(element, value)) ?? null,
    ),
  ),
  scalar('ARRAY_SORT', "Sorts in the direction `'ASC'` (the default) or `'DESC'`, with nulls last.", {
    parameters: 'array ARRAY<SORTABLE>, direction STRING?',
    returns: 'ARRAY<SORTABLE>',
    create(site) {
      const compare = comparatorFor(elementTypeOf(site))!
      return (array: Elements, direction = 'ASC') => sort(array, direction, compare)
    },
  }),
  scalar(
    'ARRAY_JOIN',
    'Joins the elements with a separator, which is a comma by default. A null element is written as `null`.',
    {
      parameters: 'array ARRAY<T>, separator STRING?',
      returns: 'STRING',
      acceptsNulls: true,
      create(site) {
        const type = elementTypeOf(site)
        return (array: Elements | null, separator: string | null = ',') =>
          array &&
          joinStrings(
            array.map((element) => formatValue(element, type)),
            separator ?? '',
          )
      },
    },
  ),
  scalar(
    'ARRAY_CONCAT',
    'Appends one array to another. If one of them is null, it returns the other.',
    lenient(TWO_ARRAYS, 'ARRAY<T>', (a: Elements | null, b: Elements | null) =>
      a === null || b === null ? (a ?? b) : a.concat(b),
    ),
  ),
  scalar(
    'ARRAY_UNION',
    'Returns the distinct elements of both arrays, in the order of their first occurrence.',
    strict(TWO_ARRAYS, 'ARRAY<T>', (a: Elements, b: Elements) => keepDistinct(a.concat(b))),
  ),
  scalar(
    'ARRAY_INTERSECT',
    'Returns the distinct elements of the first array that are also in the second.',
    strict(TWO_ARRAYS, 'ARRAY<T>', (a: Elements, b: Elements) => {
      const remaining = new Set(b.map(identityOf))
      return a.filter((element) => remaining.delete(identityOf(element)))
    }),
  ),
  scalar(
    'ARRAY_EXCEPT',
    'Returns the distinct elements of the first array that are not in the second.',
    strict(TWO_ARRAYS, 'ARRAY<T>', (a: Elements, b: Elements) => keepDistinct(a, new Set(b.map(identityOf)))),
  ),
  scalar(
    'SLICE',
    'Returns the elements from one position to another, including both. It returns null if a position is outside the array.',
    lenient(
      'array ARRAY<T>, from INT, to INT',
      'ARRAY<T>',
      (array: Elements | null, from: number | null, to: number | null) => {
        if (array === null) return null
        const [start, end] = [(from ?? 1) - 1, to ?? array.length]
        return start < 0 || end > array.length || start > end ? null : array.slice(start, end)
      },
    ),
  ),
  scalar(
    'GENERATE_SERIES',
    'Returns the integers from one number to another, including both. The default step is 1 or -1.',
    strict('from INT, to INT, step INT?', 'ARRAY<INT>', generateSeries),
    strict('from BIGINT, to BIGINT, step BIGINT?', 'ARRAY<BIGINT>', generateSeries),
  ),
]

function elementTypeOf({ types: [array] }: CallSite): SqlType {
  return (array as Extract<SqlType, { kind: 'ARRAY' }>).element
}

function keepDistinct(array: Elements, seen = new Set<Value>()): Value[] {
  return array.filter((element) => seen.size < seen.add(identityOf(element)).size)
}

function findingExtreme(direction: 1 | -1): ScalarOverload {
  const create = ({ resultType }: CallSite) => {
    const pick = createPicker(resultType, direction)
    return (array: Elements) => array.reduce(pick, null)
  }
  return { parameters: 'array ARRAY<SORTABLE>', returns: 'SORTABLE', create }
}

function sort(array: Elements, direction: string, compare: Comparator): Value[] | null {
  const sign = /^ASC(ENDING)?$/i.test(direction) ? 1 : /^DESC(ENDING)?$/i.test(direction) ? -1 : 0
  if (sign === 0) return null
  spendSteps(2 * array.length)
  return array.toSorted((a, b) =>
    a === null || b === null ? Number(a === null) - Number(b === null) : sign * compare(a, b),
  )
}

function generateSeries(from: Int64, to: Int64, step: Int64 = to < from ? -1 : 1): Int64[] {
  if (step === 0 || (from !== to && to > from !== step > 0)) {
    throw new EvaluationError(`GENERATE_SERIES cannot get from ${from} to ${to} in steps of ${step}.`)
  }
  const count = Number((BigInt(to) - BigInt(from)) / BigInt(step)) + 1
  checkElementCount(count)
  const series = [from]
  for (let i = 1; i < count; i++) series.push(addBigints(series[i - 1]!, step))
  return series
}
