import type { RemoteMetadataEvent } from './events.ts'
import { RemotePartition } from './remote-partition.ts'
import { type TopicIdPartition, topicIdPartitionKey } from './remote-segment.ts'

const PARTITION_DELETE_FINISHED = 2

/** The state that results from the records of one partition of `__remote_log_metadata`. */
export class RemoteMetadata {
  /** The offset from which to continue reading. `apply` advances it, and a reader may move it past skipped records. */
  nextOffset: number
  readonly #partitions = new Map<string, RemotePartition>()

  constructor(nextOffset = 0, partitions: Iterable<RemotePartition> = []) {
    this.nextOffset = nextOffset
    for (const each of partitions) this.#partitions.set(topicIdPartitionKey(each.partition), each)
  }

  /** Returns the segments of a topic partition, or `undefined` if it never had any. */
  partition(partition: Omit<TopicIdPartition, 'topic'>): RemotePartition | undefined {
    return this.#partitions.get(topicIdPartitionKey(partition))
  }

  partitions(): IterableIterator<RemotePartition> {
    return this.#partitions.values()
  }

  /**
   * Applies the record at `offset`. Returns false if it has no effect, because it is a duplicate, names a segment that
   * is gone, or has an invalid transition. Former leaders write such records, so they are not errors.
   */
  apply(event: RemoteMetadataEvent, offset: number): boolean {
    this.nextOffset = offset + 1
    if (event.type === 'update') return this.partition(event.partition)?.update(event) ?? false
    if (event.type === 'partition-delete')
      return event.state === PARTITION_DELETE_FINISHED && this.forget(event.partition)
    const { partition } = event.segment
    let state = this.partition(partition)
    if (state === undefined) {
      state = new RemotePartition(partition)
      this.#partitions.set(topicIdPartitionKey(partition), state)
    }
    return state.add(event.segment)
  }

  /** Drops a partition's state, for example after its topic and all its segments were deleted. */
  forget(partition: Omit<TopicIdPartition, 'topic'>): boolean {
    return this.#partitions.delete(topicIdPartitionKey(partition))
  }
}
