import { isEqualValue } from '../../types/compare.ts'
import type { Row, Value } from '../../types/value.ts'
import { lenient, scalar, strict } from '../definition.ts'
import { checkLength } from '../work-limit.ts'

function contains(values: Row | null, wanted: Value): boolean | null {
  if (values === null || (wanted === null && values.length > 0)) return null
  return values.some((value) => isEqualValue(value, wanted)) || (values.includes(null) ? null : false)
}

function interpolate(values: readonly number[], fraction: number): number {
  const position = fraction * (values.length - 1)
  const [low, high] = [values[Math.floor(position)]!, values[Math.ceil(position)]!]
  return Number.isInteger(position) ? low : low + (position - Math.floor(position)) * (high - low)
}

/** Of the values that are equally frequent, the first one wins. */
function findMode(values: Row): Value {
  let [best, bestCount, start]: [Value, number, number] = [null, 0, 0]
  for (const [index, value] of values.entries()) {
    if (!isEqualValue(value, values[start]!)) start = index
    if (index - start + 1 > bestCount) [best, bestCount] = [value, index - start + 1]
  }
  return best
}

export const POSTGRES_ARRAY_FUNCTIONS = [
  scalar(
    'JOIN_ARRAY',
    'Joins the strings that are not null.',
    strict(
      'parts ARRAY<STRING>, separator STRING',
      'STRING',
      (parts: readonly (string | null)[], separator: string) => {
        const joined = parts.filter((part) => part !== null).join(separator)
        checkLength(joined.length)
        return joined
      },
    ),
  ),
  scalar(
    'CARDINALITY',
    'Counts the elements.',
    strict('values ARRAY<T>', 'BIGINT', (values: Row) => values.length),
  ),
  scalar(
    'ELEMENT',
    'Returns the element at a position from 1.',
    strict(
      'values ARRAY<T>, position BIGINT',
      'T',
      (values: Row, position: number) => values[Number(position) - 1] ?? null,
    ),
  ),
  scalar(
    'CONTAINS',
    'Compares a value with ANY of an array.',
    lenient('values ARRAY<T>, value T', 'BOOLEAN', contains),
  ),
  scalar(
    'REMOVE',
    'Removes the elements that are not distinct from a value.',
    lenient(
      'values ARRAY<T>, value T',
      'ARRAY<T>',
      (values: Row | null, removed: Value) => values?.filter((value) => !isEqualValue(value, removed)) ?? null,
    ),
  ),
  scalar(
    'PERCENTILE_CONT',
    'Interpolates between sorted values.',
    strict('values ARRAY<DOUBLE>, fraction DOUBLE', 'DOUBLE', interpolate),
  ),
  scalar(
    'PERCENTILE_DISC',
    'Picks one of sorted values.',
    strict(
      'values ARRAY<T>, fraction DOUBLE',
      'T',
      (values: Row, fraction: number) => values[Math.max(1, Math.ceil(fraction * values.length)) - 1]!,
    ),
  ),
  scalar('MODE', 'Returns the most frequent of sorted values.', strict('values ARRAY<T>', 'T', findMode)),
]
