import type { LogConfig } from '../config.ts'
import { OFFSET_SPAN_MAX, type Rebuilt } from '../segment/segment.ts'

// The decisions of recovery, as pure functions. docs/internals/recovery.md lists their cases.

/** What a log directory's files say about a log. An offset is 0 if its file has no entry for the log. */
export interface Checkpoints {
  readonly wasCleanShutdown: boolean
  /** Records below this offset were synced. */
  readonly recoveryPoint: number | 'lost'
  readonly logStartOffset: number | 'lost'
  /** With `unknown`, a release without tiered storage may have written `logStartOffset`. The default is `tiering`. */
  readonly logStartWriter?: 'tiering' | 'unknown'
  /** Transactions whose markers are below this offset are complete. */
  readonly highWatermark: number
}

export interface RecoveryRules extends Checkpoints {
  readonly config: Pick<LogConfig, 'isCompacted' | 'isTiered'>
  /**
   * With `reject`, which is for the metadata log, only a torn write from a crash is truncated. For any other damage,
   * loading fails and leaves the files unchanged. The default is `truncate`.
   */
  readonly onDamage?: 'truncate' | 'reject'
}

/** Returns the offset below which records are known to be synced. */
export function syncedEndOf({ recoveryPoint }: Pick<Checkpoints, 'recoveryPoint'>): number {
  return recoveryPoint === 'lost' ? 0 : recoveryPoint
}

/** Returns the index of the first segment that recovery reads. The segments before it are trusted. */
export function planScan(rules: RecoveryRules, baseOffsets: readonly number[]): number {
  if (rules.wasCleanShutdown) return baseOffsets.length - 1
  const holding = baseOffsets.findLastIndex((baseOffset) => baseOffset <= syncedEndOf(rules))
  return Math.max(holding, 0)
}

/** The result of reading all batches of a segment. */
export interface SegmentScan extends Rebuilt {
  /** What the file has after its last valid batch. */
  readonly tail: 'nothing' | 'zeros' | 'other'
  /** The base offset of the next segment, if there is one. */
  readonly nextBaseOffset: number | undefined
  /** Whether the log has an `UnsyncedRollsMark`. */
  readonly hasUnsyncedRolls: boolean
}

/** Ends the log inside a segment, or at its end. */
export interface Cut {
  /** The segment's size up to the end of its last valid batch. */
  readonly sizeBytes: number
  readonly endOffset: number
  readonly damage: string
}

export type SegmentPlan =
  | { readonly action: 'keep' }
  /** Removes the zeros of preallocation, and continues with the next segment. */
  | { readonly action: 'trim'; readonly sizeBytes: number }
  | { readonly action: 'cut'; readonly cut: Cut }
  /** The cut removes a batch that is already in the indexes and the producer state, so recovery starts again. */
  | { readonly action: 'cut-and-repeat'; readonly cut: Cut }

export function planSegment(rules: RecoveryRules, scan: SegmentScan): SegmentPlan {
  const { end: sizeBytes, nextOffset: endOffset, afterGap } = scan
  if (afterGap !== undefined && isLastMisplaced(rules, scan)) {
    const { position, baseOffset } = afterGap
    const cut = { sizeBytes: position, endOffset: baseOffset, damage: `wrong offset at ${position}` }
    return { action: 'cut-and-repeat', cut }
  }
  if (scan.tail === 'zeros' && isPreallocation(rules, scan)) return { action: 'trim', sizeBytes }
  if (scan.tail !== 'nothing')
    return { action: 'cut', cut: { sizeBytes, endOffset, damage: scan.damage ?? 'no more batches' } }
  if (isGapLoss(rules, scan))
    return { action: 'cut', cut: { sizeBytes, endOffset, damage: `offset ${endOffset} is missing` } }
  return { action: 'keep' }
}

/**
 * Whether the gap before a segment's last valid batch comes from a damaged base offset. If that batch stayed, the
 * replica would never fetch the records of the gap.
 */
function isLastMisplaced(rules: RecoveryRules, scan: SegmentScan): boolean {
  if (scan.isOutOfOrder) return true
  if (scan.nextBaseOffset !== undefined) return scan.nextBaseOffset < scan.nextOffset
  return rules.wasCleanShutdown && scan.afterGap?.nextOffset === syncedEndOf(rules)
}

/** Zeros are damage if batches should be in their place, and in the metadata log, which is never preallocated. */
function isPreallocation(rules: RecoveryRules, { nextOffset, nextBaseOffset }: SegmentScan): boolean {
  if (rules.onDamage === 'reject') return false
  return nextBaseOffset === undefined ? nextOffset >= syncedEndOf(rules) : nextOffset === nextBaseOffset
}

/**
 * An offset gap between segments can mean that an unsynced segment lost its last records while a later segment survived.
 * Compaction also leaves gaps, even above a stale recovery point, so a compacted log rules out such a loss by syncing each
 * segment before rolling. A gap that is wider than any segment comes from a copied log. Without a recovery point, all
 * gaps are kept, as in Kafka, because any of them may be from a time when the topic was compacted.
 */
