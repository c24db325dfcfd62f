import type { Uuid } from '@ottla/protocol'
import type { TopicPartitions } from '../consumer/partitions.ts'

export function unionOf(sets: Iterable<TopicPartitions>): TopicPartitions {
  const union = new Map<Uuid, Set<number>>()
  for (const set of sets) {
    for (const [topicId, partitions] of set) for (const partition of partitions) addTo(union, topicId, partition)
  }
  return union
}

export function without(set: TopicPartitions, others: TopicPartitions): TopicPartitions {
  return filtered(set, (topicId, partition) => others.get(topicId)?.has(partition) !== true)
}

export function filtered(set: TopicPartitions, isKept: (topicId: Uuid, partition: number) => boolean): TopicPartitions {
  const kept = new Map<Uuid, Set<number>>()
  for (const [topicId, partitions] of set) {
    for (const partition of partitions) if (isKept(topicId, partition)) addTo(kept, topicId, partition)
  }
  return kept
}

export function addTo(set: Map<Uuid, Set<number>>, topicId: Uuid, partition: number): void {
  set.set(topicId, (set.get(topicId) ?? new Set<number>()).add(partition))
}

/** Returns the partition numbers from 0 to `count - 1`. */
export function allPartitions(count: number): Set<number> {
  return new Set(Array.from({ length: count }, (_, partition) => partition))
}
