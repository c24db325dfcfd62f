import type { KafkaError } from '@ottla/protocol'
import { partitionKey, type TopicPartition } from '../../consumer/offsets/topic-partition.ts'
import { describeCode } from '../../errors.ts'

interface PartitionResult {
  readonly errorCode: number
  readonly errorMessage?: string | null
}

/** Returns a lookup by partition for a response that groups its results by topic. */
export function byPartition<Topic, Result>(
  topics: readonly Topic[],
  partitionsOf: (topic: Topic) => readonly (readonly [TopicPartition, Result])[],
): (one: TopicPartition) => Result | undefined {
  const results = new Map(topics.flatMap(partitionsOf).map(([name, result]) => [partitionKey(name), result]))
  return (one) => results.get(partitionKey(one))
}

/** Returns the error in a partition's result, if any. */
export function errorAt({ topic, partition }: TopicPartition, result: PartitionResult): KafkaError | undefined {
  return describeCode(result.errorCode, `${topic}-${partition}`, result.errorMessage)
}

/** Copies only the `topic` and `partition` fields of an object. */
export function nameOf({ topic, partition }: TopicPartition): TopicPartition {
  return { topic, partition }
}
