import { identityOf, isEqualValue } from './compare.ts'
import type { MapValue, Value } from './value.ts'

export type Entry = readonly [key: Value, value: Value]

/** Creates a MAP. If keys are equal, the last value wins, even for keys that are objects in JavaScript. */
export function createMap(entries: Iterable<Entry>): MapValue {
  const map = new Map<Value, Value>()
  let objectKeys: Map<Value, Value> | undefined
  for (const [key, value] of entries) {
    if (typeof key !== 'object' || key === null) {
      map.set(key, value)
      continue
    }
    objectKeys ??= new Map()
    const identity = identityOf(key)
    const first = objectKeys.get(identity) ?? key
    objectKeys.set(identity, first)
    map.set(first, value)
  }
  return map
}

/** Returns the value of a key, or null. */
export function lookUp(map: MapValue, key: Value): Value {
  if (typeof key !== 'object' || key === null) return map.get(key) ?? null
  for (const [candidate, value] of map) {
    if (isEqualValue(candidate, key)) return value
  }
  return null
}

/**
 * Returns the entries in the order of Java's `HashMap`, because ksqlDB's results depend on that order. The
 * hash table has the smallest size that holds the entries, as it has for a map that ksqlDB reads from JSON. Keys other than
 * strings and integers stay in the order of insertion.
 */
export function listEntries(map: MapValue): Entry[] {
  if (map.size < 2) return [...map]
  let capacity = 4
  while (map.size > 0.75 * capacity) capacity *= 2
  return Array.from(map, (entry) => {
    const hash = computeHashCode(entry[0])
    return { entry, bucket: (hash ^ (hash >>> 16)) & (capacity - 1) }
  })
    .sort((a, b) => a.bucket - b.bucket)
    .map(({ entry }) => entry)
}

function computeHashCode(key: Value): number {
  if (typeof key === 'number') return key | 0
  if (typeof key !== 'string') return 0
  let hash = 0
  for (let i = 0; i < key.length; i++) hash = (Math.imul(hash, 31) + key.charCodeAt(i)) | 0
  return hash
}
