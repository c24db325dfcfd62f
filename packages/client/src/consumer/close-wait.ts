import type { Clock } from '@ottla/platform'
import { within } from '../within.ts'
import { OwnCaller } from './own-caller.ts'

/** How long `close` waits by default for a handler or a loop body. */
export const STEP_CLOSE_MS = 30_000
/**
 * The same for the records of `poll`, which nobody may be working on. It also applies to a loop that awaits `close`, because the
 * same function may be running the loop of another consumer.
 */
export const SHORT_CLOSE_MS = 1_000

/** Lets `close` wait for the records that are being handled, except for those whose handler is itself awaiting `close`. */
export class CloseWait {
  readonly ownCaller = new OwnCaller()
  readonly #clock: Clock
  #activeCount: (() => number) | undefined
  #blockedCount = 0
  #stopWaiting: () => void = () => undefined

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** `activeCount` returns how many handlers are running. */
  watchHandlers(activeCount: () => number): void {
    this.#activeCount = activeCount
  }

  /** Call it when a handler has ended. */
  onHandlerEnded(): void {
    if (this.#blockedCount > 0 && this.#activeCount!() <= this.#blockedCount) this.#stopWaiting()
  }

  /** Waits for `idle`, at most for `timeoutMs`. Returns false after a timeout. */
  async wait(idle: Promise<void>, timeoutMs: number): Promise<boolean> {
    let isInTime = false
    const stopped = new Promise<void>((resolve) => {
      this.#stopWaiting = resolve
    })
    const ended = Promise.race([idle, stopped]).then(() => {
      isInTime = true
    })
    await within(this.#clock, timeoutMs, ended)
    return isInTime
  }

  /** Each call of `close` returns this instead of the shared promise, so that it has a chain of callers of its own. */
  async join(closing: Promise<void>): Promise<void> {
    // A rejection during the search is reported by the await below.
    const settled = Promise.allSettled([closing])
    const caller = await this.ownCaller.find(this.#clock)
    const timer = caller === 'loop' ? this.#clock.setTimer(SHORT_CLOSE_MS, () => this.#stopWaiting()) : undefined
    if (caller === 'handler') {
      this.#blockedCount += 1
      this.onHandlerEnded()
    }
    await settled
    timer?.cancel()
    await closing
  }
}
