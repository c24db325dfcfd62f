import { HttpError } from '@ottla/http-server'

/** Counts something that all callers share, such as streams or bytes, and refuses what goes beyond its limit. */
export class Quota {
  readonly #limit: number
  readonly #subject: string
  #used = 0

  constructor(limit: number, subject: string) {
    this.#limit = limit
    this.#subject = subject
  }

  take(amount = 1): void {
    if (this.#used + amount > this.#limit) {
      throw new HttpError(429, `the proxy has reached its limit of ${this.#limit} ${this.#subject}`)
    }
    this.#used += amount
  }

  /** Counts what is there already and cannot be refused. */
  add(amount: number): void {
    this.#used += amount
  }

  giveBack(amount = 1): void {
    this.#used -= amount
  }
}
