import { inTurns } from '@ottla/platform'
import type { LogConfig } from '../config.ts'
import type { LogEnvironment } from '../environment.ts'
import { StorageError } from '../errors.ts'
import { META_PROPERTIES, METADATA_TOPIC } from '../files/disk-layout.ts'
import type { BackgroundWork } from './background-work.ts'
import type { LogDirectoryState } from './log-directory.ts'

/** Starts the periodic tasks for all logs: checkpoints, retention, flushes and producer expiration. */
export function startPeriodicTasks(
  environment: LogEnvironment,
  background: BackgroundWork,
  postponesRetention: (config: LogConfig) => boolean = () => false,
): void {
  const { config, disk } = environment
  const delayMs = config.initialTaskDelayMs
  background.every(config.recoveryPointCheckpointMs, (directory) => directory.recoveryPoints.write())
  background.every(config.logStartOffsetCheckpointMs, (directory) => directory.logStartOffsets.write())
  background.every(config.highWatermarkCheckpointMs, async (directory) => {
    // Detect a removed or unmounted directory. Open files keep working, and an idle directory is never written.
    const isThere = (await disk.stat(directory.pathOf(META_PROPERTIES))) !== undefined
    if (!isThere) throw new StorageError('io', `${directory.path} was removed or replaced`)
    await directory.highWatermarks.write()
  })
  background.every(config.producerIdExpirationCheckMs, ({ logs }) =>
    inTurns(environment.clock, logs, (log) => log.removeExpiredProducers()),
  )
  background.every(
    config.retentionCheckMs,
    (directory) => deleteOldSegments(directory, background, postponesRetention),
    delayMs,
  )
  if (config.flushCheckMs !== Number.POSITIVE_INFINITY) {
    background.every(config.flushCheckMs, (directory) => flushDue(directory, background), delayMs)
  }
}

/** Applies retention to all logs except the metadata log, which is trimmed when its snapshots are written. */
async function deleteOldSegments(
  directory: LogDirectoryState,
  background: BackgroundWork,
  isPostponed: (config: LogConfig) => boolean,
): Promise<void> {
  for (const log of [...directory.logs]) {
    if (log.topic !== METADATA_TOPIC && !background.isStopped && !isPostponed(log.config)) {
      await background.runForLog(directory, log.deleteOldSegments())
    }
  }
}

async function flushDue(directory: LogDirectoryState, background: BackgroundWork): Promise<void> {
  for (const log of [...directory.logs]) {
    if (!background.isStopped) await background.runForLog(directory, log.flushIfDue())
  }
}
