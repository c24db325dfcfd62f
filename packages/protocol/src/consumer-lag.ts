/**
 * The number of offsets between a consumer's offset and the end of a partition. It is never negative: the offset is beyond the end if
 * the log was truncated, or if the end was read first. With `startOffset`, deleted records do not count, because nobody can read them.
 *
 * @example
 * consumerLag(40, 100) // 60
 * consumerLag(40, 100, 90) // 10
 */
export function consumerLag(offset: number, endOffset: number, startOffset = 0): number {
  return Math.max(0, endOffset - Math.max(offset, startOffset))
}
