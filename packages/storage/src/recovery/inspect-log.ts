import { assert, maxOf } from '@ottla/platform'
import { StorageError } from '../errors.ts'
import { joinPath, LEADER_EPOCH_CHECKPOINT } from '../files/disk-layout.ts'
import { hasOnlyZeros } from '../files/preallocation.ts'
import { listSnapshots } from '../files/snapshot-files.ts'
import { LeaderEpochs } from '../indexes/leader-epochs.ts'
import { noteProducer } from '../producers/producer-batch.ts'
import type { Segment } from '../segment/segment.ts'
import { findDamage } from '../segment/segment-check.ts'
import { epochsInBatches, RecoveredEpochs, startInEpochs } from './epoch-recovery.ts'
import type { FoundLog } from './found-log.ts'
import { type BatchesAfterDamage, findNextValidBatch, hasUnwrittenSector } from './next-valid-batch.ts'
import { loadProducers, type ProducerSource } from './producer-recovery.ts'
import {
  type Cut,
  type CutFindings,
  planScan,
  planSegment,
  type SegmentPlan,
  type SegmentScan,
  syncedEndOf,
} from './recovery-plan.ts'

// Reads the batches of a log that is being loaded. Nothing here changes a segment's files.

export function producerSourceOf({ environment, options, segments, snapshots }: FoundLog): ProducerSource {
  return { environment, path: options.path, config: options.config, segments, snapshots }
}

/** Builds the producer state at an offset. That removes the snapshots that turn out to be damaged. */
export async function loadProducersAt(log: FoundLog, offset: number): Promise<void> {
  const knownCount = log.snapshots.length
  await loadProducers(producerSourceOf(log), log.producers, offset)
  log.areNamesDirty ||= log.snapshots.length < knownCount
}

/** Returns the checkpointed log start offset, or infers it from the leader epochs if the checkpoint was lost. */
export async function findStoredStart({ environment, options, segments, epochs }: FoundLog): Promise<number> {
  const { logStartOffset, path, wasCleanShutdown, onDamage } = options
  if (logStartOffset !== 'lost') return logStartOffset
  const { logger } = environment
  const found = epochs === undefined ? 0 : await startInEpochs(epochs, segments)
  const [first] = segments
  if (found > 0) {
    logger.warn({ path, logStartOffset: found }, 'log start offset is missing; taken from the leader epochs')
  } else if (first !== undefined && first.sizeBytes > 0 && onDamage !== 'reject') {
    // Records before the first leader epoch may have been deleted, but Kafka also leaves them after a lost epoch file.
    // A new log that crashed has not written either checkpoint yet.
    const likelyStartOffset = epochs?.entries[0]?.startOffset
    const message = 'log start offset is lost, so deleted records may be visible again; repeat the last DeleteRecords'
    if (epochs === undefined ? wasCleanShutdown : (likelyStartOffset ?? 0) > first.baseOffset)
      logger.warn({ path, likelyStartOffset }, message)
  }
  return found
}

/** Returns the log end offset after a clean shutdown, or undefined if the last segment needs recovery nevertheless. */
export async function findCleanEnd({ environment, options }: FoundLog, active: Segment): Promise<number | undefined> {
  const endOffset = await active.openForAppend()
  if (endOffset === undefined) {
    environment.logger.warn({ path: options.path }, 'log ends in a partial batch despite a clean stop')
    return undefined
  }
  // A clean stop checkpoints the log end offset, so a different one may come from a damaged base offset.
  const syncedEnd = syncedEndOf(options)
  if (syncedEnd <= active.baseOffset || syncedEnd === endOffset) return endOffset
  const damage = await findDamage(active, { sizeBytes: active.sizeBytes, endOffset: syncedEnd })
  return damage === undefined ? endOffset : undefined
}

export interface ScannedSegment {
  readonly segment: Segment
  readonly scan: SegmentScan
  readonly plan: SegmentPlan
}

/**
 * Validates the segments that recovery does not trust, and rebuilds their indexes, the producer state and the leader
 * epochs in memory. It stops at the segment whose plan ends the log, because later batches must not reach that state.
 */
