import { assert } from '@ottla/platform'
import type { CleanableLog, CleanableSegment } from './cleanable-log.ts'

/** The clean and dirty sections of a log, and how urgently it needs cleaning. */
export interface CleanableRange {
  /** The start of the dirty section. */
  readonly firstDirtyOffset: number
  /** The base offset of the first uncleanable segment. */
  readonly endOffset: number
  readonly cleanBytes: number
  readonly dirtyBytes: number
  /** Dirty bytes divided by clean plus dirty bytes, or 0 for an empty log. */
  readonly dirtyRatio: number
  /** How far the oldest dirty record is past `max.compaction.lag.ms`. */
  readonly overdueMs: number
  /** Whether the cleaner checkpoint was outside the log's offset range. */
  readonly isCheckpointWrong: boolean
}

/**
 * Computes the cleanable range of a log. The range excludes:
 *
 * - the active segment;
 * - records at or above the last stable offset, which may still be aborted or truncated;
 * - unsynced records, because a power loss could take a key's new value after its old value was removed;
 * - records younger than `min.compaction.lag.ms`.
 */
export async function cleanableRange(
  log: CleanableLog,
  checkpoint: number | undefined,
  nowMs: number,
): Promise<CleanableRange> {
  const { logStartOffset, logEndOffset, lastStableOffset, recoveryPoint, config } = log
  const segments = log.segments()
  const active = segments.at(-1)
  assert(active !== undefined, 'a log has at least one segment')
  const isCheckpointWrong = checkpoint !== undefined && (checkpoint < logStartOffset || checkpoint > logEndOffset)
  const firstDirtyOffset = checkpoint === undefined || isCheckpointWrong ? logStartOffset : checkpoint
  const dirty = finishedFrom(segments, firstDirtyOffset)
  let limit = Math.min(lastStableOffset, recoveryPoint, active.baseOffset)
  if (config.minCompactionLagMs > 0) {
    for (const segment of dirty) {
      if (segment.baseOffset >= limit) break
      if ((await segment.maxTimestampMs()) <= nowMs - config.minCompactionLagMs) continue
      limit = Math.min(limit, segment.baseOffset)
      break
    }
  }
  const endOffset = finishedFrom(segments, limit)[0]?.baseOffset ?? active.baseOffset
  const dirtyFrom = Math.min(firstDirtyOffset, endOffset)
  const dirtyBase = segmentBase(segments, dirtyFrom)
  let cleanBytes = 0
  let dirtyBytes = 0
  for (const { baseOffset, sizeBytes } of segments) {
    if (baseOffset >= endOffset) break
    if (baseOffset < dirtyBase) cleanBytes += sizeBytes
    else dirtyBytes += sizeBytes
  }
  const total = cleanBytes + dirtyBytes
  return {
    firstDirtyOffset,
    endOffset,
    cleanBytes,
    dirtyBytes,
    dirtyRatio: total === 0 ? 0 : dirtyBytes / total,
    overdueMs: await overdueMs(dirty, nowMs - config.maxCompactionLagMs),
    isCheckpointWrong,
  }
}

/** Whether the log exceeds the minimum dirty ratio or is past `max.compaction.lag.ms`. */
export function needsCleaning(range: CleanableRange, minCleanableDirtyRatio: number): boolean {
  if (range.firstDirtyOffset >= range.endOffset) return false
  return (range.overdueMs > 0 && range.dirtyBytes > 0) || range.dirtyRatio > minCleanableDirtyRatio
}

async function overdueMs(dirty: readonly CleanableSegment[], cleanUntilMs: number): Promise<number> {
  if (cleanUntilMs <= 0) return 0
  let earliest = Number.POSITIVE_INFINITY
  for (const segment of dirty) {
    const timestampMs = await segment.firstTimestampMs()
    if (timestampMs > 0) earliest = Math.min(earliest, timestampMs)
  }
  return Math.max(cleanUntilMs - earliest, 0)
}

/** Returns the inactive segments, starting with the one that contains `offset`. */
function finishedFrom(segments: readonly CleanableSegment[], offset: number): readonly CleanableSegment[] {
  const base = segmentBase(segments, offset)
  return segments.slice(0, -1).filter((segment) => segment.baseOffset >= base)
}

function segmentBase(segments: readonly CleanableSegment[], offset: number): number {
  const segment = segments.findLast(({ baseOffset }) => baseOffset <= offset) ?? segments[0]
  assert(segment !== undefined, 'a log has at least one segment')
  return segment.baseOffset
}