function isGapLoss({ recoveryPoint, config }: RecoveryRules, scan: SegmentScan): boolean {
  const { nextOffset, nextBaseOffset = nextOffset } = scan
  if (recoveryPoint === 'lost' || nextBaseOffset <= Math.max(nextOffset, recoveryPoint)) return false
  return nextBaseOffset - nextOffset <= OFFSET_SPAN_MAX && (scan.hasUnsyncedRolls || !config.isCompacted)
}

/** Whether the last batch follows a gap that one flipped bit would explain. No later batch can confirm that. */
export function isEndDoubtful({ afterGap, nextOffset }: Rebuilt): boolean {
  return afterGap !== undefined && Number.isInteger(Math.log2(nextOffset - afterGap.nextOffset))
}

/** What a cut would remove. */
export interface CutFindings {
  /** The first valid batch after the damage, if there is one. */
  readonly survivor: { readonly offset: number; readonly position: number; readonly path: string } | undefined
  /** Whether the survivor is in the last segment, after a sector of the damage that was never written. */
  readonly isTornWrite: boolean
  /** The offset of the newest metadata snapshot, or 0. */
  readonly snapshotOffset: number
}

export type CutPlan =
  | { readonly action: 'reject'; readonly reason: string }
  | {
      readonly action: 'truncate'
      /** Whether the removed bytes had records, which are then set aside. */
      readonly removes: 'no-records' | 'uncommitted-records' | 'committed-records'
      /** A power loss can drop unsynced pages in any order, but damage to synced data means disk corruption. */
      readonly cause: 'crash' | 'corruption'
    }

export function planCut(rules: RecoveryRules, { endOffset }: Cut, found: CutFindings): CutPlan {
  const reason = rules.onDamage === 'reject' ? whyNotTornWrite(rules, endOffset, found) : undefined
  if (reason !== undefined) return { action: 'reject', reason }
  const wasSynced = rules.wasCleanShutdown || endOffset < syncedEndOf(rules)
  const cause = wasSynced ? 'corruption' : 'crash'
  if (found.survivor === undefined && endOffset >= syncedEndOf(rules))
    return { action: 'truncate', removes: 'no-records', cause }
  const removes = wasSynced || endOffset < rules.highWatermark ? 'committed-records' : 'uncommitted-records'
  return { action: 'truncate', removes, cause }
}

function whyNotTornWrite(rules: RecoveryRules, endOffset: number, found: CutFindings): string | undefined {
  const { survivor, snapshotOffset } = found
  if (rules.wasCleanShutdown) return 'the last shutdown was clean'
  if (endOffset < snapshotOffset) return `a snapshot shows that it had records up to offset ${snapshotOffset}`
  if (survivor === undefined || found.isTornWrite) return undefined
  return `whole batches follow, from offset ${survivor.offset} at position ${survivor.position} of ${survivor.path}`
}

export interface StartPlan {
  /** The first local offset. */
  readonly logStartOffset: number
  /** The first offset that exists only in remote storage. See `LogState`. */
  readonly remoteStartOffset: number | undefined
  /** Whether the leader epochs of the remote part are missing. */
  readonly areRemoteEpochsLost: boolean
}

export interface FoundStarts {
  /** The checkpointed log start offset, or the one that the leader epochs imply if the checkpoint was lost. */
  readonly storedOffset: number
  readonly firstSegmentOffset: number
  readonly firstEpochOffset: number | undefined
}

/**
 * Finds the first local offset, and the first offset of a tiered log's records in remote storage. Kafka stores the
 * latter in both the log start offset checkpoint and the leader epoch checkpoint, and either may be out of date.
 *
 * A release without tiered storage takes the local start for the log's start. It drops the earlier epochs and the
 * checkpoint entry, or checkpoints its leader's local start. Nothing was deleted then, so such a start is not trusted.
 */
export function planStart(rules: RecoveryRules, found: FoundStarts): StartPlan {
  const { storedOffset, firstSegmentOffset } = found
  const localStart = Math.max(storedOffset, firstSegmentOffset)
  const isForeign = rules.logStartWriter === 'unknown'
  const trusted = isForeign && storedOffset > firstSegmentOffset ? 0 : storedOffset
  if (rules.config.isTiered !== true || trusted >= localStart)
    return { logStartOffset: localStart, remoteStartOffset: undefined, areRemoteEpochsLost: false }
  const epochsStart = found.firstEpochOffset ?? localStart
  const areRemoteEpochsLost = epochsStart >= localStart || trusted < storedOffset
  // The epochs also begin late after a compaction gap. Moving the start there would put groups out of range.
  const isCheckpointCurrent = rules.logStartOffset !== 'lost' && (rules.wasCleanShutdown || !isForeign)
  const remoteStartOffset = areRemoteEpochsLost || isCheckpointCurrent ? trusted : Math.max(trusted, epochsStart)
  return { logStartOffset: Math.max(localStart, epochsStart), remoteStartOffset, areRemoteEpochsLost }
}
