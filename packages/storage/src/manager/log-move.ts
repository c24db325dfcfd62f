import { assert, DiskError, noteSituation } from '@ottla/platform'
import type { Slots } from '../concurrency/slots.ts'
import type { Throttle } from '../concurrency/throttle.ts'
import type { LogEnvironment } from '../environment.ts'
import { StorageError, storageErrorOf } from '../errors.ts'
import { deletedFolderName, futureFolderName, joinPath, partitionFolderName } from '../files/disk-layout.ts'
import { PartitionLog } from '../partition/partition-log.ts'
import { LogCopy } from './log-copy.ts'
import type { LogDirectoryState } from './log-directory.ts'

/** The services that a move needs from the log manager. */
export interface MoveActions {
  /** Limits the number of concurrent moves. */
  readonly slots: Slots
  /** Limits the combined copy rate of all moves. */
  readonly throttle: Throttle
  /** Runs `work` while cleaning of the log is paused. */
  readonly whileNotCompacted: (work: () => Promise<void>) => Promise<void>
  /** Copies the log's cleaner checkpoint to the target log directory, before the log switches to that directory. */
  readonly carryCompaction: () => Promise<void>
  /** Called synchronously when the log switches to the target directory. */
  readonly onSwitched: (from: { readonly directory: string; readonly path: string }) => void
  /** Marks the old partition directory for deletion. Appends resume only after this has finished. Never rejects. */
  readonly retireSource: (fromDirectory: string, oldPath: string, closed: Promise<void>) => Promise<void>
  /** Records that the target has a stale copy under the log's name. Never rejects. */
  readonly abandonCopy: () => Promise<void>
}

/**
 * Moves an online log to another log directory, in three steps:
 *
 * 1. Copy the log to `TOPIC-PARTITION.HEX-future` in the target until it has caught up. Cleaning is paused.
 * 2. Hand over: hold appends, copy and sync the rest, rename the copy to its final name, and switch to it.
 * 3. Rename the old partition directory to `-delete`.
 *
 * The copy gets its final name only when it has every acknowledged record, and only then is the old directory renamed.
 * A crash between the two renames leaves two logs, and the next startup keeps the one that is further ahead. An
 * unfinished copy resumes after a restart.
 */
export class LogMove {
  readonly log: PartitionLog
  readonly target: LogDirectoryState
  /** Resolves to whether the log moved. Never rejects. */
  readonly done: Promise<boolean>
  readonly #environment: LogEnvironment
  readonly #actions: MoveActions
  readonly #abort = new AbortController()
  readonly #copy: LogCopy
  /** Whether this move continues with a future replica that the previous run of the broker left behind. */
  readonly #isResumed: boolean
  #staysForNextStart = false
  /** Whether the log has switched to the target log directory, after which the move cannot be cancelled. */
  #isHandedOver = false

  constructor(
    environment: LogEnvironment,
    log: PartitionLog,
    { target, left }: { readonly target: LogDirectoryState; readonly left?: string },
    actions: MoveActions,
  ) {
    assert(log.directory !== target.path, 'a log moves to another directory')
    this.#environment = environment
    this.#actions = actions
    this.log = log
    this.target = target
    this.#isResumed = left !== undefined
    const name = left ?? futureFolderName(log.topic, log.partition, environment.random)
    this.#copy = new LogCopy(environment, log, target, target.pathOf(name))
    this.done = this.#run()
  }

  get sizeBytes(): number {
    return this.#copy.sizeBytes
  }

