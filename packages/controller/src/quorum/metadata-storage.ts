import type { Clock, Timer } from '@ottla/platform'
import { StorageError } from '@ottla/storage'

/** Whether this node can store the metadata log. While it cannot, the cluster moves on and the image of this node goes stale. */
export class MetadataStorage {
  readonly #clock: Clock
  readonly #listeners = new Set<() => void>()
  #failure: Error | undefined

  constructor(clock: Clock) {
    this.#clock = clock
  }

  get failure(): Error | undefined {
    return this.#failure
  }

  /** The failure without paths, for a readiness probe. */
  get reason(): string | undefined {
    const failure = this.#failure
    if (failure === undefined) return undefined
    return `the metadata log cannot be stored${failure instanceof StorageError ? `: ${failure.told}` : ''}`
  }

  /** Takes the cause of a failed write, or `undefined` after a successful one. */
  report(error: unknown): void {
    const wasFailing = this.#failure !== undefined
    this.#failure = error === undefined || error instanceof Error ? error : new Error(String(error))
    if (wasFailing !== (error !== undefined)) for (const listener of [...this.#listeners]) listener()
  }

  /**
   * Calls `onFailure` when a failure has lasted for `afterMs`, and `onRecovery` whenever there is none any more.
   * Returns the function that ends the watch.
   */
  watch(afterMs: number, onFailure: (error: Error) => void, onRecovery?: () => void): () => void {
    let timer: Timer | undefined
    const check = () => {
      timer?.cancel()
      const failure = this.#failure
      if (failure === undefined) onRecovery?.()
      else timer = this.#clock.setTimer(afterMs, () => onFailure(this.#failure ?? failure))
    }
    this.#listeners.add(check)
    check()
    return () => {
      this.#listeners.delete(check)
      timer?.cancel()
    }
  }
}
