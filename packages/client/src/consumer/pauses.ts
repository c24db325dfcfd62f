import type { AssignedPartition } from './fetch/assigned-partition.ts'
import { partitionKey, type TopicPartition } from './offsets/topic-partition.ts'

/** The options of `consumer.pause`. */
export interface PauseOptions {
  /**
   * Keeps the pause until `resume` even if the partitions move to another member and return later. They need not be assigned
   * at the moment.
   */
  readonly isSticky?: boolean | undefined
}

/**
 * Remembers which partitions are paused across rebalances, because a rebalance discards the state of every partition
 * that it revokes.
 */
export class Pauses {
  #isAll = false
  readonly #places = new Map<string, { readonly isSticky: boolean }>()

  add(partitions: readonly TopicPartition[], { isSticky = false }: PauseOptions): void {
    for (const place of partitions.map(partitionKey)) {
      this.#places.set(place, { isSticky: isSticky || this.#places.get(place)?.isSticky === true })
    }
  }

  /** Also pauses the partitions that are assigned later, until the next `remove` or `clear`. */
  addAll(assigned: readonly TopicPartition[], options: PauseOptions): void {
    this.#isAll = true
    this.add(assigned, options)
  }

  remove(partitions: readonly TopicPartition[]): void {
    if (partitions.length > 0) this.#isAll = false
    for (const partition of partitions) this.#places.delete(partitionKey(partition))
  }

  clear(): void {
    this.#isAll = false
    this.#places.clear()
  }

  /**
   * Applies the pauses to the full assignment after a rebalance. A non-sticky pause ends if its partition has moved
   * away.
   */
  apply(assigned: ReadonlyMap<string, AssignedPartition>): void {
    for (const [place, { isSticky }] of this.#places) if (!isSticky && !assigned.has(place)) this.#places.delete(place)
    if (this.#isAll) this.add([...assigned.values()], {})
    for (const [place, partition] of assigned) partition.setHold('paused', this.#places.has(place))
  }
}
