import type { OffsetToCommit } from '../../consumer/consumer.ts'
import { EARLIEST } from '../../consumer/offsets/list-offsets.ts'
import { KafkaJSNonRetriableError } from '../errors.ts'
import type { Offsets, TopicPartitionOffset, TopicPartitionOffsetAndMetadata } from '../types/messages.ts'

/** Validates and converts an offset for a commit. */
export function offsetToCommit(given: TopicPartitionOffsetAndMetadata): OffsetToCommit {
  const { metadata } = given
  const { topic, partition } = checkedPartition(given)
  const offset = offsetOf(given.offset)
  if (offset < 0) throw new KafkaJSNonRetriableError('Offset must not be a negative number')
  if (metadata !== undefined && metadata !== null && typeof metadata !== 'string') {
    throw new KafkaJSNonRetriableError(`Invalid offset metadata, expected string or null, received ${metadata}`)
  }
  return { topic, partition, offset, metadata: metadata ?? '' }
}

export function coreOffsets({ topics }: Offsets): OffsetToCommit[] {
  return topics.flatMap(({ topic, partitions }) => partitions.map((one) => offsetToCommit({ topic, ...one })))
}

/** Throws for an invalid target of a seek. The offset may be `EARLIEST` or `LATEST`. */
export function checkedSeek(given: TopicPartitionOffset): { topic: string; partition: number; offset: number } {
  const partition = checkedPartition(given)
  const offset = offsetOf(given.offset)
  if (offset < EARLIEST) throw new KafkaJSNonRetriableError('Offset must not be a negative number')
  return { ...partition, offset }
}

function checkedPartition({ topic, partition }: { topic: string; partition: number }) {
  if (!topic) throw new KafkaJSNonRetriableError(`Invalid topic ${topic}`)
  if (Number.isNaN(Number(partition)) || partition === null) {
    throw new KafkaJSNonRetriableError(`Invalid partition, expected a number received ${partition}`)
  }
  return { topic, partition: Number(partition) }
}

export function offsetOf(offset: string): number {
  const number = offset === null || String(offset).trim() === '' ? Number.NaN : Number(offset)
  if (Number.isSafeInteger(number)) return number
  throw new KafkaJSNonRetriableError(`Invalid offset, expected a long received ${offset}`)
}
