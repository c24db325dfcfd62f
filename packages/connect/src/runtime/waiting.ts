import { RetriableError } from '@ottla/connect-data'
import { type Clock, endsWithin, Mutex } from '@ottla/platform'

/** Sleeps for `delayMs`, or until the signal is aborted. An abort does not cause a rejection. */
export async function pause(clock: Clock, delayMs: number, signal: AbortSignal): Promise<void> {
  try {
    await clock.sleep(delayMs, signal)
  } catch (error) {
    if (!signal.aborted) throw error
  }
}

/** Awaits `work` with a timeout. On timeout it throws a RetriableError that names the operation. */
export async function within<T>(
  clock: Clock,
  limit: { readonly timeoutMs: number; readonly what: string },
  work: Promise<T>,
): Promise<T> {
  if (await endsWithin(clock, limit.timeoutMs, work)) return work
  throw new RetriableError(`${limit.what} timed out after ${limit.timeoutMs} ms`)
}

/** A condition variable: callers wait until a predicate holds, and it is checked again on each `notify`. */
export class Changes {
  #waiting: (() => void)[] = []

  notify(): void {
    for (const wake of this.#waiting.splice(0)) wake()
  }

  async until(holds: () => boolean): Promise<void> {
    while (!holds()) await new Promise<void>((resolve) => this.#waiting.push(resolve))
  }
}

/** A mutex per key. Work with the same key runs in order, and work with different keys runs concurrently. */
export class KeyedMutex {
  readonly #mutexes = new Map<string, { readonly mutex: Mutex; count: number }>()

  async run<T>(key: string, work: () => Promise<T>): Promise<T> {
    const entry = this.#mutexes.get(key) ?? { mutex: new Mutex(), count: 0 }
    this.#mutexes.set(key, entry)
    entry.count += 1
    try {
      // Start one tick later, so that the work can itself queue more work under the same key.
      return await entry.mutex.runExclusive(() => Promise.resolve().then(work))
    } finally {
      entry.count -= 1
      if (entry.count === 0) this.#mutexes.delete(key)
    }
  }
}
