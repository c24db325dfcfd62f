import { paced } from '@ottla/platform'
import type { LogEnvironment } from '../environment.ts'
import { storageErrorOf } from '../errors.ts'
import { deletedFolderName, strayFolderName } from '../files/disk-layout.ts'
import type { PartitionLog } from '../partition/partition-log.ts'
import type { BackgroundWork } from './background-work.ts'
import type { LogMoves } from './log-moves.ts'
import type { NodeLogs } from './node-logs.ts'

export interface LogRemoverOptions {
  readonly environment: LogEnvironment
  readonly logs: NodeLogs
  readonly background: BackgroundWork
  readonly moves: LogMoves
  /** Runs `work` while cleaning of the log is paused. */
  readonly whileNotCompacted: (log: PartitionLog, work: () => Promise<void>) => Promise<void>
  readonly forgetCompaction: (log: PartitionLog) => Promise<void>
}

/**
 * Removes logs by renaming their partition directories: to `-delete` for later deletion, or to `-stray` to keep them.
 */
export class LogRemover {
  readonly #options: LogRemoverOptions
  /** The deletions in flight. A topic can be recreated before the old directory has been renamed. */
  readonly #deleting = new Map<PartitionLog, Promise<void>>()

  constructor(options: LogRemoverOptions) {
    this.#options = options
  }

  /** Returns the deletions in flight. */
  deleting(): Iterable<Promise<void>> {
    return this.#deleting.values()
  }

  /** Returns a promise for the deletion that may still rename `path`, or undefined if there is none. */
  whenDeleted(path: string): Promise<void> | undefined {
    // Compare only the last part of the path, because a log that is being moved exists in two log directories.
    // The file system may ignore case.
    const name = path.slice(path.lastIndexOf('/')).toLowerCase()
    for (const [log, deleting] of this.#deleting) if (log.path.toLowerCase().endsWith(name)) return deleting
    return undefined
  }

  /**
   * Deletes a log. It is unregistered immediately, renamed before the promise resolves, and removed from disk after
   * `file.delete.delay.ms`.
   */
  delete(log: PartitionLog): Promise<void> {
    const deleting = this.#delete(log).finally(() => this.#deleting.delete(log))
    this.#deleting.set(log, deleting)
    return deleting
  }

  /** Renames a log's directory to `-stray`, which startup ignores. */
  async setAside(log: PartitionLog): Promise<void> {
    const { random, logger } = this.#options.environment
    const { topic, topicId, partition } = log
    const path = await this.#moveAway(log, strayFolderName(topic, partition, random))
    logger.warn({ topic, topicId, partition, path }, 'log is unknown to the metadata and was set aside')
  }

  async #delete(log: PartitionLog): Promise<void> {
    const { environment, logs, background } = this.#options
    const { disk, random, logger } = environment
    const { topic, partition } = log
    const path = await this.#moveAway(log, deletedFolderName(topic, partition, random))
    const directory = logs.directoryOf(log)
    logger.debug({ topic, partition, path }, 'log marked for deletion')
    background.after(log.config.fileDeleteDelayMs, () => background.run(directory, disk.remove(path)))
  }

  async #moveAway(log: PartitionLog, folderName: string): Promise<string> {
    const { environment, logs, background, moves } = this.#options
    logs.forget(log)
    await moves.cancel(log)
    // Look up the directory after cancelling, because the move may have completed anyway.
    const directory = logs.directoryOf(log)
    directory.logs.delete(log)
    await this.#options.whileNotCompacted(log, () => log.discard())
    await background.run(directory, this.#options.forgetCompaction(log))
    const path = directory.pathOf(folderName)
    try {
      // All partitions of a deleted topic get here together.
      await paced(environment.clock, () => environment.disk.rename(log.path, path))
      await directory.syncNames()
    } catch (error) {
      const failure = storageErrorOf(error, `rename ${log.path}`)
      if (failure.kind === 'io') logs.failDirectory(directory.path, failure)
      throw failure
    }
    return path
  }
}
