import { sleepUnlessStopped } from '@ottla/app-kit/stop-signal'

/**
 * How far behind its schedule the rate limiter may fall and still make up the time. Without this limit, a pause in the
 * input would be followed by a burst of records.
 */
const CATCH_UP_MS = 100
const SLICE_MS = 10

/** Spreads records over time, at no more than `rate` per second. */
export class Pacer {
  /** The number of records to send together. */
  readonly sliceSize: number
  readonly #rate: number
  #dueMs: number | undefined

  constructor(rate: number) {
    this.#rate = rate
    this.sliceSize = Math.max(1, Math.floor((rate * SLICE_MS) / 1_000))
  }

  /** Returns how long `count` records that are ready at `nowMs` must wait, and counts them as sent. */
  delayMs(count: number, nowMs: number): number {
    const isAfterPause = this.#dueMs === undefined || nowMs - this.#dueMs > CATCH_UP_MS
    const dueMs = isAfterPause ? nowMs : this.#dueMs!
    this.#dueMs = dueMs + (count * 1_000) / this.#rate
    return Math.max(dueMs - nowMs, 0)
  }

  /** Resolves when `count` records may be sent, or immediately when `stop` is aborted. */
  async wait(count: number, stop: AbortSignal): Promise<void> {
    const delayMs = this.delayMs(count, performance.now())
    if (delayMs > 0) await sleepUnlessStopped(delayMs, stop)
  }
}
