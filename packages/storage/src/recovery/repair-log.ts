import { noteIfInterrupted } from '@ottla/platform'
import { joinPath, segmentFileName } from '../files/disk-layout.ts'
import { preallocatedBytes } from '../files/preallocation.ts'
import type { Segment } from '../segment/segment.ts'
import { corruptionError } from './corruption-error.ts'
import { createSegment, type FoundLog } from './found-log.ts'
import { type InspectedCut, producerSourceOf } from './inspect-log.ts'
import { abortedInSegment } from './producer-recovery.ts'
import type { Cut, CutPlan } from './recovery-plan.ts'
import { TruncatedRecords } from './truncated-records.ts'

// The changes that recovery makes to a log's files.

export async function trimSegment(
  { environment, options }: FoundLog,
  segment: Segment,
  sizeBytes: number,
): Promise<void> {
  const fields = { path: options.path, segment: segment.baseOffset, sizeBytes, cutBytes: segment.sizeBytes - sizeBytes }
  environment.logger.info(fields, 'zeros after the last batch truncated')
  await segment.truncateTo(sizeBytes)
}

/** Truncates the log after its last valid batch, because later batches may depend on the lost ones. */
export async function applyCut(
  log: FoundLog,
  segment: Segment,
  { cut, found, plan }: { readonly cut: Cut; readonly found: InspectedCut; readonly plan: CutPlan },
): Promise<void> {
  const { sizeBytes, endOffset, damage } = cut
  if (plan.action === 'reject')
    throw corruptionError({ file: segment.log.path, position: sizeBytes, offset: endOffset, damage }, plan.reason)
  const { disk, logger } = log.environment
  const { path } = log.options
  const { survivors } = found
  const later = log.segments.splice(log.segments.indexOf(segment) + 1)
  const cutBytes = later.reduce((sum, each) => sum + each.sizeBytes, segment.sizeBytes - sizeBytes)
  const fields = { path, segment: segment.baseOffset, sizeBytes, cutBytes, damage }
  if (survivors.length === 0) logger.warn(fields, 'log truncated at its last valid batch')
  else {
    const wholeBytes = survivors.reduce((sum, { bytes }) => sum + bytes, 0)
    const message = 'log truncated at its last valid batch before damage; the valid batches after it are removed too'
    logger[plan.cause === 'corruption' ? 'error' : 'warn']({ ...fields, wholeBytes }, message)
  }
  const aside = plan.removes === 'no-records' ? undefined : openAside(log, plan.removes === 'committed-records')
  // The valid batches get a file of their own, because an export cannot read past damage.
  const valid = survivors[0]?.segment === segment ? survivors[0].position : segment.sizeBytes
  await aside?.copyTail(segment, valid, endOffset + (valid > sizeBytes ? 1 : 0))
  await aside?.copyTail({ log: segment.log, sizeBytes: valid }, sizeBytes, endOffset)
  const finish = noteIfInterrupted('truncation-in-recovery-interrupted', later.length > 0)
  // Remove segments from the end and sync each removal. In a compacted log, a gap left by a crash would go unnoticed.
  for (const each of later.reverse()) {
    await removeSegment(log, each, aside)
    await disk.syncDirectory(path)
  }
  await segment.truncateTo(sizeBytes)
  finish()
  if (aside === undefined) return
  const kept = { path, files: aside.files, lostBytes: aside.lostBytes }
  logger.info(kept, 'the truncated batches were set aside; export them with ottla storage truncated')
}

function openAside({ environment, options }: FoundLog, isCommitted: boolean): TruncatedRecords | undefined {
  const { topic, partition, directory, onDamage } = options
  if (onDamage === 'reject' || (environment.config.truncatedRetentionBytes ?? 0) <= 0) return undefined
  const timeMs = environment.clock.now()
  return new TruncatedRecords({ environment, directory }, { topic, partition, timeMs, isCommitted })
}

export async function removeFile(log: FoundLog, name: string): Promise<void> {
  await log.environment.disk.remove(joinPath(log.options.path, name))
  log.areNamesDirty = true
}

export async function removeSegment(log: FoundLog, segment: Segment, aside?: TruncatedRecords): Promise<void> {
  await segment.close()
  await aside?.takeSegment(segment)
  for (const kind of ['log', 'index', 'timeindex', 'txnindex'] as const)
    await removeFile(log, segmentFileName(segment.baseOffset, kind))
}

export async function createFirstSegment(log: FoundLog, baseOffset: number): Promise<Segment> {
  const { environment, options } = log
  const segment = createSegment(environment, options, { baseOffset, sizeBytes: 0, createdMs: environment.clock.now() })
  // Make the topic ID durable before preallocating the segment file, because the next startup assumes that a non-empty
  // segment has records.
  if (options.config.isPreallocated) await options.syncFolder?.()
  await segment.create(preallocatedBytes(options.config))
  segment.startEmpty()
  log.segments.push(segment)
  log.areNamesDirty = true
  return segment
}

/** Validates the transaction indexes that recovery did not rebuild, because a wrong one would expose aborted records. */
export async function repairTransactionIndexes(log: FoundLog, logEndOffset: number): Promise<void> {
  const { environment, options, segments } = log
  for (const [index, segment] of segments.entries()) {
    const endOffset = segments[index + 1]?.baseOffset ?? logEndOffset
    // Operators delete indexes to force a rebuild. Rebuild the transaction index too, or its entries would be silently
    // lost.
    const isRemoved = log.unindexed.has(segment) && segment.sizeBytes > 0 && !segment.hasTransactions
    const damage = isRemoved ? 'the other indexes are missing too' : await segment.damageOfTransactions(endOffset)
    if (damage === undefined) continue
    const aborted = await abortedInSegment(producerSourceOf(log), segment)
    if (isRemoved && aborted.length === 0) continue
    environment.logger.warn({ path: options.path, segment: segment.baseOffset, damage }, 'transaction index rebuilt')
    await segment.replaceTransactions(aborted)
    log.areNamesDirty = true
  }
}

/**
 * Deletes producer snapshots except those at segment boundaries and the newest one within the log. Returns the newest
 * one's offset, or -1.
 */
export async function removeStraySnapshots(log: FoundLog, logEndOffset: number): Promise<number> {
  const bases = new Set(log.segments.map((segment) => segment.baseOffset))
  const newest = log.snapshots.findLast((offset) => offset <= logEndOffset) ?? -1
  for (const offset of log.snapshots.toReversed()) {
    if (offset !== newest && (!bases.has(offset) || offset > logEndOffset))
      await removeFile(log, segmentFileName(offset, 'snapshot'))
  }
  return newest
}
