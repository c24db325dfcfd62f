import type { Client } from '../../client.ts'
import { partitionMetadataOf } from '../partition-metadata.ts'
import type { BrokerMetadata } from '../types/assigner.ts'

/** Converts the cached metadata to KafkaJS's format. */
export function brokerMetadata({ cluster }: Client): BrokerMetadata {
  const { brokers, topics } = cluster.metadata
  return {
    brokers: [...brokers.values()].map(({ id: nodeId, host, port, rack }) => {
      return { nodeId, host, port, ...(rack !== null && { rack }) }
    }),
    topicMetadata: [...topics.values()].map((topic) => {
      const { name, isInternal } = topic
      return { topicErrorCode: 0, topic: name, isInternal, partitionMetadata: partitionMetadataOf(topic) }
    }),
  }
}
