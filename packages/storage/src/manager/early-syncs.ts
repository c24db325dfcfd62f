import type { PartitionLog } from '../partition/partition-log.ts'
import type { BackgroundWork } from './background-work.ts'
import type { LogDirectoryState } from './log-directory.ts'

/** Fewer new logs than this are synced quickly enough by their first writes. */
const LOGS_MIN = 64
/** This many logs are enough for the disk to combine their syncs, and few enough not to delay other syncs for long. */
const LOGS_AT_ONCE = 256

interface NewLog {
  readonly log: PartitionLog
  readonly directory: LogDirectoryState
}

/**
 * Syncs the partition directories of new logs in the background if many were created together, so that their first
 * records need not wait. This is only an optimization: a first write syncs its directory itself if that is still needed.
 */
export class EarlySyncs {
  readonly #background: BackgroundWork
  /** The logs that were created since the last moment at which no creation was in flight. */
  #created: NewLog[] = []
  readonly #queue: NewLog[] = []
  #isRunning = false

  constructor(background: BackgroundWork) {
    this.#background = background
  }

  add(log: PartitionLog, directory: LogDirectoryState): void {
    this.#created.push({ log, directory })
  }

  /** Called when the last creation in flight has ended. */
  start(): void {
    if (this.#created.length >= LOGS_MIN) for (const created of this.#created) this.#queue.push(created)
    this.#created = []
    if (!this.#isRunning) void this.#run()
  }

  async #run(): Promise<void> {
    this.#isRunning = true
    while (this.#queue.length > 0 && !this.#background.isStopped) {
      const logs = this.#queue.splice(0, LOGS_AT_ONCE)
      await Promise.all(logs.map(({ log, directory }) => this.#background.run(directory, log.syncFolderEarly())))
    }
    this.#isRunning = false
  }
}
