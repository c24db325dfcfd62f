const SEED = 0x9747b28c
const MULTIPLIER = 0x5bd1e995

/**
 * The hash that producers use to partition keys: 32-bit MurmurHash2 with Kafka's seed, as an int32. Pass `length` to
 * hash a prefix without creating a view.
 */
export function murmur2(bytes: Uint8Array, length: number = bytes.length): number {
  let hash = SEED ^ length
  let position = 0
  for (; position + 4 <= length; position += 4) {
    let block =
      bytes[position]! | (bytes[position + 1]! << 8) | (bytes[position + 2]! << 16) | (bytes[position + 3]! << 24)
    block = Math.imul(block, MULTIPLIER)
    block = Math.imul(block ^ (block >>> 24), MULTIPLIER)
    hash = Math.imul(hash, MULTIPLIER) ^ block
  }
  if (position < length) {
    for (let index = length - 1; index >= position; index -= 1) hash ^= bytes[index]! << (8 * (index - position))
    hash = Math.imul(hash, MULTIPLIER)
  }
  hash = Math.imul(hash ^ (hash >>> 13), MULTIPLIER)
  return hash ^ (hash >>> 15)
}

/** Returns the partition that Kafka's default partitioner chooses for a key, among `count` partitions. */
export function partitionForKey(key: Uint8Array, count: number): number {
  return (murmur2(key) & 0x7fffffff) % count
}
