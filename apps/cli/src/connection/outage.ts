import { setTimeout } from 'node:timers/promises'
import { isRetriableError } from '@ottla/client'
import { explain } from '../errors/report.ts'
import { printNotice } from '../output/status-line.ts'

/**
 * Client options for commands that retry through outages. The client retries silently for this long before the outage
 * is reported.
 */
export const outageClientOptions = { retryTimeoutMs: 5_000 }

/** The backoff between attempts, so that immediate failures do not cause a busy loop. */
const BACKOFF_MS = 50

export interface OutageOptions {
  /** How long to keep retrying an operation that fails with this error. */
  readonly limitMs: (error: unknown) => number
  readonly stop?: AbortSignal
}

/**
 * Retries operations while a broker is unavailable. Reports the error once the client's own retries are exhausted, and
 * reports the recovery. A command shares one instance between its concurrent operations, so that each outage is
 * reported once.
 */
export class Outage {
  readonly #options: OutageOptions
  /** The number of operations that have failed and are being retried. */
  #failing = 0

  constructor(options: OutageOptions) {
    this.#options = options
  }

  /** Repeats `attempt` while it fails with retriable errors. Rejects with the last error at the time limit. */
  async retry<T>(attempt: () => Promise<T>): Promise<T> {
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
        await setTimeout(BACKOFF_MS)
      }
    }
  }

  /** Records a failure of an operation that the caller retries itself. Call `end` when it succeeds. */
  begin(error: unknown): void {
    this.#failing += 1
    if (this.#failing === 1) printNotice(`ottla: ${explain(error).text}\nottla: trying again ...`)
  }

  end(): void {
    this.#failing -= 1
    if (this.#failing === 0) printNotice('ottla: recovered')
  }
}
