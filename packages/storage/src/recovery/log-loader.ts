import { assert } from '@ottla/platform'
import type { LogEnvironment } from '../environment.ts'
import type { LeaderEpochs } from '../indexes/leader-epochs.ts'
import type { Segment } from '../segment/segment.ts'
import { restoreEarlierEpochs } from './epoch-recovery.ts'
import { type FoundLog, findLog, type LoadOptions } from './found-log.ts'
import {
  findCleanEnd,
  findEpochs,
  findStoredStart,
  inspectCut,
  loadProducersAt,
  producerSourceOf,
  scanSegments,
} from './inspect-log.ts'
import { expireLoadedProducers } from './producer-recovery.ts'
import { isEndDoubtful, planCut, planStart, type StartPlan, syncedEndOf } from './recovery-plan.ts'
import {
  applyCut,
  createFirstSegment,
  removeFile,
  removeSegment,
  removeStraySnapshots,
  repairTransactionIndexes,
  trimSegment,
} from './repair-log.ts'

interface LogEnd {
  readonly logEndOffset: number
  readonly isEndDoubtful: boolean
}

export interface LoadedLog
  extends StartPlan,
    LogEnd,
    Pick<FoundLog, 'producers' | 'hasUnsyncedRolls' | 'hasFilesAside' | 'writtenChecksums'> {
  readonly segments: readonly Segment[]
  readonly epochs: LeaderEpochs
  readonly recoveryPoint: number
  /** The segments below this offset have complete indexes on disk. */
  readonly indexedOffset: number
  /** The offset of the newest producer snapshot, or -1 if there is none. */
  readonly snapshotOffset: number
  /** The offsets of the segments' producer snapshots that a killed process may not have synced. */
  readonly unsyncedSnapshots: readonly number[]
  /** Whether a killed process may have emptied the log without syncing that. No file tells such a log from a new one. */
  readonly mayHaveUnsyncedRemovals: boolean
  /** Makes the partition directory durable before the first write. Undefined if it already is. */
  readonly syncFolder: (() => Promise<void>) | undefined
}

const SLOW_RECOVERY_MS = 1_000

/**
 * Loads a partition directory, and recovers the log if necessary (docs/internals/recovery.md).
 *
 * After a clean shutdown, the files are trusted and only the end of the last segment is checked. Otherwise all batches
 * from the recovery point are validated, and the log is truncated at the first invalid one. The producer state is
 * always rebuilt from the newest snapshot and the batches after it.
 */
export async function loadLog(environment: LogEnvironment, options: LoadOptions): Promise<LoadedLog> {
  const log = await findLog(environment, options)
  try {
    return await load(log)
  } catch (error) {
    for (const segment of log.segments) await segment.close()
    throw error
  }
}

