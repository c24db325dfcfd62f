import { createMap, type Entry, listEntries } from '../../types/maps.ts'
import type { MapValue, Value } from '../../types/value.ts'
import { lenient, scalar, strict } from '../definition.ts'

export const MAP_FUNCTIONS = [
  scalar(
    'MAP_KEYS',
    'Returns the keys of a map.',
    strict('map MAP<K, V>', 'ARRAY<K>', (map: MapValue) => listEntries(map).map(([key]) => key)),
  ),
  scalar(
    'MAP_VALUES',
    'Returns the values of a map, in the order of MAP_KEYS.',
    strict('map MAP<K, V>', 'ARRAY<V>', (map: MapValue) => listEntries(map).map(([, value]) => value)),
  ),
  scalar(
    'MAP_UNION',
    'Returns the entries of both maps. The second map wins if both have a key. If one map is null, it returns the other.',
    lenient('a MAP<K, V>, b MAP<K, V>', 'MAP<K, V>', (a: MapValue | null, b: MapValue | null) =>
      a === null || b === null ? (a ?? b) : createMap([...a, ...b]),
    ),
  ),
  scalar(
    'AS_MAP',
    'Pairs keys with values. The extra elements of the longer array are ignored.',
    strict('keys ARRAY<K>, values ARRAY<V>', 'MAP<K, V>', (keys: Value[], values: Value[]) =>
      createMap(keys.slice(0, values.length).map((key, index): Entry => [key, values[index] ?? null])),
    ),
  ),
  scalar(
    'ENTRIES',
    'Returns the entries of a map as structs, optionally sorted by key.',
    strict('map MAP<STRING, V>, sorted BOOLEAN', 'ARRAY<STRUCT<K STRING, V V>>', (map: MapValue, isSorted: boolean) =>
      isSorted ? [...map].sort(([a], [b]) => (b === null || (a !== null && a < b) ? -1 : 1)) : listEntries(map),
    ),
  ),
]
