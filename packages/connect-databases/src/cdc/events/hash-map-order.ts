/**
 * Sorts entries into the order in which a Java HashMap iterates over them after they were added one by one. Debezium's
 * records have maps and lists in this order.
 */
export function inHashMapOrder<Value>(
  entries: Iterable<readonly [string, Value]>,
  initialCapacity = 16,
): (readonly [string, Value])[] {
  const all = [...entries]
  let capacity = initialCapacity
  while (all.length > capacity * 0.75) capacity *= 2
  return all
    .map((entry) => ({ entry, bucket: spreadHash(entry[0]) & (capacity - 1) }))
    .sort((one, other) => one.bucket - other.bucket)
    .map(({ entry }) => entry)
}

function spreadHash(key: string): number {
  let hash = 0
  for (let index = 0; index < key.length; index += 1) hash = (Math.imul(hash, 31) + key.charCodeAt(index)) | 0
  return hash ^ (hash >>> 16)
}
