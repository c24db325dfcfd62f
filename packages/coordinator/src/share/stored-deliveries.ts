import { LAST_OFFSET, OffsetRuns } from './offset-runs.ts'

/** Kafka's codes for the persistent delivery states of a record. The acquired state is never stored. */
export const DeliveryState = { AVAILABLE: 0, ACKNOWLEDGED: 2, ARCHIVING: 3, ARCHIVED: 4 } as const

/** A range of records with the same delivery state and delivery count. */
export interface StateBatch {
  readonly firstOffset: number
  readonly lastOffset: number
  readonly deliveryState: number
  readonly deliveryCount: number
}

/**
 * The state of a batch is packed into one number as `deliveryCount * STATES + deliveryState`, so that the numbers order
 * by delivery count first.
 */
const STATES = 256

/** The stored delivery states of a share partition's records, from its start offset onward. */
export class StoredDeliveries {
  /** -1 until the partition's leader has chosen where to start. */
  startOffset = -1
  readonly #runs = new OffsetRuns()

  get batchCount(): number {
    return this.#runs.runCount
  }

  /**
   * Merges a write into the state. The start offset only grows. For each record, the higher delivery count wins, and
   * then the higher state. A late or duplicate write therefore changes nothing.
   */
  merge(startOffset: number, batches: Iterable<StateBatch>): void {
    this.startOffset = Math.max(this.startOffset, startOffset)
    this.#runs.delete(0, this.startOffset - 1)
    for (const { firstOffset, lastOffset, deliveryState, deliveryCount } of batches) {
      const first = Math.max(firstOffset, this.startOffset, 0)
      const last = Math.min(lastOffset, LAST_OFFSET)
      if (first > last) continue
      const value = deliveryCount * STATES + deliveryState
      const known = this.#runs.from(first)
      // Fast path for a multi-part snapshot, which may repeat hundreds of thousands of known batches.
      if (known !== undefined && known.first <= first && known.last >= last && known.value >= value) continue
      const overlaps = known !== undefined && known.first <= last
      const newer = overlaps ? [...this.#runs.within(first, last)].filter((run) => run.value > value) : []
      this.#runs.set(first, last, value)
      for (const run of newer) this.#runs.set(run.first, run.last, run.value)
    }
  }

  *batches(): Generator<StateBatch> {
    for (const { first, last, value } of this.#runs.within()) {
      const deliveryCount = Math.floor(value / STATES)
      yield { firstOffset: first, lastOffset: last, deliveryState: value - deliveryCount * STATES, deliveryCount }
    }
  }
}
