import type { Clock, Timer } from '@ottla/platform'
import type { AppendResult } from '@ottla/storage'
import { failedProduce } from '../failed-produce.ts'
import type { ProduceResult } from '../replicas.ts'

interface ProduceWait {
  readonly result: AppendResult
  readonly resolve: (result: ProduceResult) => void
  readonly timer: Timer
}

/** The acks=all produce requests of one partition that are appended and wait for the high watermark. */
export class ProduceWaits {
  readonly #clock: Clock
  readonly #onCommitted: (result: AppendResult) => ProduceResult
  #waits: ProduceWait[] = []

  /** `onCommitted` builds the result for records that have been committed. */
  constructor(clock: Clock, onCommitted: (result: AppendResult) => ProduceResult) {
    this.#clock = clock
    this.#onCommitted = onCommitted
  }

  get count(): number {
    return this.#waits.length
  }

  /** Adds a waiting produce request. `settle` or `fail` completes it, or else it times out with REQUEST_TIMED_OUT. */
  add(result: AppendResult, timeoutMs: number): Promise<ProduceResult> {
    return new Promise((resolve) => {
      const wait: ProduceWait = {
        result,
        resolve,
        timer: this.#clock.setTimer(timeoutMs, () => {
          this.#waits = this.#waits.filter((other) => other !== wait)
          resolve(failedProduce('REQUEST_TIMED_OUT'))
        }),
      }
      this.#waits.push(wait)
    })
  }

  /** Completes the waiting produce requests whose records are all below the high watermark. */
  settle(highWatermark: number): void {
    if (this.#waits.length === 0) return
    const left: ProduceWait[] = []
    for (const wait of this.#waits) {
      if (wait.result.lastOffset >= highWatermark) {
        left.push(wait)
        continue
      }
      wait.timer.cancel()
      wait.resolve(this.#onCommitted(wait.result))
    }
    this.#waits = left
  }

  /** Fails all waiting produce requests. */
  fail(failure: ProduceResult): void {
    const waits = this.#waits
    this.#waits = []
    for (const { timer, resolve } of waits) {
      timer.cancel()
      resolve(failure)
    }
  }
}
