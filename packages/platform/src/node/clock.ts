import type { Clock, Timer } from '../clock.ts'
import { sleepOn } from '../sleep.ts'

/** Node treats a delay that exceeds 32 bits as 1 ms, so longer delays are split. */
const LONGEST_DELAY_MS = 2 ** 31 - 1

/** The system clock. */
export class NodeClock implements Clock {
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
