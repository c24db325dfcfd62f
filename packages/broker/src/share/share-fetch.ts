import { type Clock, nextTurn } from '@ottla/platform'
import { KafkaError } from '@ottla/protocol'
import type { DispenseOptions, Portion } from './dispenser.ts'
import type { SharePartition } from './share-partition.ts'

export interface ShareFetchOptions {
  readonly clock: Pick<Clock, 'monotonicMs' | 'setTimer' | 'afterTurn'>
  /** The partitions, in the order in which they are served. */
  readonly partitions: readonly SharePartition[]
  readonly limits: Omit<DispenseOptions, 'isAbandoned' | 'takenCount'>
  readonly maxWaitMs: number
  /** See `ShareSession`. */
  readonly servedTurn: number
  readonly isSessionClosed: () => boolean
}

/** The results of a fetch. Only partitions with records or an error are included. */
export type FetchOutcomes = Map<SharePartition, Portion | KafkaError>

/** One ShareFetch request: acquires records from its partitions, waiting until one of them has some. */
export class ShareFetch {
  readonly #options: ShareFetchOptions
  readonly #outcomes: FetchOutcomes = new Map()
  readonly #deadlineMs: number
  #wake: (() => void) | undefined
  #isEnded = false

  constructor(options: ShareFetchOptions) {
    this.#options = options
    this.#deadlineMs = options.clock.monotonicMs() + options.maxWaitMs
  }

  async run(): Promise<FetchOutcomes> {
    const { clock, partitions } = this.#options
    while (!this.#isAbandoned()) {
      await this.#round()
      const leftMs = this.#deadlineMs - clock.monotonicMs()
      if (this.#outcomes.size > 0 || leftMs <= 0 || this.#isAbandoned()) break
      const isReady = partitions.some((partition) => partition.hasWork || partition.failure !== undefined)
      // Yield to the event loop, so that a long stretch of undeliverable records does not block other requests.
      await (isReady ? nextTurn(clock) : this.#wait(leftMs))
    }
    // Wake the next waiting fetch, because this one may have been woken for a partition from which it took nothing.
    for (const partition of partitions) partition.wakeOne()
    return this.#outcomes
  }

  /** Completes the fetch now, without acquiring more records. */
  end(): void {
    this.#isEnded = true
    this.#wake?.()
  }

  #isAbandoned(): boolean {
    return this.#isEnded || this.#options.isSessionClosed()
  }

  async #round(): Promise<void> {
    const { partitions, limits } = this.#options
    const isAbandoned = () => this.#isAbandoned()
    let { maxRecords, maxBytes } = limits
    for (const partition of partitions) {
      if (partition.hasWork && maxRecords > 0 && maxBytes > 0) {
        try {
          const portion = await partition.acquire({
            ...limits,
            maxRecords,
            maxBytes,
            takenCount: limits.maxRecords - maxRecords,
            isAbandoned,
          })
          if (portion.count > 0) this.#outcomes.set(partition, portion)
          if (portion.isSuspect) break
          maxRecords -= portion.count
          maxBytes -= portion.sizeBytes
        } catch (error) {
          if (!(error instanceof KafkaError)) throw error
          this.#outcomes.set(partition, error)
        }
      }
    }
    // If a partition closed while this fetch was acquiring records, its locks are invalid, so report its error instead
    // of the records.
    for (const partition of partitions) if (partition.failure) this.#outcomes.set(partition, partition.failure)
  }

  #wait(timeoutMs: number): Promise<void> {
    const { clock, partitions } = this.#options
    return new Promise((resolve) => {
      const wake = () => {
        timer.cancel()
        for (const { waiters } of partitions) waiters.delete(wake)
        this.#wake = undefined
        resolve()
      }
      const timer = clock.setTimer(timeoutMs, wake)
      for (const { waiters } of partitions) waiters.set(wake, this.#options.servedTurn)
      this.#wake = wake
    })
  }
}
