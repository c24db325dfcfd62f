import { type Clock, nextTurn } from '@ottla/platform'

const SLICE_MS = 20

/**
 * Makes a loop yield to the event loop after a time. A number of rows is no limit, because the expressions of a single
 * row can take millions of steps.
 */
export class TimeSlice {
  readonly #clock: Clock
  #endMs: number

  constructor(clock: Clock) {
    this.#clock = clock
    this.#endMs = clock.monotonicMs() + SLICE_MS
  }

  get isOver(): boolean {
    return this.#clock.monotonicMs() >= this.#endMs
  }

  /** Lets other work run, and then starts the next slice. */
  async renew(): Promise<void> {
    await nextTurn(this.#clock)
    this.#endMs = this.#clock.monotonicMs() + SLICE_MS
  }
}
