import { EvaluationError } from '../../types/evaluation-error.ts'
import { createMap, type Entry, listEntries } from '../../types/maps.ts'
import type { MapValue, Value } from '../../types/value.ts'
import { lenient, scalar, strict } from '../definition.ts'

type Lambda = (...values: Value[]) => Value

export const LAMBDA_FUNCTIONS = [
  scalar(
    'TRANSFORM',
    'Applies a lambda to each element of an array, or two lambdas to each entry of a map. The new keys must be distinct.',
    strict('array ARRAY<T>, element (T) => U', 'ARRAY<U>', (array: Value[], transform: Lambda) =>
      array.map((element) => transform(element)),
    ),
    strict('map MAP<K, V>, key (K, V) => L, value (K, V) => W', 'MAP<L, W>', transformMap),
  ),
  scalar(
    'FILTER',
    'Keeps the elements or entries for which a lambda returns true.',
    strict('array ARRAY<T>, condition (T) => BOOLEAN', 'ARRAY<T>', (array: Value[], keeps: Lambda) =>
      array.filter((element) => checkCondition(keeps(element))),
    ),
    strict(
      'map MAP<K, V>, condition (K, V) => BOOLEAN',
      'MAP<K, V>',
      (map: MapValue, keeps: Lambda) => new Map([...map].filter(([key, value]) => checkCondition(keeps(key, value)))),
    ),
  ),
  scalar(
    'REDUCE',
    'Folds the elements or entries into a state. It returns the start for a null array or map, and null for a null start.',
    lenient('array ARRAY<T>, start S, step (S, T) => S', 'S', (array: Value[] | null, start: Value, step: Lambda) =>
      array === null || start === null ? start : array.reduce((state, element) => step(state, element), start),
    ),
    lenient('map MAP<K, V>, start S, step (S, K, V) => S', 'S', (map: MapValue | null, start: Value, step: Lambda) =>
      map === null || start === null
        ? start
        : listEntries(map).reduce<Value>((state, [key, value]) => step(state, key, value), start),
    ),
  ),
]

function checkCondition(result: Value): Value {
  if (result === null) throw new EvaluationError('The lambda of FILTER returned null.')
  return result
}

function transformMap(map: MapValue, toKey: Lambda, toValue: Lambda): MapValue {
  const result = createMap(Array.from(map, ([key, value]): Entry => [toKey(key, value), toValue(key, value)]))
  if (result.size < map.size) throw new EvaluationError('TRANSFORM returned the same key for two entries of a map.')
  return result
}
