/**
 * Computes Java's `String.hashCode` as an int32. Java hashes UTF-16 code units, which JavaScript strings also consist
 * of.
 */
export function javaHashCode(text: string): number {
  let hash = 0
  for (let index = 0; index < text.length; index += 1) hash = (Math.imul(hash, 31) + text.charCodeAt(index)) | 0
  return hash
}

/**
 * Returns the partition of the offsets or transaction topic that stores a group or transactional id. That partition's
 * leader is the coordinator.
 */
export function coordinatorPartition(id: string, count: number): number {
  const hash = javaHashCode(id)
  // Kafka takes the absolute value of the hash, and uses 0 for the minimum int32, whose absolute value overflows.
  // Masking the sign bit instead would select different partitions.
  return hash === -0x80000000 ? 0 : Math.abs(hash) % count
}
