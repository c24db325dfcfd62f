import type { Disk } from '@ottla/platform'

/** The threads that the log directories share, if each is limited to a part of them. */
export interface SharedThreads {
  readonly count: number
  usedCount: number
}

interface Call {
  readonly path: string
  readonly tick: number
}

/** The disk calls of one log directory that have not returned. */
export class WatchedDirectory {
  readonly path: string
  readonly disk: Disk
  /** The paths of the calls that were overdue at the last tick. */
  overduePaths: readonly string[] = []
  readonly #threads: SharedThreads | undefined
  readonly #calls = new Set<Call>()
  readonly #queue = new Set<() => void>()
  #runningCount = 0
  #tick = 0

  constructor(path: string, disk: Disk, threads?: SharedThreads) {
    this.path = path
    this.disk = disk
    this.#threads = threads
  }

  get isStalled(): boolean {
    return this.overduePaths.length > 0
  }

  /** Ages the calls by one tick. Ticks are counted instead of time, so that a paused machine makes no call overdue. */
  tick(ticksMax: number): void {
    this.#tick += 1
    this.overduePaths = [...this.#calls].filter(({ tick }) => this.#tick - tick > ticksMax).map(({ path }) => path)
  }

  /** Watches a call that needs none of the shared threads. */
  watch<T>(path: string, result: Promise<T>): Promise<T> {
    const call = { path, tick: this.#tick }
    const end = () => this.#calls.delete(call)
    this.#calls.add(call)
    result.then(end, end)
    return result
  }

  /** Makes and watches a call that needs one of the shared threads. Calls start in order. */
  run<T>(path: string, call: () => Promise<T>): Promise<T> {
    return this.watch(path, this.#threads === undefined ? call() : this.#runLimited(this.#threads, call))
  }

  async #runLimited<T>(threads: SharedThreads, call: () => Promise<T>): Promise<T> {
    await new Promise<void>((start) => {
      this.#queue.add(start)
      this.#startQueued(threads)
    })
    try {
      return await call()
    } finally {
      this.#runningCount -= 1
      threads.usedCount -= 1
      this.#startQueued(threads)
    }
  }

  /** A directory takes at most half of the threads that the others leave, so even a second hung one leaves some. */
  #startQueued(threads: SharedThreads): void {
    for (const start of this.#queue) {
      if (this.#runningCount > 0 && this.#runningCount + 2 > threads.count - threads.usedCount) return
      this.#queue.delete(start)
      this.#runningCount += 1
      threads.usedCount += 1
      start()
    }
  }
}
