/**
 * A token bucket for `max.connection.creation.rate`. Unused capacity from the last seconds can be used in a burst, so a
 * small number of clients that start together are not delayed.
 */
export class ConnectionRate {
  readonly #perSecond: () => number
  readonly #burstSeconds: number
  #credit = Number.NaN
  #countedMs = 0

  /** `perSecond` is called on each use, because the rate may change. */
  constructor(perSecond: () => number, burstSeconds = 1) {
    this.#burstSeconds = burstSeconds
    this.#perSecond = perSecond
  }

  /** Takes one token if there is one, and returns whether it did. */
  take(nowMs: number): boolean {
    this.#earn(nowMs)
    if (this.#credit < 1) return false
    this.#credit -= 1
    return true
  }

  /** Returns the milliseconds until `take` will succeed at the current rate. */
  waitMs(nowMs: number): number {
    this.#earn(nowMs)
    return Math.max(0, ((1 - this.#credit) / this.#perSecond()) * 1000)
  }

  #earn(nowMs: number): void {
    const perSecond = this.#perSecond()
    const earned = ((nowMs - this.#countedMs) / 1000) * perSecond
    const creditMax = perSecond * this.#burstSeconds
    this.#credit = Number.isNaN(this.#credit) ? creditMax : Math.min(creditMax, this.#credit + earned)
    this.#countedMs = nowMs
  }
}
