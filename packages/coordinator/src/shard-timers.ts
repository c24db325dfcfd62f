import type { Clock, Logger, Timer } from '@ottla/platform'
import { KafkaError } from '@ottla/protocol'
import type { Operation } from './shard.ts'

/** The backoff before a failed timed operation is retried. */
const RETRY_MS = 500

/**
 * The named timers of one shard. Each runs an operation, like a client request. They are cancelled when the shard is
 * unloaded, so a timer never acts on a reloaded shard.
 */
export class ShardTimers<State> {
  readonly #clock: Clock
  readonly #logger: Logger
  readonly #run: (operation: Operation<State, void>) => Promise<void>
  readonly #timers = new Map<string, Timer>()
  #isClosed = false

  constructor(clock: Clock, logger: Logger, run: (operation: Operation<State, void>) => Promise<void>) {
    this.#clock = clock
    this.#logger = logger
    this.#run = run
  }

  get count(): number {
    return this.#timers.size
  }

  has(name: string): boolean {
    return this.#timers.has(name)
  }

  /** Sets a timer, replacing any with the same name. */
  set(name: string, delayMs: number, operation: Operation<State, void>): void {
    if (this.#isClosed) return
    // This runs on every heartbeat, so the map entry is overwritten instead of deleted first.
    this.#timers.get(name)?.cancel()
    const timer = this.#clock.setTimer(Math.max(delayMs, 0), () => {
      this.#timers.delete(name)
      this.#run(operation).catch((error: unknown) => this.#onFailure(name, operation, error))
    })
    this.#timers.set(name, timer)
  }

  cancel(name: string): void {
    const timer = this.#timers.get(name)
    if (timer === undefined) return
    timer.cancel()
    this.#timers.delete(name)
  }

  close(): void {
    this.#isClosed = true
    for (const timer of this.#timers.values()) timer.cancel()
    this.#timers.clear()
  }

  #onFailure(name: string, operation: Operation<State, void>, error: unknown): void {
    if (this.#isClosed) return
    if (error instanceof KafkaError) this.#logger.warn({ timer: name, error }, 'timed operation failed; retrying')
    else this.#logger.error({ timer: name, error }, 'timed operation failed; retrying')
    // The operation may have rescheduled itself before it failed.
    if (!this.#timers.has(name)) this.set(name, RETRY_MS, operation)
  }
}
