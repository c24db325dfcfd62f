import type { Clock, Timer } from '@ottla/platform'
import type { DeleteRecordsResult } from '../replicas.ts'

interface DeleteWait {
  /** The log start offset that every replica must reach. */
  readonly offset: number
  readonly resolve: (result: DeleteRecordsResult) => void
  readonly timer: Timer
}

/** The DeleteRecords requests of one partition that are applied on the leader and wait for the followers. */
export class DeleteWaits {
  readonly #clock: Clock
  #waits: DeleteWait[] = []

  constructor(clock: Clock) {
    this.#clock = clock
  }

  get count(): number {
    return this.#waits.length
  }

  get isEmpty(): boolean {
    return this.#waits.length === 0
  }

  /**
   * Adds a waiting DeleteRecords request, which `settle` or `fail` completes. On a timeout, it completes with
   * REQUEST_TIMED_OUT and the low watermark from when the wait began.
   */
  add(offset: number, lowWatermark: number, timeoutMs: number): Promise<DeleteRecordsResult> {
    return new Promise((resolve) => {
      const wait: DeleteWait = {
        offset,
        resolve,
        timer: this.#clock.setTimer(timeoutMs, () => {
          this.#waits = this.#waits.filter((other) => other !== wait)
          resolve({ errorName: 'REQUEST_TIMED_OUT', lowWatermark })
        }),
      }
      this.#waits.push(wait)
    })
  }

  /** Completes the waiting DeleteRecords requests whose offset is at or below the low watermark. */
  settle(lowWatermark: number): void {
    const done = this.#waits.filter(({ offset }) => offset <= lowWatermark)
    if (done.length === 0) return
    this.#waits = this.#waits.filter(({ offset }) => offset > lowWatermark)
    for (const { timer, resolve } of done) {
      timer.cancel()
      resolve({ errorName: 'NONE', lowWatermark })
    }
  }

  /** Fails all waiting DeleteRecords requests. */
  fail(result: DeleteRecordsResult): void {
    const waits = this.#waits
    this.#waits = []
    for (const { timer, resolve } of waits) {
      timer.cancel()
      resolve(result)
    }
  }
}
