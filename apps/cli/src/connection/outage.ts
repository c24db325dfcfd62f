import { setTimeout } from 'node:timers/promises'
import { isRetriableError } from '@ottla/client'
import { explain } from '../errors/report.ts'
import { tell } from '../output/status-line.ts'

/** For the client of a command that outlasts outages: it tries by itself for so long, and then the outage is told. */
export const outlasting = { retryTimeoutMs: 5_000 }

/** Between attempts, for those that fail at once. */
const PAUSE_MS = 50

export interface OutageOptions {
  /** How long to go on trying from the first failure on. */
  readonly limitMs: (error: unknown) => number
  readonly stop?: AbortSignal
}

/**
 * Outlasts the time that a broker is away, and says so: what failed once it has lasted for as long as the client tries by
 * itself, and when it goes on. One for all that a command does at the same time, so that each outage is told once.
 */
export class Outage {
  readonly #options: OutageOptions
  /** Attempts under way that have failed. */
  #failing = 0

  constructor(options: OutageOptions) {
    this.#options = options
  }

  /** Repeats an attempt while it fails with errors that pass; rejects with the last one when the time is up. */
  async outlast<T>(attempt: () => Promise<T>): Promise<T> {
    const { limitMs, stop } = this.#options
    const startMs = performance.now()
    for (let isFirst = true; ; isFirst = false) {
      try {
        const result = await attempt()
        if (!isFirst) this.end()
        return result
      } catch (error) {
        if (!isRetriableError(error) || stop?.aborted || performance.now() - startMs > limitMs(error)) throw error
        if (isFirst) this.begin(error)
        await setTimeout(PAUSE_MS)
      }
    }
  }

  /** To be called for something that fails and is tried again elsewhere, and `end` when it works. */
  begin(error: unknown): void {
    this.#failing += 1
    if (this.#failing === 1) tell(`ottla: ${explain(error).text}\nottla: trying again ...`)
  }

  end(): void {
    this.#failing -= 1
    if (this.#failing === 0) tell('ottla: it works again')
  }
}
