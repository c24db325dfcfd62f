import { readInt32, readInt64 } from '@ottla/protocol/record'
import type { IndexKind } from '../layouts/layout.ts'
import type { RemoteSegment } from '../metadata/remote-segment.ts'

/** Searches and checks the indexes of a remote segment. Their formats are those of the files, in docs/formats. */
const OFFSET_ENTRY_BYTES = 8
const TIME_ENTRY_BYTES = 12
const TRANSACTION_ENTRY_BYTES = 34

/** Returns the position of a batch at or before the one that holds `offset`. */
export function findPosition(index: Uint8Array, segment: RemoteSegment, offset: number): number {
  const at = findLast(index, OFFSET_ENTRY_BYTES, (entry) => segment.startOffset + readInt32(index, entry) <= offset)
  return at < 0 ? 0 : readInt32(index, at + 4)
}

/** Returns whether the index has a batch that starts after `position` and before `end`. */
export function hasBatchWithin(index: Uint8Array, position: number, end: number): boolean {
  const at = findLast(index, OFFSET_ENTRY_BYTES, (entry) => readInt32(index, entry + 4) < end)
  return at >= 0 && readInt32(index, at + 4) > position
}

/** Returns an offset before which no record has a timestamp of `timestampMs` or later. */
export function findOffsetBefore(index: Uint8Array, segment: RemoteSegment, timestampMs: number): number {
  const at = findLast(index, TIME_ENTRY_BYTES, (entry) => readInt64(index, entry) < timestampMs)
  return segment.startOffset + (at < 0 ? 0 : readInt32(index, at + 8))
}

/** Returns the position of the last entry that satisfies `holds`, or a negative number. */
function findLast(index: Uint8Array, entryBytes: number, holds: (position: number) => boolean): number {
  let low = 0
  let high = index.length / entryBytes
  while (low < high) {
    const middle = (low + high) >>> 1
    if (holds(middle * entryBytes)) low = middle + 1
    else high = middle
  }
  return (low - 1) * entryBytes
}

/** Returns what is wrong with an index, if anything. Indexes have no checksum, so this checks their order and bounds. */
export function findIndexDamage(index: Uint8Array, kind: IndexKind, segment: RemoteSegment): string | undefined {
  const span = segment.endOffset - segment.startOffset
  const int32 = (at: number) => readInt32(index, at)
  const int64 = (at: number) => readInt64(index, at)
  if (kind === 'offset') {
    return checkEntries(index, OFFSET_ENTRY_BYTES, [
      { read: int32, min: 0, max: span },
      { read: (at) => int32(at + 4), min: 0, max: segment.sizeBytes - 1 },
    ])
  }
  if (kind === 'timestamp') {
    return checkEntries(index, TIME_ENTRY_BYTES, [
      { read: int64, min: Number.NEGATIVE_INFINITY, max: Number.POSITIVE_INFINITY },
      { read: (at) => int32(at + 8), min: 0, max: span },
    ])
  }
  if (kind !== 'transaction') return undefined
  return checkEntries(index, TRANSACTION_ENTRY_BYTES, [
    { read: (at) => int32(at) >>> 16, min: 0, max: 0 },
    { read: (at) => int64(at + 18), min: segment.startOffset, max: segment.endOffset },
  ])
}

/** Checks that each field stays within its bounds and never decreases from one entry to the next. */
function checkEntries(
  index: Uint8Array,
  entryBytes: number,
  fields: readonly { read: (position: number) => number; min: number; max: number }[],
): string | undefined {
  if (index.length % entryBytes !== 0) return `has ${index.length} bytes, which is not a multiple of ${entryBytes}`
  for (const { read, min, max } of fields) {
    let previous = min
    for (let at = 0; at < index.length; at += entryBytes) {
      const value = read(at)
      if (value < previous || value > max) return `has an invalid entry at byte ${at}`
      previous = value
    }
  }
  return undefined
}
