import { type Clock, type Logger, paced, type Timer } from '@ottla/platform'
import { KafkaError } from '@ottla/protocol'
import type { Operation } from './shard.ts'

/** The backoff before a failed timed operation is retried. */
const RETRY_MS = 500

interface NamedTimer<State> {
  /** When the operation is due, on the monotonic clock. The clock's timer may be set for an earlier time. */
  dueMs: number
  operation: Operation<State, void>
  readonly firesMs: number
  readonly timer: Timer
}

/**
 * The named timers of one shard. Each runs an operation, like a client request. They are cancelled when the shard is
 * unloaded, so a timer never acts on a reloaded shard.
 */
export class ShardTimers<State> {
  readonly #clock: Clock
  readonly #logger: Logger
  readonly #run: (operation: Operation<State, void>) => Promise<void>
  readonly #timers = new Map<string, NamedTimer<State>>()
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
    const waitMs = Math.max(delayMs, 0)
    const dueMs = this.#clock.monotonicMs() + waitMs
    const existing = this.#timers.get(name)
    // Every heartbeat postpones a timer. Only the deadline changes then, and the timer is set again when it fires early.
    if (existing !== undefined && existing.firesMs <= dueMs) {
      existing.dueMs = dueMs
      existing.operation = operation
      return
    }
    existing?.timer.cancel()
    const fire = () => (this.#timers.get(name) === added ? this.#fire(name, added) : undefined)
    // The periodic timers of all shards are due together.
    const timer = this.#clock.setTimer(waitMs, () => void paced(this.#clock, fire))
    const added: NamedTimer<State> = { dueMs, operation, firesMs: dueMs, timer }
    this.#timers.set(name, added)
  }

  cancel(name: string): void {
    this.#timers.get(name)?.timer.cancel()
    this.#timers.delete(name)
  }

  close(): void {
    this.#isClosed = true
    for (const { timer } of this.#timers.values()) timer.cancel()
    this.#timers.clear()
  }

  #fire(name: string, { dueMs, firesMs, operation }: NamedTimer<State>): void {
    this.#timers.delete(name)
    const leftMs = dueMs > firesMs ? dueMs - this.#clock.monotonicMs() : 0
    if (leftMs > 0) this.set(name, leftMs, operation)
    else this.#run(operation).catch((error: unknown) => this.#onFailure(name, operation, error))
  }

  #onFailure(name: string, operation: Operation<State, void>, error: unknown): void {
    if (this.#isClosed) return
    if (error instanceof KafkaError) this.#logger.warn({ timer: name, error }, 'timed operation failed; retrying')
    else this.#logger.error({ timer: name, error }, 'timed operation failed; retrying')
    // The operation may have rescheduled itself before it failed.
    if (!this.#timers.has(name)) this.set(name, RETRY_MS, operation)
  }
}
