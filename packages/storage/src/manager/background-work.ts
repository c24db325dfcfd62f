import { type Clock, DiskError, type Logger, noteSituation, rateLimited, type Timer } from '@ottla/platform'
import { StorageError, storageErrorOf } from '../errors.ts'
import type { LogDirectoryState } from './log-directory.ts'
import type { NodeLogs } from './node-logs.ts'

/**
 * The minimum time between repeats of a warning about a full disk or a lack of file descriptors. A full disk fails
 * every write, so the warning would otherwise flood the log.
 */
const SHORTAGE_INTERVAL_MS = 60_000

/** Runs background tasks on the log directories until shutdown. */
export class BackgroundWork {
  readonly shortageLogger: Logger
  readonly #clock: Clock
  readonly #logger: Logger
  readonly #logs: NodeLogs
  readonly #timers = new Set<Timer>()
  #isStopped = false

  constructor(clock: Clock, logger: Logger, logs: NodeLogs) {
    this.#clock = clock
    this.#logger = logger
    this.shortageLogger = rateLimited(logger, clock, SHORTAGE_INTERVAL_MS)
    this.#logs = logs
  }

  get isStopped(): boolean {
    return this.#isStopped
  }

  /** Cancels all scheduled tasks. Running tasks continue. */
  stop(): void {
    this.#isStopped = true
    for (const timer of this.#timers) timer.cancel()
    this.#timers.clear()
  }

  /** Runs `action` once after the delay, unless the logs are closed first. */
  after(delayMs: number, action: () => Promise<void>): void {
    if (this.#isStopped) return
    const timer = this.#clock.setTimer(delayMs, () => {
      this.#timers.delete(timer)
      void action()
    })
    this.#timers.add(timer)
  }

  /** Like `after`, for deleting a log's files. A failure is logged, and the next startup retries the cleanup. */
  later(delayMs: number, action: () => Promise<void>): void {
    this.after(delayMs, async () => {
      try {
        await action()
      } catch (error) {
        if (this.#logIfUnexpected(error)) return
        noteSituation('delayed-deletion-fails')
        const failure = storageErrorOf(error, 'remove obsolete files')
        this.#logger.warn({ kind: failure.kind, error: failure }, 'background work failed')
      }
    })
  }

  /** Runs `action` periodically for each online log directory. A slow directory does not delay the others. */
  every(intervalMs: number, action: (directory: LogDirectoryState) => Promise<void>, delayMs = intervalMs): void {
    for (const directory of this.#logs.directories) {
      const repeat = async () => {
        if (directory.failure !== undefined) return
        await this.run(directory, action(directory))
        this.after(intervalMs, repeat)
      }
      this.after(delayMs, repeat)
    }
  }

  /**
   * Awaits `work` and never rejects. A transient shortage is logged, and any other failure takes the log directory
   * offline.
   */
  async run(directory: LogDirectoryState, work: Promise<void>): Promise<void> {
    try {
      await work
    } catch (error) {
      const failure = storageErrorOf(error, `background work in ${directory.path}`)
      if (failure.kind === 'full') {
        this.shortageLogger.warn({ directory: directory.path, error: failure }, 'disk is full')
      } else if (failure.isTransient) {
        this.shortageLogger.warn({ directory: directory.path, error: failure }, 'out of file descriptors')
      } else this.#logs.failDirectory(directory.path, failure)
    }
  }

  /** An error that does not come from the disk, such as a limit of V8, must not end the broker for one log's sake. */
  #logIfUnexpected(error: unknown): boolean {
    if (error instanceof DiskError || error instanceof StorageError) return false
    noteSituation('unexpected-error-in-background')
    this.#logger.error({ error }, 'background work failed')
    return true
  }

  /** Awaits `work` for one log and never rejects. Only a disk failure affects the other logs. */
  async runForLog(directory: LogDirectoryState, work: Promise<unknown>): Promise<void> {
    try {
      await work
    } catch (error) {
      if (this.#logIfUnexpected(error)) return
      const failure = storageErrorOf(error, `background work in ${directory.path}`)
      if (failure.kind === 'io') this.#logs.failDirectory(directory.path, failure)
      else if (failure.kind !== 'offline') {
        this.#logger.warn({ kind: failure.kind, error: failure }, 'background work failed')
      }
    }
  }
}
