import type { Clock } from '@ottla/platform'

/** Longer waits are split, so that a new rate takes effect quickly. */
const WAIT_MS_MAX = 300

/** Limits the combined byte rate of all its callers. */
export class Throttle {
  readonly #clock: Clock
  #bytesPerSecond: number
  /** The earliest time at which the bytes counted so far are within the rate limit. */
  #paidAtMs = 0

  constructor(clock: Clock, bytesPerSecond: number) {
    this.#clock = clock
    this.#bytesPerSecond = bytesPerSecond
  }

  /** Changes the rate. A rate of 0 blocks all callers until it is changed again. */
  setRate(bytesPerSecond: number): void {
    if (bytesPerSecond === this.#bytesPerSecond) return
    this.#bytesPerSecond = bytesPerSecond
    this.#paidAtMs = 0
  }

  /**
   * Counts bytes that were read or written, and waits if the rate is exceeded. Rejects if `signal` aborts during the
   * wait.
   */
  async spend(bytes: number, signal: AbortSignal): Promise<void> {
    const startMs = Math.max(this.#paidAtMs, this.#clock.monotonicMs())
    this.#paidAtMs = startMs + (bytes / this.#bytesPerSecond) * 1000
    const dueMs = this.#paidAtMs
    for (;;) {
      // A rate change cancels the delay accumulated under the old rate.
      const waitMs = Math.min(dueMs, this.#paidAtMs) - this.#clock.monotonicMs()
      if (waitMs < 1) return
      await this.#clock.sleep(Math.min(waitMs, WAIT_MS_MAX), signal)
    }
  }
}
