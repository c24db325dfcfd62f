import type { Client } from '../../client.ts'
import { EARLIEST, LATEST, listOffsets } from '../../consumer/offsets/list-offsets.ts'
import { partitionKey } from '../../consumer/offsets/topic-partition.ts'
import { findCoordinator } from '../../coordinator.ts'
import type { CoreLink } from '../core-link.ts'
import { KafkaJSBrokerNotFound } from '../errors.ts'
import { partitionMetadataOf } from '../partition-metadata.ts'
import { kafkaJSErrorOf } from '../translate-error.ts'
import type { Broker, Cluster } from '../types/assigner.ts'
import { brokerMetadata } from './broker-metadata.ts'
import { brokerView } from './broker-view.ts'

const LOOKUP_MS = 30_000

/** KafkaJS's `Cluster` object for custom assigners. It uses the consumer's connections and metadata. */
export function clusterView(link: CoreLink, { isCommittedOnly }: { readonly isCommittedOnly: boolean }): Cluster {
  const client = (): Client => link.client
  const partitionsOf = (name: string) => {
    const topic = client().cluster.metadata.topic(name)
    return topic === undefined ? [] : partitionMetadataOf(topic)
  }
  const broker = (nodeId: number): Broker => {
    if (!client().cluster.metadata.brokers.has(nodeId)) throw new KafkaJSBrokerNotFound(`Broker ${nodeId} not found`)
    return brokerView(link, nodeId)
  }
  const refresh = async (topics: Iterable<string>): Promise<void> => {
    try {
      await client().cluster.refresh({ topics })
    } catch (error) {
      throw kafkaJSErrorOf(error)
    }
  }
  const known = () => [...client().cluster.metadata.topics.keys()]
  const coordinatorOf = async (groupId: string) => {
    const found = await findCoordinator(await client().anyConnection(), 'group', groupId)
    if (!client().cluster.metadata.brokers.has(found.nodeId)) await refresh([])
    return found.nodeId
  }

  return {
    isConnected: () => link.isConnected,
    connect: async () => void (await link.connect()),
    disconnect: () => link.disconnect(),
    // Nothing to do: a broken connection is reopened on demand.
    removeBroker: () => undefined,
    getNodeIds: () => [...client().cluster.metadata.brokers.keys()],
    metadata: async () => {
      await refresh(known())
      return brokerMetadata(client())
    },
    refreshMetadata: () => refresh(known()),
    refreshMetadataIfNecessary: async () => undefined,
    addTargetTopic: (topic) => refresh([topic]),
    addMultipleTargetTopics: (topics) => refresh(topics),
    findBroker: async ({ nodeId }) => broker(Number(nodeId)),
    findControllerBroker: async () => broker(client().cluster.metadata.controllerId),
    findTopicPartitionMetadata: partitionsOf,
    findLeaderForPartitions(topic, partitions) {
      const leaders: { [leader: string]: number[] } = {}
      for (const { partitionId, leader } of partitionsOf(topic)) {
        if (!partitions.some((one) => Number(one) === partitionId)) continue
        leaders[leader] = [...(leaders[leader] ?? []), partitionId]
      }
      return leaders
    },
    findGroupCoordinator: async ({ groupId }) => broker(await coordinatorOf(groupId)),
    async findGroupCoordinatorMetadata({ groupId }) {
      const nodeId = await coordinatorOf(groupId)
      const { host = '', port = -1 } = client().cluster.metadata.brokers.get(nodeId) ?? {}
      return { errorCode: 0, coordinator: { nodeId, host, port } }
    },
    defaultOffset: ({ fromBeginning }) => (fromBeginning ? EARLIEST : LATEST),
    async fetchTopicsOffset(topics) {
      const wanted = topics.flatMap(({ topic, partitions, fromBeginning, fromTimestamp }) =>
        partitions.map(({ partition }) => ({
          topic,
          partition,
          timestamp: fromTimestamp ?? (fromBeginning ? EARLIEST : LATEST),
        })),
      )
      const found = await listOffsets(client().cluster, wanted, { timeoutMs: LOOKUP_MS, isCommittedOnly })
      return topics.map(({ topic, partitions }) => ({
        topic,
        partitions: partitions.map(({ partition }) => {
          return { partition, offset: String(found.get(partitionKey({ topic, partition }))!.offset) }
        }),
      }))
    },
  }
}
