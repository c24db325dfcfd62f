const SEED = 0x9747b28c
const MULTIPLIER = 0x5bd1e995

/**
 * The partitioning hash of KafkaJS 1. It loses low bits in floating-point multiplication and mixes in a key's last
 * bytes twice. Both quirks must stay, or keys would move to other partitions.
 */
export function legacyHash(bytes: Uint8Array): number {
  const { length } = bytes
  const tail = length & ~3
  let hash = SEED ^ length
  for (let index = 0; index < length; index += 4) {
    let word = wordAt(bytes, index) * MULTIPLIER
    word = (word ^ (word >>> 24)) * MULTIPLIER
    hash = (hash * MULTIPLIER) ^ word
  }
  if (tail < length) {
    for (let index = length - 1; index >= tail; index -= 1) hash ^= bytes[index]! << (8 * (index - tail))
    hash *= MULTIPLIER
  }
  hash = (hash ^ (hash >>> 13)) * MULTIPLIER
  return hash ^ (hash >>> 15)
}

/** Reads four bytes in little-endian order as a sum. Bytes past the end count as 0. */
function wordAt(bytes: Uint8Array, index: number): number {
  const at = (distance: number) => (bytes[index + distance] ?? 0) << (8 * distance)
  return at(0) + at(1) + at(2) + at(3)
}
