import type { Clock, LogFields, Logger, Timer } from '@ottla/platform'

export interface BlockWatchOptions {
  readonly clock: Clock
  readonly logger: Logger | undefined
  /** The longest time for which code may block the event loop without delaying heartbeats. */
  readonly limitMs: number
}

/**
 * Detects application code that blocks the event loop and so delays heartbeats. A long `await` is harmless; a long
 * synchronous loop is not.
 */
export class BlockWatch {
  readonly #options: BlockWatchOptions
  #timer: Timer | undefined
  /** When the timer last ran. */
  #turnedMs = 0

  constructor(options: BlockWatchOptions) {
    this.#options = options
  }

  start(): void {
    if (this.#timer !== undefined || this.#options.logger === undefined) return
    this.#turn()
  }

  stop(): void {
    this.#timer?.cancel()
    this.#timer = undefined
  }

  /**
   * Call this after application code that started at `sinceMs`. If that code blocked the event loop, logs a warning
   * with the fields from `describe`.
   */
  check(sinceMs: number, nowMs: number, describe: () => LogFields): void {
    const { limitMs, logger } = this.#options
    if (this.#timer === undefined || nowMs - sinceMs <= limitMs) return
    // The timer fires twice every `limitMs`, so a longer gap since its last run means that the event loop was blocked.
    const blockedMs = Math.round(nowMs - Math.max(this.#turnedMs, sinceMs))
    if (blockedMs <= limitMs) return
    this.#turnedMs = nowMs
    logger?.warn(
      { blockedMs, limitMs, ...describe() },
      'code blocked the event loop for longer than the heartbeat interval: the consumer may be removed from its group',
    )
  }

  #turn(): void {
    const { clock, limitMs } = this.#options
    this.#turnedMs = clock.monotonicMs()
    this.#timer = clock.setTimer(limitMs / 2, () => this.#turn())
  }
}

/** Returns the top three stack frames of the code that called `method`. */
export function callerOf(method: object): string {
  const trace: { stack?: string } = {}
  Error.captureStackTrace(trace, method as () => void)
  return (trace.stack ?? '')
    .split('\n')
    .slice(1, 4)
    .map((line) => line.trim())
    .join(', ')
}
