import type { Clock, Timer } from '@ottla/platform'
import { StorageError } from '@ottla/storage'

/**
 * Tracks whether this node can write its copy of the metadata log. While it cannot, the cluster continues and this
 * node's image becomes stale.
 */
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

  /** Describes the failure without file paths, for the readiness probe. */
  get reason(): string | undefined {
    const failure = this.#failure
    if (failure === undefined) return undefined
    return `the metadata log cannot be stored${failure instanceof StorageError ? `: ${failure.clientMessage}` : ''}`
  }

  /** Records the result of a write: its error, or `undefined` if it succeeded. */
  report(error: unknown): void {
    const wasFailing = this.#failure !== undefined
    this.#failure = error === undefined || error instanceof Error ? error : new Error(String(error))
    if (wasFailing !== (error !== undefined)) for (const listener of [...this.#listeners]) listener()
  }

  /**
   * Calls `onFailure` when a failure has lasted for `afterMs`, and `onRecovery` whenever the storage is healthy.
   * Returns a function that stops watching.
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
