import { isEqualValue } from '../../types/compare.ts'
import type { Value } from '../../types/value.ts'
import { lenient, scalar } from '../definition.ts'

export const CONDITIONAL_FUNCTIONS = [
  scalar(
    'COALESCE',
    'Returns the first argument that is not null.',
    lenient('first T, others T...', 'T', (...values: Value[]) => values.find((value) => value !== null) ?? null),
  ),
  scalar(
    'IFNULL',
    'Returns the value, or the fallback if the value is null.',
    lenient('value T, fallback T', 'T', (value: Value, fallback: Value) => value ?? fallback),
  ),
  scalar(
    'NULLIF',
    'Returns null if the arguments are equal, and otherwise the first one.',
    lenient('value T, other T', 'T', (value: Value, other: Value) => (isEqualValue(value, other) ? null : value)),
  ),
]

export const OTHER_FUNCTIONS = [
  scalar(
    'AS_VALUE',
    'Copies a key column into the value of the output record.',
    lenient('key T', 'T', (key: Value) => key),
  ),
]
