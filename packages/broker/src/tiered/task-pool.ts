/** Runs tasks in order of arrival, with a concurrency limit that can change at any time. */
export class TaskPool {
  readonly #size: () => number
  readonly #waiting: (() => void)[] = []
  #runningCount = 0

  constructor(size: () => number) {
    this.#size = size
  }

  get waitingCount(): number {
    return this.#waiting.length
  }

  /** The fraction of the pool that is not in use. */
  get idleRatio(): number {
    return Math.max(0, 1 - this.#runningCount / this.#size())
  }

  async run<Result>(task: () => Promise<Result>): Promise<Result> {
    await new Promise<void>((resolve) => {
      this.#waiting.push(resolve)
      this.#admit()
    })
    try {
      return await task()
    } finally {
      this.#runningCount -= 1
      this.#admit()
    }
  }

  #admit(): void {
    while (this.#runningCount < this.#size() && this.#waiting.length > 0) {
      this.#runningCount += 1
      this.#waiting.shift()!()
    }
  }
}
