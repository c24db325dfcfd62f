import type { TopicPartition } from '@ottla/client'

/** `orders-0` */
export function nameOf({ topic, partition }: TopicPartition): string {
  return `${topic}-${partition}`
}

/** By topic, then by number. */
export function inOrder<One extends TopicPartition>(partitions: Iterable<One>): One[] {
  return [...partitions].sort(
    (one, other) =>
      Number(one.topic > other.topic) - Number(one.topic < other.topic) || one.partition - other.partition,
  )
}

/** `broker 1`, `brokers 1,2` */
export function counted(noun: string, items: readonly unknown[]): string {
  return `${noun}${items.length === 1 ? '' : 's'} ${items.join(',')}`
}

export function byTopic<One extends TopicPartition>(partitions: Iterable<One>): Map<string, One[]> {
  const topics = new Map<string, One[]>()
  for (const one of partitions) {
    const known = topics.get(one.topic)
    if (known === undefined) topics.set(one.topic, [one])
    else known.push(one)
  }
  return topics
}
