import type { TransactionalProducer } from '../../shard.ts'
import type { CommittedOffset, OffsetKey } from './committed-offset.ts'

/** A group's offsets, by topic and partition. */
export type OffsetsOfGroup = Map<string, Map<number, CommittedOffset>>

/**
 * Holds the committed offsets of groups, and the pending offsets of open transactions. It changes only by replaying
 * records.
 */
export class OffsetStore {
  readonly #committed = new Map<string, OffsetsOfGroup>()
  /** Pending transactional offsets, by producer id and then group. A producer has at most one open transaction. */
  readonly #pending = new Map<number, Map<string, OffsetsOfGroup>>()
  /** The producers with pending offsets in each group. */
  readonly #producersByGroup = new Map<string, Set<number>>()

  /** Returns the ids of all groups with committed or pending offsets. */
  groupIds(): ReadonlySet<string> {
    return new Set([...this.#committed.keys(), ...this.#producersByGroup.keys()])
  }

  /** Returns the number of committed offsets. */
  count(): number {
    let count = 0
    for (const topics of this.#committed.values()) for (const partitions of topics.values()) count += partitions.size
    return count
  }

  ofGroup(groupId: string): ReadonlyMap<string, ReadonlyMap<number, CommittedOffset>> | undefined {
    return this.#committed.get(groupId)
  }

  get({ groupId, topic, partition }: OffsetKey): CommittedOffset | undefined {
    return this.#committed.get(groupId)?.get(topic)?.get(partition)
  }

  hasPending(groupId: string): boolean {
    return this.#producersByGroup.has(groupId)
  }

  hasPendingAt({ groupId, topic, partition }: OffsetKey): boolean {
    const producers = this.#producersByGroup.get(groupId)
    if (producers === undefined) return false
    for (const producerId of producers) {
      if (this.#pending.get(producerId)?.get(groupId)?.get(topic)?.has(partition)) return true
    }
    return false
  }

  /** Lists all partitions for which a group has a committed or pending offset. */
  keysOf(groupId: string): OffsetKey[] {
    const places: OffsetKey[] = []
    for (const [topic, partitions] of this.#committed.get(groupId) ?? []) {
      for (const partition of partitions.keys()) places.push({ groupId, topic, partition })
    }
    for (const producerId of this.#producersByGroup.get(groupId) ?? []) {
      for (const [topic, partitions] of this.#pending.get(producerId)?.get(groupId) ?? []) {
        for (const partition of partitions.keys()) {
          if (this.#committed.get(groupId)?.get(topic)?.has(partition)) continue
          places.push({ groupId, topic, partition })
        }
      }
    }
    return places
  }

  set(place: OffsetKey, offset: CommittedOffset): void {
    put(this.#committed, place, offset)
  }

  /** Deletes a committed offset, and any pending transactional offsets for the same partition. */
  delete(place: OffsetKey): void {
    drop(this.#committed, place)
    for (const producerId of [...(this.#producersByGroup.get(place.groupId) ?? [])])
      this.deletePending(place, producerId)
  }

  setPending(place: OffsetKey, offset: CommittedOffset, { producerId }: TransactionalProducer): void {
    const groups = this.#pending.get(producerId) ?? new Map<string, OffsetsOfGroup>()
    this.#pending.set(producerId, groups)
    put(groups, place, offset)
    const producers = this.#producersByGroup.get(place.groupId) ?? new Set()
    this.#producersByGroup.set(place.groupId, producers.add(producerId))
  }

  deletePending(place: OffsetKey, producerId: number): void {
    const groups = this.#pending.get(producerId)
    if (groups === undefined) return
    drop(groups, place)
    if (!groups.has(place.groupId)) this.#forgetProducer(place.groupId, producerId)
    if (groups.size === 0) this.#pending.delete(producerId)
  }

  /**
   * Commits or discards the pending offsets of a producer's transaction. A non-transactional commit that is later in
   * the log is kept.
   */
  endTransaction({ producerId }: TransactionalProducer, result: 'COMMIT' | 'ABORT'): void {
    const groups = this.#pending.get(producerId)
    if (groups === undefined) return
    this.#pending.delete(producerId)
    for (const [groupId, topics] of groups) {
      this.#forgetProducer(groupId, producerId)
      if (result === 'ABORT') continue
      for (const [topic, partitions] of topics) {
        for (const [partition, offset] of partitions) {
          const place = { groupId, topic, partition }
          const found = this.get(place)
          if (found === undefined || offset.recordOffset > found.recordOffset) this.set(place, offset)
        }
      }
    }
  }

  #forgetProducer(groupId: string, producerId: number): void {
    const producers = this.#producersByGroup.get(groupId)
    producers?.delete(producerId)
    if (producers?.size === 0) this.#producersByGroup.delete(groupId)
  }
}

function put(groups: Map<string, OffsetsOfGroup>, place: OffsetKey, offset: CommittedOffset): void {
  let topics = groups.get(place.groupId)
  if (topics === undefined) {
    topics = new Map()
    groups.set(place.groupId, topics)
  }
  let partitions = topics.get(place.topic)
  if (partitions === undefined) {
    partitions = new Map()
    topics.set(place.topic, partitions)
  }
  partitions.set(place.partition, offset)
}

function drop(groups: Map<string, OffsetsOfGroup>, { groupId, topic, partition }: OffsetKey): void {
  const topics = groups.get(groupId)
  const partitions = topics?.get(topic)
  if (topics === undefined || partitions === undefined) return
  partitions.delete(partition)
  if (partitions.size === 0) topics.delete(topic)
  if (topics.size === 0) groups.delete(groupId)
}
