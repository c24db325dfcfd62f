import { type BatchView, LEGACY_TIMESTAMP_AT, MAX_TIMESTAMP_AT, readInt32 } from '@ottla/protocol/record'
import type { ScanOptions, ScanResult } from '../files/batch-scan.ts'
import { OFFSET_ENTRY_BYTES } from './offset-index.ts'
import { compareInt64 } from './time-index.ts'

/** The maximum timestamp so far as two 32-bit halves, and the last offset of the batch that has it. */
export interface MaxTimestamp {
  readonly high: number
  readonly low: number
  readonly lastOffset: number
}

/** Reads a batch's exact maximum timestamp. Returns undefined for magic 0, which has no timestamps. */
export function timestampOf({ bytes, position, magic }: BatchView): { high: number; low: number } | undefined {
  if (magic === 0) return undefined
  const at = position + (magic === 1 ? LEGACY_TIMESTAMP_AT : MAX_TIMESTAMP_AT)
  return { high: readInt32(bytes, at), low: readInt32(bytes, at + 4) }
}

/**
 * The read size for checking a time index entry against the log. With default settings, one read covers the bytes from
 * an offset index entry through the target batch.
 */
const CHUNK_BYTES = 8192
/** How much of the end of an offset index is read to locate the newest batches. */
export const INDEX_TAIL_BYTES = 512 * OFFSET_ENTRY_BYTES

type Scan = (
  options: ScanOptions,
  visit: (view: BatchView, position: number) => 'stop' | undefined,
) => Promise<ScanResult>

/** Whether this is the placeholder for an empty time index, which means that no batch has a timestamp. */
export function isEmptyTimeEntry({ high, low }: MaxTimestamp): boolean {
  return high === -1 && low === -1
}

/**
 * Checks the last time index entry, which determines a segment's age, against a batch: returns whether its timestamp
 * equals the batch's maximum timestamp. Returns undefined if the batch is before the entry's offset. A corrupt batch
 * cannot disprove the entry, so it counts as a match.
 */
export function checkEntry(entry: MaxTimestamp, view: BatchView): boolean | undefined {
  if (view.lastOffset < entry.lastOffset) return undefined
  const found = timestampOf(view)
  const matchesBatch = found !== undefined && compareInt64(found.high, found.low, entry.high, entry.low) === 0
  return matchesBatch || !view.isCrcValid()
}

/**
 * Whether a batch has a later timestamp than the last time index entry. The timestamp of a corrupt batch is ignored.
 */
export function hasLaterTimestamp(view: BatchView, entry: MaxTimestamp): boolean {
  const found = timestampOf(view)
  return found !== undefined && compareInt64(found.high, found.low, entry.high, entry.low) > 0 && view.isCrcValid()
}

/** Verifies a time index entry against the log, scanning from a position at or before the entry's batch. */
export async function matchesLog(
  scan: Scan,
  entry: MaxTimestamp,
  place: { from: number; sizeBytes: number },
): Promise<boolean> {
  let verdict: boolean | undefined
  await scan({ from: place.from, to: place.sizeBytes, chunkBytes: CHUNK_BYTES }, (view) => {
    verdict = checkEntry(entry, view)
    return verdict === undefined ? undefined : 'stop'
  })
  return verdict ?? false
}

/**
 * Checks that no batch from the given position onwards has a later timestamp than the last time index entry. A time
 * index that lost its last entries would hide such batches.
 */
export async function isEntryLast(
  scan: Scan,
  entry: MaxTimestamp,
  place: { from: number; sizeBytes: number },
): Promise<boolean> {
  let isLast = true
  await scan({ from: place.from, to: place.sizeBytes, chunkBytes: CHUNK_BYTES }, (view) => {
    isLast = !hasLaterTimestamp(view, entry)
    return isLast ? undefined : 'stop'
  })
  return isLast
}

/** The largest relative offset that an index can store. */
export const LAST_RELATIVE_OFFSET = 0x7fffffff

/**
 * Looks up an offset in the tail of an offset index, and returns the position to scan from. Returns undefined if the
 * tail does not reach back far enough or ends in zeros.
 */
export function positionInTail(tail: Uint8Array, isWhole: boolean, relativeOffset: number): number | undefined {
  const view = new DataView(tail.buffer, tail.byteOffset, tail.byteLength)
  for (let at = tail.length - OFFSET_ENTRY_BYTES; at >= 0; at -= OFFSET_ENTRY_BYTES) {
    if (view.getInt32(at + 4) <= 0) return undefined
    if (view.getInt32(at) <= relativeOffset) return view.getInt32(at + 4)
  }
  return isWhole ? 0 : undefined
}
