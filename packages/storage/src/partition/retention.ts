import type { LogConfig } from '../config.ts'

/** The view of a segment that retention needs. */
export interface RetainedSegment {
  readonly baseOffset: number
  /** The next segment's base offset, or the log end offset. */
  readonly endOffset: number
  readonly sizeBytes: number
  readonly isActive: boolean
  /** Returns the maximum record timestamp, or the file's modification time if no record has one. */
  largestTimestampMs(): Promise<number>
}

export type RetentionReason = 'log start offset' | 'retention.bytes' | 'retention.ms' | 'local retention'

export interface Breach {
  readonly count: number
  readonly reason: RetentionReason
}

/**
 * Returns how many of the oldest segments to delete, and why. Without `delete` in `cleanup.policy`, only segments below
 * the log start offset qualify. A segment must be entirely below the high watermark. The active segment qualifies only
 * if it has records, and the log then rolls first.
 */
export async function findBreach(
  segments: readonly RetainedSegment[],
  limits: {
    readonly config: LogConfig
    readonly logStartOffset: number
    readonly highWatermark: number
    readonly nowMs: number
  },
): Promise<Breach | undefined> {
  const { config, logStartOffset, highWatermark, nowMs } = limits
  let count = 0
  let reason: RetentionReason = 'log start offset'
  let excessBytes = segments.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0) - config.retentionBytes
  for (const segment of segments) {
    const { endOffset, sizeBytes, isActive } = segment
    if (endOffset > highWatermark || (isActive && sizeBytes === 0)) break
    excessBytes -= sizeBytes
    if (!isActive && endOffset <= logStartOffset) reason = 'log start offset'
    else if (!config.isDeleted) break
    else if (excessBytes >= 0) reason = 'retention.bytes'
    else if (nowMs - (await newest(segment, config)) > config.retentionMs) reason = 'retention.ms'
    else break
    count += 1
  }
  return count === 0 ? undefined : { count, reason }
}

/** Reads a segment's maximum timestamp only if `retention.ms` is limited, because it can need disk I/O. */
function newest(segment: RetainedSegment, { retentionMs }: LogConfig): Promise<number> {
  return retentionMs === Number.POSITIVE_INFINITY ? Promise.resolve(0) : segment.largestTimestampMs()
}