  /** The number of offsets that remain to be copied. */
  get offsetLag(): number {
    return Math.max(0, this.log.logEndOffset - this.#copy.logEndOffset)
  }

  /**
   * Cancels the move unless the log has already switched to the target log directory. The future replica is removed, or
   * left for the next startup.
   */
  async cancel(copied: 'remove' | 'leave' = 'remove'): Promise<void> {
    this.#staysForNextStart = copied === 'leave'
    this.#abort.abort()
    const isMoved = await this.done
    if (!isMoved && copied === 'remove') await this.#copy.remove()
  }

  async #run(): Promise<boolean> {
    const { logger } = this.#environment
    const { topic, partition, directory } = this.log
    const fields = { topic, partition, from: directory, to: this.target.path }
    logger.info(fields, this.#isResumed ? 'log move resumed' : 'log move started')
    try {
      await (this.#isResumed ? this.#copy.reopen() : this.#copy.create())
      await this.#actions.slots.run(() => this.#actions.whileNotCompacted(() => this.#move()), this.#abort.signal)
    } catch (error) {
      await this.#closeCopy()
      if (!this.#isHandedOver && !this.#abort.signal.aborted) {
        const failure = error instanceof DiskError ? storageErrorOf(error, `move ${this.log.path}`) : error
        noteSituation('unexpected-error-in-background', !(failure instanceof StorageError))
        logger.error({ ...fields, error: failure }, 'log move failed')
        await this.#copy.remove()
      }
      return this.#isHandedOver
    }
    logger.info(fields, 'log move finished')
    return true
  }

  async #move(): Promise<void> {
    const { signal } = this.#abort
    if (this.#isResumed) await this.#copy.settle()
    await this.#copy.copyAll(signal, this.#actions.throttle)
    await this.#handOver()
  }

  /**
   * Closes the future replica. If the move will resume after a restart, the replica is flushed first, to shorten its
   * recovery.
   */
  async #closeCopy(): Promise<void> {
    try {
      if (this.#staysForNextStart && !this.#isHandedOver) await this.#copy.close()
    } catch (error) {
      const { path } = this.#copy
      this.#environment.logger.warn(
        { path, error: storageErrorOf(error, `close ${path}`) },
        'copy of a log was not synced',
      )
    }
    await this.#copy.discard()
  }

  async #handOver(): Promise<void> {
    const { directory, path } = this.log
    await this.log.handOver(
      () => this.#prepare(),
      (closed) => {
        this.#isHandedOver = true
        this.#copy.forget()
        this.#actions.onSwitched({ directory, path })
        return this.#actions.retireSource(directory, path, closed)
      },
    )
  }

  /**
   * Copies the remaining records without throttling, and renames the future replica's directory to its final name.
   * Appends to the log wait meanwhile.
   */
  async #prepare(): Promise<PartitionLog> {
    const { disk } = this.#environment
    const { topic, partition } = this.log
    await this.#copy.copyAll(this.#abort.signal)
    const { logEndOffset } = this.#copy
    assert(logEndOffset === this.log.logEndOffset, 'a future replica replaces its log only when it has all records')
    this.#copy.keepRemotePart()
    await this.#copy.keepStart()
    await this.#copy.close()
    await this.#actions.carryCompaction()
    const path = this.target.pathOf(partitionFolderName(topic, partition))
    try {
      if ((await disk.stat(path)) !== undefined) throw new StorageError('corrupt', `${path} already exists`)
      await disk.rename(this.#copy.path, path)
    } catch (error) {
      throw this.#failureOf(error, `rename ${this.#copy.path}`)
    }
    try {
      await this.target.syncNames()
      return await this.#open(path, logEndOffset)
    } catch (error) {
      await this.#undoRename(path)
      throw this.#failureOf(error, `open ${path}`)
    }
  }

  /**
   * Marks the future replica for deletion if it already has its final name but the log failed to switch to it.
   * Otherwise it would remain as a stale duplicate of the log.
   */
  async #undoRename(path: string): Promise<void> {
    const { disk, random, logger } = this.#environment
    const { topic, partition } = this.log
    try {
      await disk.rename(path, joinPath(this.target.path, deletedFolderName(topic, partition, random)))
      await this.target.syncNames()
    } catch (error) {
      logger.warn(
        { path, error: storageErrorOf(error, `rename ${path}`) },
        'copy of a log was not deleted, and is set aside at the next start',
      )
      await this.#actions.abandonCopy()
    }
  }

  #open(path: string, endOffset: number): Promise<PartitionLog> {
    const { topic, topicId, partition, config, retainedStartOffset, highWatermark } = this.log
    return PartitionLog.open(this.#environment, {
      topic,
      topicId,
      partition,
      path,
      directory: this.target.path,
      config,
      wasCleanShutdown: true,
      recoveryPoint: endOffset,
      logStartOffset: Math.min(retainedStartOffset, endOffset),
      highWatermark: Math.min(highWatermark, endOffset),
    })
  }

  /**
   * Converts a disk error to a `StorageError`. An I/O error also takes the move's target log directory offline. Errors
   * from an open `PartitionLog` do not need this, because the log reports them itself.
   */
  #failureOf(error: unknown, what: string): StorageError {
    const failure = storageErrorOf(error, what)
    if (failure.kind === 'io') this.#environment.onFailure(this.target.path, failure)
    return failure
  }
}
