import type { TopicPartition } from '@ottla/client'

/** Formats a partition as `orders-0`. */
export function partitionName({ topic, partition }: TopicPartition): string {
  return `${topic}-${partition}`
}

/** Compares strings by UTF-16 code units, like Java and therefore Kafka's tools. */
export function compareText(left: string, right: string): number {
  return left < right ? -1 : Number(left > right)
}

/** Compares by topic, then by partition number. */
export function comparePartitions(left: TopicPartition, right: TopicPartition): number {
  return compareText(left.topic, right.topic) || left.partition - right.partition
}

export function sortPartitions<One extends TopicPartition>(partitions: Iterable<One>): One[] {
  return [...partitions].sort(comparePartitions)
}

export function groupByTopic<One extends TopicPartition>(partitions: Iterable<One>): Map<string, One[]> {
  const topics = new Map<string, One[]>()
  for (const one of partitions) {
    const known = topics.get(one.topic)
    if (known === undefined) topics.set(one.topic, [one])
    else known.push(one)
  }
  return topics
}
