import { errorCodes } from '@ottla/protocol'
import type { TopicMetadata } from '../metadata-snapshot.ts'
import type { PartitionMetadata } from './types/messages.ts'

const known = new WeakMap<TopicMetadata, PartitionMetadata[]>()

/** Converts a topic's partitions to KafkaJS's format. The result is cached until the metadata changes. */
export function partitionMetadataOf(topic: TopicMetadata): PartitionMetadata[] {
  let partitions = known.get(topic)
  if (partitions === undefined) {
    partitions = topic.partitions.map(({ partition, leader, replicas, isr, offlineReplicas }) => ({
      partitionErrorCode: leader < 0 ? errorCodes.LEADER_NOT_AVAILABLE : 0,
      partitionId: partition,
      leader,
      replicas: [...replicas],
      isr: [...isr],
      offlineReplicas: [...offlineReplicas],
    }))
    known.set(topic, partitions)
  }
  return partitions
}
