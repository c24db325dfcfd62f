/** Identifies a partition by topic name and partition number. */
export interface TopicPartition {
  /** The name of the topic. */
  readonly topic: string
  /** The number of the partition, counted from 0. */
  readonly partition: number
}

/** Returns a partition's map key. A topic name cannot contain a space, so the key is unique. */
export function partitionKey({ topic, partition }: TopicPartition): string {
  return `${partition} ${topic}`
}

/** Groups items by topic, as most requests require. */
export function byTopic<One extends TopicPartition, Item>(
  partitions: Iterable<One>,
  itemOf: (one: One) => Item,
): { name: string; partitions: Item[] }[] {
  const topics = new Map<string, { name: string; partitions: Item[] }>()
  for (const one of partitions) {
    const known = topics.get(one.topic)
    if (known === undefined) topics.set(one.topic, { name: one.topic, partitions: [itemOf(one)] })
    else known.partitions.push(itemOf(one))
  }
  return [...topics.values()]
}
