import { partitionKey, type TopicPartition } from '../../consumer/offsets/topic-partition.ts'
import type { OffsetsByTopicPartition, TopicOffsets } from '../types/messages.ts'

/** A partition's resolved and committed offsets. Both are the offset of the next message. */
export interface OffsetEntry extends TopicPartition {
  resolved: number
  committed: number
}

/** Tracks the resolved and committed offsets of a consumer's partitions. */
export class OffsetTracker {
  readonly #entries = new Map<string, OffsetEntry>()

  /** Returns a partition's entry, and creates it at `offset` if there is none. */
  open({ topic, partition }: TopicPartition, offset: number): OffsetEntry {
    const place = partitionKey({ topic, partition })
    let entry = this.#entries.get(place)
    if (entry === undefined) {
      entry = { topic, partition, resolved: offset, committed: offset }
      this.#entries.set(place, entry)
    }
    return entry
  }

  /** Whether the entry is still valid. A seek or the loss of the partition invalidates it. */
  isCurrent(entry: OffsetEntry): boolean {
    return this.#entries.get(partitionKey(entry)) === entry
  }

  /** Records a successful commit. */
  setCommitted(partition: TopicPartition, offset: number): void {
    const entry = this.#entries.get(partitionKey(partition))
    if (entry !== undefined) entry.committed = offset
  }

  forget(partitions: readonly TopicPartition[]): void {
    for (const partition of partitions) this.#entries.delete(partitionKey(partition))
  }

  get entries(): OffsetEntry[] {
    return [...this.#entries.values()]
  }

  get uncommitted(): OffsetEntry[] {
    return this.entries.filter(({ resolved, committed }) => resolved !== committed)
  }

  get uncommittedCount(): number {
    let count = 0
    for (const { resolved, committed } of this.#entries.values()) count += Math.max(0, resolved - committed)
    return count
  }
}

/** KafkaJS declares `partition` as a number, but in the offsets that it tracks it is a string. */
export function offsetsByTopic(
  offsets: readonly { readonly topic: string; readonly partition: number; readonly offset: number }[],
): OffsetsByTopicPartition {
  const topics = new Map<string, TopicOffsets>()
  for (const { topic, partition, offset } of offsets) {
    const found = topics.get(topic) ?? { topic, partitions: [] }
    topics.set(topic, found)
    found.partitions.push({ partition: String(partition) as unknown as number, offset: String(offset) })
  }
  return { topics: [...topics.values()] }
}
