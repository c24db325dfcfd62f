import type { PartitionOffset, TopicPartition } from '../define/connector.ts'
import type { SinkRecord } from '../record.ts'

export function positionOf(record: SinkRecord): PartitionOffset {
  return { topic: record.originalTopic, partition: record.originalPartition, offset: record.originalOffset }
}

export function isSamePartition(one: TopicPartition, other: TopicPartition): boolean {
  return one.partition === other.partition && one.topic === other.topic
}

/** Lowers the offsets of a commit, so that a restart reads the held records again. */
export function holdBack(offsets: readonly PartitionOffset[], held: readonly PartitionOffset[]): PartitionOffset[] {
  return offsets.map((one) => ({
    ...one,
    offset: held.reduce((least, at) => (isSamePartition(one, at) ? Math.min(least, at.offset) : least), one.offset),
  }))
}
