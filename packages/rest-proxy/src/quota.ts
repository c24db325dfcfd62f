import { HttpError } from '@ottla/http-server'

/** Limits a resource that all callers share, such as streams or bytes. Exceeding the limit throws a 429 error. */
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

  /** Counts usage that already exists, even if it exceeds the limit. */
  add(amount: number): void {
    this.#used += amount
  }

  release(amount = 1): void {
    this.#used -= amount
  }
}
