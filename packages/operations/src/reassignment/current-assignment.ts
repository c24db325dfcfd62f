import { type Client, succeeded, type TopicPartition } from '@ottla/client'
import { InputError } from '@ottla/record-io'
import { partitionName, sortPartitions } from '../partition-order.ts'
import { ANY_DIRECTORY, type PlannedPartition } from './plan.ts'
import { StoredReplicas } from './stored-replicas.ts'

/** Returns the current replicas of these partitions, sorted. Throws if a partition does not exist. */
export async function currentAssignment(
  { admin }: Client,
  partitions: readonly TopicPartition[],
): Promise<PlannedPartition[]> {
  const topics = [...new Set(partitions.map(({ topic }) => topic))]
  const found = new Map(succeeded(await admin.topics.describe(topics)).map((topic) => [topic.topic, topic.partitions]))
  return sortPartitions(partitions).map((one) => {
    const { topic, partition } = one
    const replicas = found.get(topic)?.find((other) => other.partition === partition)?.replicas
    if (replicas === undefined) throw new InputError(`there is no partition ${partitionName(one)}`)
    return { topic, partition, replicas }
  })
}

/** Returns the current replicas of all partitions of these topics. */
export async function topicAssignment({ admin }: Client, topics: readonly string[]): Promise<PlannedPartition[]> {
  const found = succeeded(await admin.topics.describe(topics))
  return sortPartitions(
    found.flatMap(({ topic, partitions }) =>
      partitions.map(({ partition, replicas }) => ({ topic, partition, replicas })),
    ),
  )
}

/** Adds each replica's log directory to an assignment, so that it can serve as a rollback plan. */
export async function withLogDirs(client: Client, places: readonly PlannedPartition[]): Promise<PlannedPartition[]> {
  const stored = await StoredReplicas.of(
    client,
    places.flatMap(({ replicas }) => replicas),
    places,
  )
  return places.map((place) => ({
    ...place,
    logDirs: place.replicas.map((id) => stored.get(id, place)?.directory ?? ANY_DIRECTORY),
  }))
}
