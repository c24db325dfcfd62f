import type { MetadataImage, MetadataPublisher } from '@ottla/metadata'
import type { Metrics } from '@ottla/platform'
import type { QuorumNodeState, RoleName } from '@ottla/raft'
import type { LogDirectory } from '@ottla/storage'
import { metadataMetrics, quorumMetrics, socketMetrics } from './metrics.ts'
import type { FetchSessions } from './replica/fetch-sessions.ts'
import { replicationMetrics } from './replica/replication-metrics.ts'
import type { SocketServer } from './server/socket-server.ts'

export interface ObservedNode {
  readonly nodeId: number
  /** One socket server per role. */
  readonly servers: readonly Pick<SocketServer, 'connectionCount' | 'memory' | 'responses'>[]
  readonly metadata: Pick<MetadataPublisher, 'image'>
  readonly logs: { readonly directories: readonly Pick<LogDirectory, 'failure'>[] }
}

/** Registers the node's gauges. They are computed only when metrics are collected. */
export function observeNode(metrics: Metrics, { nodeId, servers, metadata, logs }: ObservedNode): void {
  const sumOf = (count: (server: ObservedNode['servers'][number]) => number) => () =>
    servers.reduce((sum, server) => sum + count(server), 0)
  metrics.observe(
    socketMetrics.connections,
    sumOf(({ connectionCount }) => connectionCount),
  )
  metrics.observe(
    socketMetrics.requestMemoryUsedBytes,
    sumOf(({ memory }) => memory.usedBytes),
  )
  metrics.observe(
    socketMetrics.responseMemoryUsedBytes,
    sumOf(({ responses }) => responses.usedBytes),
  )
  metrics.observe(
    socketMetrics.requestMemoryAvailableBytes,
    sumOf(({ memory }) => Math.max(0, memory.limitBytes - memory.usedBytes)),
  )

  const count = countsOf(nodeId, () => metadata.image)
  metrics.observe(metadataMetrics.lastAppliedRecordOffset, () => metadata.image.offset)
  metrics.observe(metadataMetrics.topics, () => metadata.image.topicsById.size)
  metrics.observe(metadataMetrics.activeBrokers, () => count().activeBrokers)
  metrics.observe(metadataMetrics.fencedBrokers, () => count().fencedBrokers)
  metrics.observe(metadataMetrics.partitions, () => count().partitions)
  metrics.observe(metadataMetrics.offlinePartitions, () => count().offlinePartitions)
  metrics.observe(metadataMetrics.preferredLeaderImbalance, () => count().preferredLeaderImbalance)
  metrics.observe(replicationMetrics.reassigningPartitions, () => count().reassigningPartitions)
  metrics.observe(
    metadataMetrics.offlineDirectories,
    () => logs.directories.filter(({ failure }) => failure !== undefined).length,
  )
  metrics.observe(metadataMetrics.replicas, () => count().replicas)
  metrics.observe(metadataMetrics.leaders, () => count().leaders)
  metrics.observe(metadataMetrics.underReplicatedPartitions, () => count().underReplicatedPartitions)
}

/** Registers the Raft gauges, which both controllers and brokers have. */
export function observeQuorum(metrics: Metrics, quorum: { readonly state: QuorumNodeState }): void {
  metrics.observe(quorumMetrics.activeControllers, () => (quorum.state.role === 'leader' ? 1 : 0))
  for (const role of roles) {
    metrics.observe(quorumMetrics.state, () => (quorum.state.role === role ? 1 : 0), { state: role })
  }
  metrics.observe(quorumMetrics.leader, () => quorum.state.leaderId)
  metrics.observe(quorumMetrics.epoch, () => quorum.state.epoch)
  metrics.observe(quorumMetrics.vote, () => quorum.state.votedId)
  metrics.observe(quorumMetrics.highWatermark, () => quorum.state.committedOffset)
  metrics.observe(quorumMetrics.logEndOffset, () => quorum.state.endOffset)
  metrics.observe(quorumMetrics.logEndEpoch, () => quorum.state.endEpoch)
  metrics.observe(quorumMetrics.voters, () => quorum.state.voterCount)
  metrics.observe(quorumMetrics.observers, () => quorum.state.observerCount)
}

const roles: readonly RoleName[] = [
  'unattached',
  'prospective',
  'candidate',
  'follower',
  'leader',
  'resigned',
  'observer',
]

export function observeFetchSessions(
  metrics: Metrics,
  fetchSessions: Pick<FetchSessions, 'count' | 'partitionCount'>,
): void {
  metrics.observe(socketMetrics.fetchSessions, () => fetchSessions.count)
  metrics.observe(socketMetrics.fetchSessionPartitions, () => fetchSessions.partitionCount)
}

export function observeReplicas(
  metrics: Metrics,
  replicas: {
    partitions(): Iterable<{ readonly spareReplicas: number | undefined }>
    readonly offlineCount: number
    readonly producerCount: number
  },
  followers: { readonly maxLag: number },
): void {
  const countWhere = (isCounted: (spareReplicas: number) => boolean) => () => {
    let count = 0
    for (const { spareReplicas } of replicas.partitions()) {
      if (spareReplicas !== undefined && isCounted(spareReplicas)) count++
    }
    return count
  }
  metrics.observe(
    metadataMetrics.underMinIsrPartitions,
    countWhere((spare) => spare < 0),
  )
  metrics.observe(
    metadataMetrics.atMinIsrPartitions,
    countWhere((spare) => spare === 0),
  )
  metrics.observe(replicationMetrics.maxLag, () => followers.maxLag)
  metrics.observe(replicationMetrics.offlineReplicas, () => replicas.offlineCount)
  metrics.observe(replicationMetrics.producerIds, () => replicas.producerCount)
}

/**
 * Returns a function that counts brokers and partitions in one pass over the image. Images are immutable, so the last
 * result is cached.
 */
function countsOf(brokerId: number, imageNow: () => MetadataImage): () => ImageCounts {
  let last: { readonly image: MetadataImage; readonly counts: ImageCounts } | undefined
  return () => {
    const image = imageNow()
    if (last?.image !== image) last = { image, counts: countImage(brokerId, image) }
    return last.counts
  }
}

interface ImageCounts {
  activeBrokers: number
  fencedBrokers: number
  partitions: number
  offlinePartitions: number
  replicas: number
  leaders: number
  underReplicatedPartitions: number
  preferredLeaderImbalance: number
  reassigningPartitions: number
}

function countImage(brokerId: number, image: MetadataImage): ImageCounts {
  const counts: ImageCounts = {
    activeBrokers: 0,
    fencedBrokers: 0,
    partitions: 0,
    offlinePartitions: 0,
    replicas: 0,
    leaders: 0,
    underReplicatedPartitions: 0,
    preferredLeaderImbalance: 0,
    reassigningPartitions: 0,
  }
  for (const { isFenced } of image.brokers.values()) counts[isFenced ? 'fencedBrokers' : 'activeBrokers']++
  for (const { partitions } of image.topicsById.values()) {
    for (const { leader, replicas, isr, addingReplicas, removingReplicas } of partitions) {
      counts.partitions++
      if (leader !== replicas[0]) counts.preferredLeaderImbalance++
      if (leader === -1) counts.offlinePartitions++
      if (replicas.includes(brokerId)) counts.replicas++
      if (leader === brokerId) {
        counts.leaders++
        if (isr.length < replicas.length) counts.underReplicatedPartitions++
        if (addingReplicas.length + removingReplicas.length > 0) counts.reassigningPartitions++
      }
    }
  }
  return counts
}
