import { BatchCursor, type BatchView, LEGACY_TIMESTAMP_AT, MAX_TIMESTAMP_AT, readInt32 } from '@ottla/protocol/record'
import { compareInt64 } from '../indexes/time-index.ts'

/**
 * The state for building the offset and time indexes of a cleaned segment. It is plain data, so that it can be sent to
 * a worker thread with each chunk of batches. Index entries follow the same rule as in `Segment.plan`.
 */
export interface IndexProgress {
  /** The size of the new segment so far. */
  position: number
  lastIndexedPosition: number
  /** The maximum timestamp so far, and the last offset of the batch that has it. */
  maxHigh: number
  maxLow: number
  maxOffset: number
  /** The timestamp of the last time index entry. */
  lastTimeHigh: number
  lastTimeLow: number
  /** The offset after the last batch, or -1 before the first batch. */
  nextOffset: number
}

export function newIndexProgress(baseOffset: number): IndexProgress {
  return {
    position: 0,
    lastIndexedPosition: 0,
    maxHigh: -1,
    maxLow: -1,
    maxOffset: baseOffset,
    lastTimeHigh: -1,
    lastTimeLow: -1,
    nextOffset: -1,
  }
}

/** Flattened index entries: (last offset, position) pairs, and (timestamp high, timestamp low, offset) triples. */
export interface IndexEntries {
  readonly offsets: number[]
  readonly times: number[]
}

/** Advances the indexing state past these batches, and returns their index entries. */
export function noteBatches(bytes: Uint8Array, progress: IndexProgress, indexIntervalBytes: number): IndexEntries {
  const entries: IndexEntries = { offsets: [], times: [] }
  for (const cursor = new BatchCursor(bytes); cursor.moveNext();)
    noteBatch(cursor.view, progress, indexIntervalBytes, entries)
  return entries
}

/** Advances the indexing state past the next batch of the new segment, and adds index entries if they are due. */
function noteBatch(batch: BatchView, progress: IndexProgress, indexIntervalBytes: number, entries: IndexEntries): void {
  const { bytes, magic } = batch
  if (magic > 0) {
    const at = batch.position + (magic === 1 ? LEGACY_TIMESTAMP_AT : MAX_TIMESTAMP_AT)
    const high = readInt32(bytes, at)
    const low = readInt32(bytes, at + 4)
    if (compareInt64(high, low, progress.maxHigh, progress.maxLow) > 0) {
      progress.maxHigh = high
      progress.maxLow = low
      progress.maxOffset = batch.lastOffset
    }
  }
  const { position } = progress
  if (position - progress.lastIndexedPosition > indexIntervalBytes) {
    entries.offsets.push(batch.lastOffset, position)
    progress.lastIndexedPosition = position
    addTimeEntry(progress, entries)
  }
  progress.position = position + batch.sizeBytes
  progress.nextOffset = batch.lastOffset + 1
}

/** Adds a time index entry if the maximum timestamp has grown since the last entry. */
export function addTimeEntry(progress: IndexProgress, entries: IndexEntries): void {
  const { maxHigh, maxLow, maxOffset } = progress
  if (compareInt64(maxHigh, maxLow, progress.lastTimeHigh, progress.lastTimeLow) <= 0) return
  entries.times.push(maxHigh, maxLow, maxOffset)
  progress.lastTimeHigh = maxHigh
  progress.lastTimeLow = maxLow
}
