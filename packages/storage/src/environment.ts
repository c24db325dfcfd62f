import type { Clock, Disk, Histogram, Logger, MemoryPool, Random } from '@ottla/platform'
import type { Codecs } from './batches/batch-validator.ts'
import type { RecentBytes } from './batches/recent-batches.ts'
import type { CleanableLog } from './cleaner/cleanable-log.ts'
import type { StorageConfig } from './config.ts'
import type { StorageError } from './errors.ts'
import type { OpenFiles } from './files/open-files.ts'
import type { LoadedIndexes } from './indexes/loaded-indexes.ts'

/** What all logs of a node share. */
export interface LogEnvironment {
  readonly disk: Disk
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
  /** For want of room and of file descriptors, which concerns all logs at once and lasts: a line a minute. */
  readonly shortageLogger: Logger
  readonly codecs: Codecs
  readonly flushTimeMs?: Histogram | undefined
  /** Another one after settings were changed while the node runs. */
  config: StorageConfig
  readonly files: OpenFiles
  readonly pool: MemoryPool
  readonly recentBytes: RecentBytes
  readonly loadedIndexes: LoadedIndexes
  /** A log has gone offline. */
  readonly onFailure: (directory: string, error: StorageError) => void
  /** Writes down that the start of a log has moved. Resolves too where that failed, which is reported elsewhere. */
  readonly onLogStartMoved: (directory: string) => Promise<void>
  /** Writes down a recovery point that has moved back. Where that rejects, the log must not be truncated. */
  readonly onRecoveryPointMoved: (directory: string) => Promise<void>
  /**
   * Runs `work`, which truncates a log. The cleaner leaves the log alone meanwhile, and takes it for dirty from
   * `endOffset` on. Rejects only as `work` does.
   */
  readonly whileCut: <T>(log: CleanableLog, endOffset: number, work: () => Promise<T>) => Promise<T>
  /** Calls after a while, unless the process ends before. What is then not done is done at the next start. */
  readonly later: (delayMs: number, action: () => Promise<void>) => void
}