async function load(log: FoundLog): Promise<LoadedLog> {
  const { environment, options, segments, producers, hasUnsyncedRolls, hasFilesAside, writtenChecksums } = log
  const { path, wasCleanShutdown } = options
  const { disk, logger } = environment
  const storedOffset = await findStoredStart(log)
  producers.advanceHighWatermark(options.highWatermark)
  let { logEndOffset, isEndDoubtful } = await findEnd(log)
  for (const name of log.leftovers) await removeFile(log, name)
  if (logEndOffset < storedOffset) {
    // All remaining records are below the log start offset and count as deleted. This happens if DeleteRecords advanced
    // the log start offset and a crash then lost the end of the log.
    logger.warn({ path, logStartOffset: storedOffset, logEndOffset }, 'log ends before its start offset')
    for (const segment of segments) await removeSegment(log, segment)
    segments.length = 0
    producers.clear()
    logEndOffset = storedOffset
  }
  const created = segments.length === 0 ? await createFirstSegment(log, logEndOffset) : undefined
  await repairTransactionIndexes(log, logEndOffset)

  const epochs = log.epochs ?? (await findEpochs(log))
  epochs.truncateFromEnd(logEndOffset)
  const firstEpochOffset = epochs.entries[0]?.startOffset
  const start = planStart(options, { storedOffset, firstSegmentOffset: segments[0]!.baseOffset, firstEpochOffset })
  const { logStartOffset, remoteStartOffset } = start
  if (remoteStartOffset !== undefined && options.config.tiering === undefined)
    logger.warn({ path, remoteStartOffset, logStartOffset }, 'records in remote storage are kept but not served')
  epochs.truncateFromStart(remoteStartOffset ?? logStartOffset)
  await restoreEarlierEpochs(epochs, segments, { startOffset: logStartOffset, endOffset: logEndOffset })
  const snapshotOffset = await removeStraySnapshots(log, logEndOffset)

  // Sync the directory, because a killed process may have left unsynced directory entries. If a power loss removed the
  // first segment but not a later one, the log would appear to start at that later segment.
  const syncFolder = logEndOffset === 0 ? options.syncFolder : undefined
  if ((log.areNamesDirty || !wasCleanShutdown) && syncFolder === undefined) await disk.syncDirectory(path)
  // Most logs stay idle after a start, and need no open file. In a new log, records usually follow soon.
  for (const segment of segments) if (segment !== created) await segment.log.close()
  expireLoadedProducers(producerSourceOf(log), producers)
  const isAllSynced = options.recoveryPoint === 'lost' && wasCleanShutdown
  return {
    ...start,
    segments,
    producers,
    epochs,
    logEndOffset,
    isEndDoubtful,
    recoveryPoint: isAllSynced ? logEndOffset : Math.min(syncedEndOf(options), logEndOffset),
    indexedOffset: segments.find((segment) => !segment.areIndexesWritten)?.baseOffset ?? logEndOffset,
    snapshotOffset,
    unsyncedSnapshots: wasCleanShutdown ? [] : listUnsyncedSnapshots(log),
    mayHaveUnsyncedRemovals: !wasCleanShutdown && logEndOffset === 0,
    hasUnsyncedRolls,
    hasFilesAside,
    writtenChecksums,
    syncFolder,
  }
}

/** A roll right after a flush writes its snapshot at the recovery point, so that one counts too. */
function listUnsyncedSnapshots({ segments, snapshots, options }: FoundLog): number[] {
  const bases = new Set(segments.map(({ baseOffset }) => baseOffset))
  return snapshots.filter((offset) => offset >= syncedEndOf(options) && bases.has(offset))
}

/** Returns the end of the log, after truncating any invalid tail and loading the producer state. */
async function findEnd(log: FoundLog): Promise<LogEnd> {
  const active = log.segments.at(-1)
  if (active === undefined) return { logEndOffset: 0, isEndDoubtful: false }
  const logEndOffset = log.options.wasCleanShutdown ? await findCleanEnd(log, active) : undefined
  if (logEndOffset === undefined) return recover(log)
  await loadProducersAt(log, logEndOffset)
  return { logEndOffset, isEndDoubtful: false }
}

async function recover(log: FoundLog): Promise<LogEnd> {
  const { clock, logger } = log.environment
  const startedMs = clock.monotonicMs()
  const scanned = await scanSegments(log)
  for (const { segment, plan } of scanned) {
    segment.isDirty = true
    if (plan.action === 'trim') await trimSegment(log, segment, plan.sizeBytes)
    else if (plan.action !== 'keep') {
      const found = await inspectCut(log, segment, plan.cut)
      await applyCut(log, segment, { cut: plan.cut, found, plan: planCut(log.options, plan.cut, found) })
    }
  }
  const last = scanned.at(-1)
  assert(last !== undefined, 'recovery reads at least one segment')
  if (last.plan.action === 'cut-and-repeat') {
    log.producers.clear()
    return recover(log)
  }
  const logEndOffset = last.scan.nextOffset
  const recoveredBytes = scanned.reduce((sum, { scan }) => sum + scan.end, 0)
  const durationMs = Math.round(clock.monotonicMs() - startedMs)
  // Thousands of logs may recover after a crash, so only a slow recovery is logged at info level.
  const level = durationMs >= SLOW_RECOVERY_MS ? 'info' : 'debug'
  logger[level]({ path: log.options.path, logEndOffset, recoveredBytes, durationMs }, 'log recovered')
  return { logEndOffset, isEndDoubtful: isEndDoubtful(last.scan) }
}
