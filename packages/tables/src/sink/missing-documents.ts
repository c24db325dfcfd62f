import type { SinkRecord } from '@ottla/connect'
import type { Clock } from '@ottla/platform'
import type { RowChange } from '../rows/change-events.ts'
import { toText } from '../rows/scalars.ts'
import { traitsOf } from '../rows/sources.ts'

const WAIT_MS = 30_000
const KEYS_MAX = 100_000

/**
 * Watches MongoDB's updates that have no document. If the source looks documents up, this one has been deleted, and its
 * delete follows. Otherwise the row would stay outdated. A commit therefore waits until the events show which it is.
 */
export class MissingDocuments {
  readonly #clock: Clock
  readonly #sinceMs = new Map<string, number>()
  #hasLookups = false

  constructor(clock: Clock) {
    this.#clock = clock
  }

  get isWaiting(): boolean {
    const [oldestMs = -Infinity] = this.#sinceMs.values()
    return this.#clock.monotonicMs() - oldestMs < WAIT_MS
  }

  observe({ key }: SinkRecord, change: RowChange): void {
    const { kind } = change
    if (kind === 'upsert' && traitsOf(change).hasDocuments && change.differences) {
      this.#hasLookups = true
      this.#sinceMs.clear()
    }
    if (this.#hasLookups || (kind !== 'patch' && this.#sinceMs.size === 0)) return
    const id = toText(key)
    if (kind !== 'patch') this.#sinceMs.delete(id)
    else if (!this.#sinceMs.has(id) && this.#sinceMs.size < KEYS_MAX) this.#sinceMs.set(id, this.#clock.monotonicMs())
  }

  /** Returns the number of updates that had no document and no delete after them. */
  takeCount(): number {
    const count = this.#sinceMs.size
    this.#sinceMs.clear()
    return count
  }
}
