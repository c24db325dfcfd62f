import { type Clock, nextTurn } from '@ottla/platform'

/** Lets a loop sleep between iterations until background work wakes it or reports an error. */
export class Wakeup {
  readonly #clock: Clock
  #isWoken = false
  #resume: (() => void) | undefined
  #failure: { readonly error: unknown } | undefined

  constructor(clock: Clock) {
    this.#clock = clock
  }

  readonly wake = (): void => {
    this.#isWoken = true
    this.#resume?.()
  }

  readonly fail = (error: unknown): void => {
    this.#failure ??= { error }
    this.wake()
  }

  /** Waits for `wake` or the timeout, and throws an error passed to `fail`. Always yields to the event loop. */
  async rest(timeoutMs: number): Promise<void> {
    if (this.#isWoken || timeoutMs <= 0) await nextTurn(this.#clock)
    else await this.#sleep(timeoutMs)
    const failure = this.#failure
    this.#isWoken = false
    this.#resume = undefined
    this.#failure = undefined
    if (failure !== undefined) throw failure.error
  }

  #sleep(timeoutMs: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = this.#clock.setTimer(timeoutMs, resolve, { holdsProcess: true })
      this.#resume = () => {
        timer.cancel()
        resolve()
      }
    })
  }
}
