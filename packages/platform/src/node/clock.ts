import type { Clock, Timer } from '../clock.ts'
import { sleepOn } from '../sleep.ts'

/** Node treats a delay that exceeds 32 bits as 1 ms, so longer delays are split. */
const LONGEST_DELAY_MS = 2 ** 31 - 1
/** The event loop has spare time if it was busy for at most this share of the last sampling period. */
const UTILIZATION_MAX = 0.6
const SAMPLING_PERIOD_MS = 50

/** The system clock. */
export class NodeClock implements Clock {
  #sample: ReturnType<typeof performance.eventLoopUtilization> | undefined
  #sampledAtMs = Number.NEGATIVE_INFINITY
  #isBusy = false

  now(): number {
    return Date.now()
  }

  monotonicMs(): number {
    return performance.now()
  }

  setTimer(delayMs: number, callback: () => void, options?: { readonly holdsProcess?: boolean }): Timer {
    return new NodeTimer(delayMs, callback, options?.holdsProcess)
  }

  afterTurn(callback: () => void): void {
    // Immediates run after the ready socket and file callbacks, in the same event loop iteration.
    setImmediate(callback)
  }

  hasSpareTime(): boolean {
    const nowMs = performance.now()
    // A test environment may replace `performance` with an object that cannot measure the event loop.
    if (nowMs - this.#sampledAtMs >= SAMPLING_PERIOD_MS && typeof performance.eventLoopUtilization === 'function') {
      const previous = this.#sample
      this.#sample = performance.eventLoopUtilization()
      this.#sampledAtMs = nowMs
      this.#isBusy = performance.eventLoopUtilization(this.#sample, previous).utilization > UTILIZATION_MAX
    }
    return !this.#isBusy
  }

  sleep(delayMs: number, signal?: AbortSignal): Promise<void> {
    return sleepOn({ setTimer: (ms, callback) => new NodeTimer(ms, callback, true) }, delayMs, signal)
  }
}

class NodeTimer implements Timer {
  readonly #holdsProcess: boolean
  readonly #dueMs: number
  readonly #callback: () => void
  #handle: NodeJS.Timeout | undefined

  constructor(delayMs: number, callback: () => void, holdsProcess = false) {
    this.#holdsProcess = holdsProcess
    this.#dueMs = performance.now() + delayMs
    this.#callback = callback
    this.#arm(delayMs)
  }

  cancel(): void {
    clearTimeout(this.#handle)
    this.#handle = undefined
  }

  #arm(delayMs: number): void {
    this.#handle = setTimeout(() => this.#fire(), Math.min(Math.ceil(delayMs), LONGEST_DELAY_MS))
    if (!this.#holdsProcess) this.#handle.unref()
  }

  /**
   * Fires the timer, or re-arms it if it is early. Node measures delays from the start of the event loop iteration, so
   * a timeout can fire a few milliseconds early. A caller would then see that its deadline has not passed, and might
   * wait forever.
   */
  #fire(): void {
    const leftMs = this.#dueMs - performance.now()
    if (leftMs > 0) this.#arm(leftMs)
    else this.#callback()
  }
}
