import { TIME_ENTRY_BYTES } from '../indexes/time-index.ts'
import type { CompactionConfig } from './cleanable-log.ts'

/** The largest offset range of a segment. Indexes store relative offsets as int32. */
const OFFSET_SPAN_MAX = 0x7fffffff
/** Limits the size of a group, because all of its files are briefly open at once. */
const SEGMENTS_MAX = 100
/** The minimum size of a batch, which bounds the number of index entries. */
const BATCH_BYTES_MIN = 61

/**
 * Divides segments into groups, each of which compaction merges into one segment. Merging is needed because cleaning
 * leaves small segments, and each segment costs files and memory. Adjacent segments are grouped as long as their
 * current size, index entries and offset range fit in one segment. The cleaned output is rarely larger than its input.
 */
export function groupSegments<S extends { readonly baseOffset: number; readonly sizeBytes: number }>(
  segments: readonly S[],
  endOffset: number,
  config: Pick<CompactionConfig, 'segmentSizeBytes' | 'indexSizeBytesMax' | 'indexIntervalBytes'>,
): S[][] {
  const entryEveryBytes = Math.max(config.indexIntervalBytes, BATCH_BYTES_MIN)
  const sizeMax = Math.min(
    config.segmentSizeBytes,
    Math.floor(config.indexSizeBytesMax / TIME_ENTRY_BYTES) * entryEveryBytes,
  )
  const groups: S[][] = []
  let group: S[] = []
  let sizeBytes = 0
  segments.forEach((segment, index) => {
    const lastOffset = (segments[index + 1]?.baseOffset ?? endOffset) - 1
    const first = group[0]
    const fits =
      first !== undefined &&
      group.length < SEGMENTS_MAX &&
      sizeBytes + segment.sizeBytes <= sizeMax &&
      // An empty segment adds no offsets, however wide its range. If it were not merged, it would never be removed.
      (segment.sizeBytes === 0 || lastOffset - first.baseOffset <= OFFSET_SPAN_MAX)
    if (!fits) {
      group = []
      sizeBytes = 0
      groups.push(group)
    }
    group.push(segment)
    sizeBytes += segment.sizeBytes
  })
  return groups
}
