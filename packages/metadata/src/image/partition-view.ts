import { errorCodes } from '@ottla/protocol'
import { isOnline } from './directories.ts'
import type { BrokerImage, EndpointImage, MetadataImage, PartitionImage } from './image.ts'

/** A partition as it appears in Metadata and DescribeTopicPartitions responses. */
export interface PartitionView {
  readonly errorCode: number
  readonly partitionIndex: number
  readonly leaderId: number
  readonly leaderEpoch: number
  readonly replicaNodes: number[]
  readonly isrNodes: number[]
  readonly offlineReplicas: number[]
  readonly eligibleLeaderReplicas: number[]
  readonly lastKnownElr: number[]
}

type KnownBrokers = Pick<MetadataImage, 'brokers'>

export interface ViewOptions {
  readonly image: KnownBrokers
  /** The unfenced brokers that have the request's listener; see `liveBrokerIds`. */
  readonly live: ReadonlySet<number>
  /** True for Metadata v0, which omits unavailable replicas and returns REPLICA_NOT_AVAILABLE. */
  readonly hasLiveReplicasOnly?: boolean
  /** True from Metadata v6, which returns LISTENER_NOT_FOUND if the leader lacks the request's listener. */
  readonly saysListenerNotFound?: boolean
}

/** Returns a broker's endpoint for a listener, or undefined if the broker is fenced or has no such listener. */
export function liveEndpoint(image: KnownBrokers, brokerId: number, listenerName: string): EndpointImage | undefined {
  const broker = image.brokers.get(brokerId)
  return broker === undefined || broker.isFenced ? undefined : endpointOf(broker, listenerName)
}

export function endpointOf(node: Pick<BrokerImage, 'endpoints'>, listenerName: string): EndpointImage | undefined {
  return node.endpoints.find(({ name }) => name === listenerName)
}

export function partitionView(partition: PartitionImage, partitionIndex: number, options: ViewOptions): PartitionView {
  const { image, live, hasLiveReplicasOnly = false } = options
  // The lists of the image are shared, because a response may have tens of thousands of partitions and only reads them.
  const listed = (ids: readonly number[]) =>
    hasLiveReplicasOnly ? ids.filter((id) => live.has(id)) : (ids as number[])
  const replicaNodes = listed(partition.replicas)
  const isrNodes = listed(partition.isr)
  const hasLeader = live.has(partition.leader)
  const isComplete = replicaNodes.length === partition.replicas.length && isrNodes.length === partition.isr.length
  return {
    errorCode: hasLeader
      ? isComplete
        ? errorCodes.NONE
        : errorCodes.REPLICA_NOT_AVAILABLE
      : missingLeaderCode(partition, options),
    partitionIndex,
    leaderId: hasLeader ? partition.leader : -1,
    leaderEpoch: partition.leaderEpoch,
    replicaNodes,
    isrNodes,
    offlineReplicas: partition.replicas.filter((id, index) => {
      const broker = image.brokers.get(id)
      return !live.has(id) || !isOnline(broker!.directoryIds, partition.directories[index]!)
    }),
    eligibleLeaderReplicas: partition.eligibleLeaderReplicas as number[],
    lastKnownElr: partition.lastKnownElr as number[],
  }
}

function missingLeaderCode(partition: PartitionImage, { image, saysListenerNotFound = false }: ViewOptions): number {
  const isKnown = image.brokers.has(partition.leader)
  return isKnown && saysListenerNotFound ? errorCodes.LISTENER_NOT_FOUND : errorCodes.LEADER_NOT_AVAILABLE
}

/** Returns the brokers that are advertised to clients: those that are unfenced and have the client's listener. */
export function liveBrokers(
  image: KnownBrokers,
  listenerName: string,
): { broker: BrokerImage; endpoint: EndpointImage }[] {
  return [...image.brokers.values()].flatMap((broker) => {
    const endpoint = broker.isFenced ? undefined : endpointOf(broker, listenerName)
    return endpoint === undefined ? [] : [{ broker, endpoint }]
  })
}

export function liveBrokerIds(image: KnownBrokers, listenerName: string): ReadonlySet<number> {
  return new Set(liveBrokers(image, listenerName).map(({ broker }) => broker.id))
}
