import type { BrokerConfig } from '@ottla/broker-config'
import { Connection, ConnectionError, type ConnectionProtection } from '@ottla/client/connection'
import { endpointOf, type MetadataImage } from '@ottla/metadata'
import type { Clock, Logger, MemoryPool, Network } from '@ottla/platform'
import type { Uuid } from '@ottla/protocol'
import type { Followers } from '../replica/followers.ts'
import type { Partition } from '../replica/partition.ts'
import type { RemoteRecords } from '../replica/remote-records.ts'
import type { ReplicationCounters } from '../replica/replication-metrics.ts'
import { ReplicationQuota } from '../replica/replication-quota.ts'
import { FollowedPartition } from './followed-partition.ts'
import { ReplicaFetcher } from './replica-fetcher.ts'

export interface ReplicaFetchersOptions {
  readonly network: Network
  /** TLS and SASL for connections to other nodes. */
  readonly protection?: ConnectionProtection
  readonly clock: Clock
  readonly logger: Logger
  readonly config: () => BrokerConfig
  readonly image: () => MetadataImage
  readonly brokerEpoch: () => number
  readonly counters: Pick<ReplicationCounters, 'bytesIn' | 'reassignmentBytesIn'>
  readonly pool?: MemoryPool
  readonly remote?: () => RemoteRecords | undefined
}

/** Assigns this broker's follower replicas to fetchers, with `num.replica.fetchers` connections per leader. */
export class ReplicaFetchers implements Followers {
  readonly #options: ReplicaFetchersOptions
  readonly #fetchers = new Map<string, ReplicaFetcher>()
  readonly #quota: ReplicationQuota
  readonly #followed = new Map<Partition, { readonly followed: FollowedPartition; readonly fetcher: ReplicaFetcher }>()
  #fetchersPerLeader: number
  #isClosed = false

  constructor(options: ReplicaFetchersOptions) {
    this.#options = options
    const { clock, config } = options
    this.#quota = new ReplicationQuota(
      () => clock.monotonicMs(),
      () => config().followerReplicationThrottledRate,
    )
    this.#fetchersPerLeader = options.config().numReplicaFetchers
  }

  /** The largest lag of any follower replica, in committed records. */
  get maxLag(): number {
    let max = 0
    for (const { followed } of this.#followed.values()) max = Math.max(max, followed.lag)
    return max
  }

  /** The number of replicas whose last fetch failed. */
  get failedCount(): number {
    return [...this.#followed.values()].filter(({ followed }) => followed.failureCount > 0).length
  }

  /** Returns a replica's lag, or `undefined` if it is not a follower. */
  lagOf(partition: Partition): number | undefined {
    return this.#followed.get(partition)?.followed.lag
  }

  /** Returns the leaders of the fetchers that have had no response for the given time. */
  findQuietLeaders(quietMs: number): number[] {
    const sinceMs = this.#options.clock.monotonicMs() - quietMs
    return [...this.#fetchers.values()]
      .filter(({ lastResponseMs }) => lastResponseMs < sinceMs)
      .map(({ leaderId }) => leaderId)
  }

  follow(partition: Partition): void {
    const { config } = this.#options
    const { leaderId } = partition
    if (this.#isClosed || leaderId < 0 || leaderId === config().nodeId || this.#followed.has(partition)) return
    if (partition.log.failure !== undefined) return
    const followed = new FollowedPartition(partition)
    const fetcher = this.#fetcherFor(leaderId, numberFor(partition.topicId, partition.partition))
    this.#followed.set(partition, { followed, fetcher })
    fetcher.add(followed)
  }

  leave(partition: Partition): Promise<void> | undefined {
    const found = this.#followed.get(partition)
    if (found === undefined) return undefined
    this.#followed.delete(partition)
    return found.fetcher.remove(found.followed)
  }

  /**
   * Stops fetching for replicas whose log is offline. Otherwise, on an idle partition where no write fails, their
   * fetches would keep them in the ISR. These replicas take no other role until the broker restarts, so no role change
   * has to wait for them to stop.
   */
  leaveOffline(): void {
    for (const partition of [...this.#followed.keys()]) {
      if (partition.log.failure !== undefined) void this.leave(partition)
    }
    this.closeUnused()
  }

  /** Makes the next fetches list the damaged replicas, which an idle fetch session would leave out. */
  reportDamage(): void {
    for (const { followed, fetcher } of this.#followed.values()) if (followed.log.needsCopy) fetcher.listAgain(followed)
  }

  /** Redistributes the partitions over the fetchers after `num.replica.fetchers` changes. */
  async spread(): Promise<void> {
    const { numReplicaFetchers } = this.#options.config()
    if (numReplicaFetchers === this.#fetchersPerLeader) return
    this.#fetchersPerLeader = numReplicaFetchers
    await Promise.all(
      [...this.#followed.keys()].map(async (partition) => {
        await this.leave(partition)
        this.follow(partition)
      }),
    )
    this.closeUnused()
  }

  /** Closes the fetchers that have no partitions left. */
  closeUnused(): void {
    for (const [key, fetcher] of this.#fetchers) {
      if (fetcher.partitionCount > 0) continue
      this.#fetchers.delete(key)
      fetcher.close()
    }
  }

  async close(): Promise<void> {
    this.#isClosed = true
    await Promise.all([...this.#followed.keys()].map((partition) => this.leave(partition)))
    for (const fetcher of this.#fetchers.values()) fetcher.close()
  }

  #fetcherFor(leaderId: number, number: number): ReplicaFetcher {
    const { clock, logger, config, brokerEpoch, counters, remote, pool } = this.#options
    const index = number % this.#fetchersPerLeader
    const key = `${leaderId}/${index}`
    const known = this.#fetchers.get(key)
    if (known !== undefined) return known
    const connect = () => this.#connect(leaderId, index)
    const quota = this.#quota
    const shared = { clock, logger, config: config(), brokerEpoch, quota, counters, remote, pool }
    const fetcher = new ReplicaFetcher({ leaderId, connect, ...shared })
    this.#fetchers.set(key, fetcher)
    return fetcher
  }

  #connect(leaderId: number, index: number): Promise<Connection> {
    const { network, clock, logger, config, image } = this.#options
    const { nodeId, interBrokerListenerName, replicaSocketTimeoutMs: timeoutMs } = config()
    const leader = image().brokers.get(leaderId)
    const endpoint = leader && endpointOf(leader, interBrokerListenerName)
    if (endpoint === undefined) {
      const detail = `broker ${leaderId} has no listener ${interBrokerListenerName}`
      return Promise.reject(new ConnectionError('unreachable', detail))
    }
    return Connection.open({
      ...this.#options.protection,
      network,
      clock,
      logger,
      host: endpoint.host,
      port: endpoint.port,
      responsePool: this.#options.pool,
      clientId: `broker-${nodeId}-fetcher-${index}`,
      connectTimeoutMs: timeoutMs,
      requestTimeoutMs: timeoutMs,
    })
  }
}

/**
 * Hashes a partition to choose its fetcher. The hash spreads both the partitions of one topic and the first partitions
 * of many topics over the fetchers.
 */
function numberFor(topicId: Uuid, partition: number): number {
  let hash = partition
  for (let index = 0; index < topicId.length; index += 1) hash = (hash * 31 + topicId.charCodeAt(index)) >>> 0
  return hash
}
