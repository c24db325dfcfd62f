import { noteSituation } from '@ottla/platform'
import type { Uuid } from '@ottla/protocol'
import { Slots } from '../concurrency/slots.ts'
import { Throttle } from '../concurrency/throttle.ts'
import type { LogEnvironment } from '../environment.ts'
import { asideFolderName, classifyFolder, deletedFolderName } from '../files/disk-layout.ts'
import { readPartitionMetadata } from '../files/identity-files.ts'
import type { PartitionLog } from '../partition/partition-log.ts'
import type { BackgroundWork } from './background-work.ts'
import type { LogDirectoryState } from './log-directory.ts'
import { LogMove } from './log-move.ts'
import type { LeftCopy } from './log-opener.ts'
import type { NodeLogs } from './node-logs.ts'
import { supersededMarkerName, writeSupersededMarker } from './superseded-logs.ts'

export interface LogMovesOptions {
  readonly environment: LogEnvironment
  readonly logs: NodeLogs
  readonly background: BackgroundWork
  /** Runs `work` while cleaning of the log is paused. */
  readonly whileNotCompacted: (log: PartitionLog, work: () => Promise<void>) => Promise<void>
  /** Copies a log's cleaner checkpoint before a move completes. `compactionMoved` notifies the cleaner afterwards. */
  readonly carryCompaction: (log: PartitionLog, target: LogDirectoryState) => Promise<void>
  readonly compactionMoved: (log: PartitionLog, from: { directory: string; path: string }) => void
  /** Whether all directories and logs are open, so that a missing log really does not exist. */
  readonly areAllOpen: () => boolean
  /** Called when a log has moved to another log directory. */
  readonly onMoved: (log: PartitionLog) => void
}

/** Tracks the logs that are moving to another log directory. */
export class LogMoves {
  readonly #environment: LogEnvironment
  readonly #logs: NodeLogs
  readonly #background: BackgroundWork
  readonly #options: LogMovesOptions
  readonly #moves = new Map<PartitionLog, LogMove>()
  /** The latest target of each log whose earlier move is being cancelled. */
  readonly #requested = new Map<PartitionLog, LogDirectoryState>()
  readonly #slots: Slots
  readonly #throttle: Throttle

  constructor(options: LogMovesOptions) {
    this.#environment = options.environment
    this.#logs = options.logs
    this.#background = options.background
    this.#options = options
    const { clock, config } = options.environment
    this.#slots = new Slots(Math.max(1, config.moveParallelism ?? options.logs.directories.length))
    this.#throttle = new Throttle(clock, config.moveBytesPerSecondMax)
  }

  all(): Iterable<LogMove> {
    return this.#moves.values()
  }

  /** Sets the combined rate limit, including for running moves. A rate of 0 pauses them. */
  setRate(bytesPerSecondMax: number): void {
    this.#throttle.setRate(bytesPerSecondMax)
  }

  /**
   * Cancels a log's move, unless the log has already switched to the target log directory. Resolves when the move has
   * ended.
   */
  async cancel(log: PartitionLog): Promise<void> {
    await this.#moves.get(log)?.cancel()
  }

