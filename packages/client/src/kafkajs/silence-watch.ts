import type { Clock, Timer } from '@ottla/platform'
import { ConnectionError } from '../connection/connection-error.ts'

export interface SilenceWatchOptions {
  readonly clock: Clock
  /** The total time for which KafkaJS would retry. */
  readonly limitMs: number
  /** Returns the time of the last response from any broker. */
  readonly lastAnswerMs: () => number
  /** Sends a probe request to any broker. */
  readonly ask: () => Promise<unknown>
  readonly onSilent: (error: ConnectionError) => void
}

/**
 * Detects that no broker is reachable. The core client would wait for one to return, but a KafkaJS application expects
 * an error after its retries.
 */
export class SilenceWatch {
  readonly #options: SilenceWatchOptions
  #timer: Timer | undefined
  #sinceMs = 0

  constructor(options: SilenceWatchOptions) {
    this.#options = options
  }

  /** Starts watching for responses. */
  start(): void {
    if (this.#timer !== undefined) return
    this.#sinceMs = this.#options.clock.monotonicMs()
    this.#lookAfter(this.#options.limitMs)
  }

  stop(): void {
    this.#timer?.cancel()
    this.#timer = undefined
  }

  #lookAfter(delayMs: number): void {
    const timer = this.#options.clock.setTimer(delayMs, () => void this.#look(timer))
    this.#timer = timer
  }

  async #look(timer: Timer): Promise<void> {
    const { clock, limitMs, lastAnswerMs, ask, onSilent } = this.#options
    const leftMs = Math.max(lastAnswerMs(), this.#sinceMs) + limitMs - clock.monotonicMs()
    if (leftMs > 0) {
      this.#lookAfter(leftMs)
      return
    }
    try {
      await ask()
    } catch (error) {
      if (this.#timer === timer && error instanceof ConnectionError) {
        this.#timer = undefined
        onSilent(error)
        return
      }
    }
    if (this.#timer === timer) this.#lookAfter(limitMs)
  }
}
