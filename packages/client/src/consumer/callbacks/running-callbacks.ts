import type { Clock } from '@ottla/platform'
import { OwnCaller } from './own-caller.ts'

/** Detects an `onRevoked` that awaits `close` or `assign`, which would in turn wait for that callback. */
export class RunningCallbacks {
  readonly #clock: Clock
  readonly #caller = new OwnCaller()
  readonly #onBlocked = new Set<() => void>()

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** Calls `callback` in a microtask. `blocked` resolves if it awaits a result of `join`. */
  start(callback: () => Promise<void>): { readonly ended: Promise<void>; readonly blocked: Promise<void> } {
    let onBlocked!: () => void
    const blocked = new Promise<void>((resolve) => {
      onBlocked = resolve
    })
    this.#onBlocked.add(onBlocked)
    const forget = () => void this.#onBlocked.delete(onBlocked)
    const onFailed = (error: unknown) => {
      forget()
      throw error
    }
    return { ended: Promise.resolve().then(() => this.#caller.awaitHandler(callback(), forget, onFailed)), blocked }
  }

  /** Returns the promise that the application gets for `work`. */
  join(work: Promise<void>): Promise<void> {
    return this.#onBlocked.size === 0 ? work : Promise.all([work, this.#findBlocked()]).then(() => undefined)
  }

  async #findBlocked(): Promise<void> {
    if ((await this.#caller.find(this.#clock)) === 'handler') for (const notify of this.#onBlocked) notify()
  }
}
