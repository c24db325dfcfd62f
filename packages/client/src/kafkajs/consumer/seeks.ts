import { partitionKey, type TopicPartition } from '../../consumer/offsets/topic-partition.ts'

/** Seeks that are not applied yet: the partition is not assigned, or its earliest or latest offset is being looked up. */
export class Seeks {
  readonly #offsets = new Map<string, { readonly offset: number }>()

  set(partition: TopicPartition, offset: number): void {
    this.#offsets.set(partitionKey(partition), { offset })
  }

  /**
   * Returns the pending seek. Each `set` creates a new object, so that a lookup can detect that a later seek replaced
   * it.
   */
  get(partition: TopicPartition): { readonly offset: number } | undefined {
    return this.#offsets.get(partitionKey(partition))
  }

  delete(partition: TopicPartition): void {
    this.#offsets.delete(partitionKey(partition))
  }
}