export async function scanSegments(log: FoundLog): Promise<ScannedSegment[]> {
  const { options, segments, hasUnsyncedRolls } = log
  const first = planScan(
    options,
    segments.map(({ baseOffset }) => baseOffset),
  )
  const unsynced = segments.slice(first)
  assert(unsynced[0] !== undefined, 'recovery reads at least one segment')
  if (first === 0) log.epochs ??= new LeaderEpochs()
  await loadProducersAt(log, unsynced[0].baseOffset)
  const epochs = log.epochs && new RecoveredEpochs(log.epochs)
  const scanned: ScannedSegment[] = []
  for (const [index, segment] of unsynced.entries()) {
    const endOffset = scanned.at(-1)?.scan.nextOffset ?? 0
    if (segment.baseOffset < endOffset) {
      throw new StorageError(
        'corrupt',
        `${options.path}: segment ${segment.baseOffset} begins before offset ${endOffset}`,
      )
    }
    segment.resetTransactions()
    log.unindexed.delete(segment)
    const rebuilt = await segment.rebuild({
      verifyCrc: true,
      visit: (batch) => {
        epochs?.add(batch.partitionLeaderEpoch, batch.baseOffset)
        const noted = noteProducer(log.producers, batch)
        if (noted?.aborted !== undefined) segment.planAborted(noted.aborted)
      },
    })
    const tail = await inspectTail(log, segment, rebuilt.end)
    const scan = { ...rebuilt, tail, nextBaseOffset: unsynced[index + 1]?.baseOffset, hasUnsyncedRolls }
    const plan = planSegment(options, scan)
    scanned.push({ segment, scan, plan })
    if (plan.action === 'cut-and-repeat') return scanned
    if (plan.action === 'cut') break
  }
  epochs?.finish()
  return scanned
}

async function inspectTail({ options }: FoundLog, segment: Segment, end: number): Promise<SegmentScan['tail']> {
  const { sizeBytes } = segment
  if (end === sizeBytes) return 'nothing'
  return (await segment.withLog((file) => hasOnlyZeros(file, { end, sizeBytes, config: options.config })))
    ? 'zeros'
    : 'other'
}

export interface InspectedCut extends CutFindings {
  /** The valid batches after the damage, by segment. */
  readonly survivors: readonly (BatchesAfterDamage & { readonly segment: Segment })[]
}

export async function inspectCut(
  log: FoundLog,
  damaged: Segment,
  { sizeBytes, endOffset }: Cut,
): Promise<InspectedCut> {
  const { environment, options, segments } = log
  const rangeIn = (segment: Segment) => ({
    from: segment === damaged ? sizeBytes : 0,
    to: segment.sizeBytes,
    nextOffset: endOffset,
  })
  const survivors: (BatchesAfterDamage & { segment: Segment })[] = []
  for (const segment of segments.slice(segments.indexOf(damaged))) {
    const found = await segment.withLog((file) => findNextValidBatch(file, rangeIn(segment)))
    if (found !== undefined) survivors.push({ ...found, segment })
  }
  const [first] = survivors
  const survivor = first && { offset: first.offset, position: first.position, path: first.segment.log.path }
  if (options.onDamage !== 'reject') return { survivors, survivor, isTornWrite: false, snapshotOffset: 0 }
  const snapshots = await listSnapshots(environment.disk, options.path)
  // A torn write is confined to the last segment, because an append does not span segments and is synced before the
  // next append.
  const isTornWrite =
    first?.segment === damaged &&
    damaged === segments.at(-1) &&
    (await damaged.withLog((file) => hasUnwrittenSector(file, rangeIn(damaged), first.position)))
  return { survivors, survivor, isTornWrite, snapshotOffset: Math.max(0, maxOf(snapshots.map(({ offset }) => offset))) }
}

/** Rebuilds a lost leader epoch checkpoint from the batches. */
export async function findEpochs({ environment, options, segments }: FoundLog): Promise<LeaderEpochs> {
  const epochs = await epochsInBatches(segments)
  const path = joinPath(options.path, LEADER_EPOCH_CHECKPOINT)
  if (epochs.entries.length > 0) environment.logger.warn({ path }, 'leader epochs are missing; rebuilt from the log')
  return epochs
}
