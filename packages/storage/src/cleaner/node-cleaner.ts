import { assert, type Clock, type Disk, type Logger, type Metrics, type Workers } from '@ottla/platform'
import type { LogCleanerConfig } from '../cleaner-config.ts'
import type { StorageError } from '../errors.ts'
import type { CleanableLog } from './cleanable-log.ts'
import { CleanerCheckpoint } from './cleaner-checkpoint.ts'
import { LogCleaner } from './log-cleaner.ts'

export interface NodeCleanerOptions {
  readonly disk: Disk
  readonly clock: Clock
  readonly logger: Logger
  /** The cleaner settings, or undefined if `log.cleaner.enable` is false. */
  readonly config: LogCleanerConfig | undefined
  readonly workers?: Workers
  readonly metrics?: Metrics
  readonly directories: readonly string[]
  readonly logs: () => Iterable<CleanableLog>
  readonly isFullyReplicated?: (log: CleanableLog) => boolean
  /** See `LogCleanerOptions`. */
  readonly checkpointOffsets: (directory: string) => Promise<void>
  readonly onFailure: (directory: string, error: StorageError) => void
}

/** Owns a node's log cleaner and the cleaner checkpoint of each log directory. */
export class NodeCleaner {
  readonly #checkpoints: ReadonlyMap<string, CleanerCheckpoint>
  readonly #cleaner: LogCleaner | undefined
  #isRunning = false

  static async open(options: NodeCleanerOptions): Promise<NodeCleaner> {
    const { disk, logger, directories } = options
    const checkpoints = new Map<string, CleanerCheckpoint>()
    for (const directory of directories) {
      checkpoints.set(directory, await CleanerCheckpoint.read(disk, logger, directory))
    }
    return new NodeCleaner(options, checkpoints)
  }

  private constructor(options: NodeCleanerOptions, checkpoints: ReadonlyMap<string, CleanerCheckpoint>) {
    this.#checkpoints = checkpoints
    const { config } = options
    if (config === undefined) return
    const checkpointOf = (directory: string) => {
      const checkpoint = checkpoints.get(directory)
      assert(checkpoint !== undefined, 'a log directory with logs to clean has a cleaner checkpoint')
      return checkpoint
    }
    this.#cleaner = new LogCleaner({ ...options, config, checkpointOf })
  }

  start(): void {
    this.#isRunning = true
    this.#cleaner?.start()
  }

  async stop(): Promise<void> {
    if (!this.#isRunning) return
    this.#isRunning = false
    await this.#cleaner?.stop()
  }

  /** Updates the cleaner settings. Has no effect if the cleaner was disabled at startup. */
  setConfig(config: LogCleanerConfig): void {
    this.#cleaner?.setConfig(config)
  }

  /** Runs `work` while cleaning of the log is paused. */
  async without<T>(log: Pick<CleanableLog, 'path'>, work: () => Promise<T>): Promise<T> {
    // Save the path, because `work` may move the log.
    const { path } = log
    await this.#cleaner?.pause({ path })
    try {
      return await work()
    } finally {
      this.#cleaner?.resume({ path })
    }
  }

  /**
   * Removes a deleted log from the checkpoints of all log directories. It may have been in any of them, and a new log
   * could reuse its name.
   */
  async forget(log: Pick<CleanableLog, 'path' | 'topic' | 'partition'>): Promise<void> {
    this.#cleaner?.forget(log)
    for (const checkpoint of this.#checkpoints.values()) await checkpoint.forget(log.topic, log.partition)
  }

  /** Copies a log's cleaner checkpoint to the log directory that the log is moving to. */
  async carry(log: Pick<CleanableLog, 'directory' | 'topic' | 'partition'>, directory: string): Promise<void> {
    const { topic, partition } = log
    const offset = this.#checkpoints.get(log.directory)?.get(topic, partition)
    const target = this.#checkpoints.get(directory)
    if (offset === undefined) await target?.forget(topic, partition)
    else await target?.set(topic, partition, offset)
  }

  /** Notifies the cleaner that a log has moved to another log directory. */
  moved(from: string, log: CleanableLog): void {
    this.#cleaner?.moved(from, log)
  }

  /** Lowers a log's cleaner checkpoint after a truncation. Must be called before the next append. */
  async truncated(log: Pick<CleanableLog, 'directory' | 'topic' | 'partition'>, endOffset: number): Promise<void> {
    await this.#checkpoints.get(log.directory)?.truncate(log.topic, log.partition, endOffset)
  }
}
