/**
 * An async mutex that runs tasks one at a time, in FIFO order.
 *
 * It is not reentrant: a task that awaits another task on the same mutex deadlocks.
 */
export class Mutex {
  #last: Promise<void> | undefined

  get isBusy(): boolean {
    return this.#last !== undefined
  }

  /** Runs `work` immediately if the mutex is free, or else after all earlier tasks have settled. */
  runExclusive<T>(work: () => Promise<T>): Promise<T> {
    const turn = this.#last === undefined ? work() : this.#last.then(work)
    const end = () => {
      if (this.#last === done) this.#last = undefined
    }
    const done: Promise<void> = turn.then(end, end)
    this.#last = done
    return turn
  }

  /** Resolves when no task is running or queued. */
  async idle(): Promise<void> {
    while (this.#last !== undefined) await this.#last
  }
}
