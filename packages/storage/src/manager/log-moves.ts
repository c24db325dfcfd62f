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

export interface LogMovesOptions {
  readonly environment: LogEnvironment
  readonly logs: NodeLogs
  readonly background: BackgroundWork
  /** Runs `work` while the cleaner leaves the log alone. */
  readonly whileNotCompacted: (log: PartitionLog, work: () => Promise<void>) => Promise<void>
  /** What the cleaner knows of a log, before it stands in another directory, and once it does. */
  readonly carryCompaction: (log: PartitionLog, target: LogDirectoryState) => Promise<void>
  readonly compactionMoved: (log: PartitionLog, from: { directory: string; path: string }) => void
  /** No directory is offline, and no folder was refused: a log that is not there is nowhere. */
  readonly areAllOpen: () => boolean
  /** A log stands in another directory now. */
  readonly onMoved: (log: PartitionLog) => void
}

/** The logs that are on their way to another directory. */
export class LogMoves {
  readonly #environment: LogEnvironment
  readonly #logs: NodeLogs
  readonly #background: BackgroundWork
  readonly #options: LogMovesOptions
  readonly #moves = new Map<PartitionLog, LogMove>()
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

  /** For all moves together, also those that are under way; 0 lets them wait. */
  setRate(bytesPerSecondMax: number): void {
    this.#throttle.setRate(bytesPerSecondMax)
  }

  /** Cancels the move of a log, unless it is too late. Resolves when no move is under way. */
  async cancel(log: PartitionLog): Promise<void> {
    await this.#moves.get(log)?.cancel()
  }

  /** For a stop: what was copied stays for the next start. */
  async leaveAll(): Promise<void> {
    await Promise.all([...this.#moves.values()].map((move) => move.cancel('leave')))
  }

  /** Begins to move a log to another directory; to its own one ends a move. Answers when it has begun. */
  async moveTo(log: PartitionLog, target: LogDirectoryState): Promise<void> {
    const running = this.#moves.get(log)
    if (running?.target === target) return
    await running?.cancel()
    const isStillThere = this.#logs.get(log.topicId, log.partition) === log
    if (isStillThere && !this.#moves.has(log) && log.directory !== target.path) this.#start(log, { target })
  }

  /** Goes on with what a stop has left of moves. Before anything is appended: what is there now is what was copied. */
  async moveAgain(copies: readonly LeftCopy[]): Promise<void> {
    await Promise.all(copies.map((copy) => this.#background.run(copy.directory, this.#moveAgain(copy))))
  }

  async #moveAgain({ directory, name }: LeftCopy): Promise<void> {
    const { disk, logger } = this.#environment
    const folder = classifyFolder(name)
    const path = directory.pathOf(name)
    const topicId = await readPartitionMetadata(disk, path)
    const log = folder.kind === 'future' ? this.#logOf(folder, topicId) : undefined
    if (topicId !== undefined && log === undefined) {
      // Its log may be in a directory that is offline: what was copied may be all that is left.
      if (!this.#options.areAllOpen()) {
        logger.warn({ path }, 'copy kept: its log is missing, and a directory is offline')
        return
      }
      const aside = directory.pathOf(asideFolderName(name))
      await disk.rename(path, aside)
      await directory.syncNames()
      logger.warn({ path: aside }, 'copy without its log was set aside')
      return
    }
    const isWanted = log !== undefined && log.directory !== directory.path && !this.#moves.has(log)
    // A copy without a topic id may hold the records of another topic.
    if (isWanted) this.#start(log, { target: directory, ...(topicId === undefined ? {} : { left: name }) })
    if (!isWanted || topicId === undefined) void this.#background.run(directory, disk.remove(path))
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
      letGo: (from, oldPath) => this.#letGo(log, this.#logs.directoryAt(from), oldPath),
    })
    this.#moves.set(log, move)
    void move.done.then((isMoved) => {
      this.#moves.delete(log)
      if (isMoved) this.#options.onMoved(log)
    })
  }

  /** Before the old folder goes, the new directory speaks for the log. */
  async #letGo(log: PartitionLog, from: LogDirectoryState, oldPath: string): Promise<void> {
    const { disk, random } = this.#environment
    const to = this.#logs.directoryOf(log)
    const path = from.pathOf(deletedFolderName(log.topic, log.partition, random))
    const checkpoints = async () => {
      for (const each of [to.logStartOffsets, to.highWatermarks, to.recoveryPoints]) await each.write()
    }
    await this.#background.run(to, checkpoints())
    const rename = async () => {
      await disk.rename(oldPath, path)
      await from.syncNames()
      const remove = () => this.#background.run(from, disk.remove(path))
      this.#background.after(log.config.fileDeleteDelayMs, remove)
    }
    if (from.failure === undefined) await this.#background.run(from, rename())
  }
}