  /** Suspends all log moves for shutdown, keeping their future replicas for the next startup. */
  async leaveAll(): Promise<void> {
    await Promise.all([...this.#moves.values()].map((move) => move.cancel('leave')))
  }

  /**
   * Starts moving a log, or cancels its move if `target` is its current directory. Resolves once the move has started.
   */
  async moveTo(log: PartitionLog, target: LogDirectoryState): Promise<void> {
    const running = this.#moves.get(log)
    if (running?.target === target && !this.#requested.has(log)) return
    this.#requested.set(log, target)
    await running?.cancel()
    if (this.#requested.get(log) !== target) return
    this.#requested.delete(log)
    const isStillThere = this.#logs.get(log.topicId, log.partition) === log
    if (isStillThere && !this.#moves.has(log) && log.directory !== target.path) this.#start(log, { target })
  }

  /**
   * Resumes the log moves that the previous run of the broker did not finish. Call it before any append, because each
   * future replica is compared with its source log as it is now.
   */
  async resume(copies: readonly LeftCopy[]): Promise<void> {
    const starts: (() => void)[] = []
    await Promise.all(copies.map((copy) => this.#background.run(copy.directory, this.#examine(copy, starts))))
    // No log may change its directory while the copies are still being compared with the logs.
    for (const start of starts) start()
  }

  async #examine({ directory, name }: LeftCopy, starts: (() => void)[]): Promise<void> {
    const { disk, logger } = this.#environment
    const folder = classifyFolder(name)
    const path = directory.pathOf(name)
    const topicId = await readPartitionMetadata(disk, path)
    const log = folder.kind === 'future' ? this.#logOf(folder, topicId) : undefined
    // A log beside its own copy was created empty after the source was lost, so the copy may have the only records.
    if (topicId !== undefined && (log === undefined || log.directory === directory.path)) {
      // The source log may be in an offline directory, and then this future replica could be the only data left.
      if (log === undefined && !this.#options.areAllOpen()) {
        logger.warn(
          { path },
          'keeping the copy from a log move: the original is missing, and a log directory is offline',
        )
        return
      }
      noteSituation('copy-without-its-log')
      const aside = directory.pathOf(asideFolderName(name))
      await disk.rename(path, aside)
      await directory.syncNames()
      logger.warn({ path: aside }, 'set aside the copy from a log move, because the original is missing')
      return
    }
    starts.push(() => {
      const isWanted = log !== undefined && log.directory !== directory.path && !this.#moves.has(log)
      // A future replica without a topic ID may hold the records of another topic, so it is removed instead of resumed.
      if (isWanted) this.#start(log, { target: directory, ...(topicId === undefined ? {} : { left: name }) })
      if (!isWanted || topicId === undefined) void this.#background.run(directory, disk.remove(path))
    })
  }

  #logOf({ topic, partition }: { topic: string; partition: number }, topicId: Uuid | undefined) {
    if (topicId !== undefined) return this.#logs.get(topicId, partition)
    return [...this.#logs.all()].find((log) => log.topic === topic && log.partition === partition)
  }

  #start(log: PartitionLog, to: { readonly target: LogDirectoryState; readonly left?: string }): void {
    if (this.#background.isStopped) return
    const { target } = to
    const move = new LogMove(this.#environment, log, to, {
      slots: this.#slots,
      throttle: this.#throttle,
      whileNotCompacted: (work) => this.#options.whileNotCompacted(log, work),
      carryCompaction: () => this.#background.run(target, this.#options.carryCompaction(log, target)),
      onSwitched: (from) => {
        this.#logs.directoryAt(from.directory).logs.delete(log)
        target.logs.add(log)
        this.#options.compactionMoved(log, from)
        if (target.failure !== undefined) log.takeOffline(target.failure)
      },
      retireSource: (from, oldPath, closed) => this.#retireSource(log, this.#logs.directoryAt(from), oldPath, closed),
      abandonCopy: () => this.#markSuperseded(log, target),
    })
    this.#moves.set(log, move)
    void move.done.then((isMoved) => {
      this.#moves.delete(log)
      if (isMoved) this.#options.onMoved(log)
    })
  }

  /**
   * Marks a moved log's old partition directory for deletion. The checkpoints of the new log directory are written
   * first, so that they include the log before the old files are gone.
   */
  async #retireSource(
    log: PartitionLog,
    from: LogDirectoryState,
    oldPath: string,
    closed: Promise<void>,
  ): Promise<void> {
    const { disk, random } = this.#environment
    const to = this.#logs.directoryOf(log)
    const path = from.pathOf(deletedFolderName(log.topic, log.partition, random))
    const checkpoints = async () => {
      for (const each of [to.logStartOffsets, to.highWatermarks, to.recoveryPoints]) await each.write()
    }
    await this.#background.run(to, checkpoints())
    let isRenamed = false
    const rename = async () => {
      await closed
      await disk.rename(oldPath, path)
      await from.syncNames()
      isRenamed = true
      const remove = () => this.#background.run(from, disk.remove(path))
      this.#background.after(log.config.fileDeleteDelayMs, remove)
    }
    if (from.failure === undefined) await this.#background.run(from, rename())
    if (!isRenamed) await this.#markSuperseded(log, from)
  }

  #markSuperseded(log: PartitionLog, directory: LogDirectoryState): Promise<void> {
    const first = this.#logs.directories[0]!
    const name = supersededMarkerName(directory, log)
    return this.#background.run(first, writeSupersededMarker(this.#environment.disk, first, name))
  }
}
