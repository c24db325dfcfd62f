import type { Serde } from '@ottla/client'
import { partitionForKey } from '@ottla/protocol'
import type { RecordHeader } from '@ottla/protocol/record'
import { StreamsError } from '../errors.ts'
import { rejectMisspelt } from '../option-names.ts'
import type { HostInfo, HostPartitions, InstanceView } from '../runtime/instance-view.ts'
import { serialize } from '../serde-calls.ts'
import { requireStore } from './local-store.ts'
import { QueryError } from './query-error.ts'
import { GLOBAL_PARTITION } from './state-query.ts'

type TopicPartitions = HostPartitions['active']

/** The stores and partitions that one instance hosts. Only instances with an `applicationServer` are listed. */
export interface StreamsMetadata {
  /** The `application.server` of the instance. */
  readonly hostInfo: HostInfo
  /** The stores of its active tasks. */
  readonly stateStoreNames: readonly string[]
  /** The input partitions of its active tasks. */
  readonly topicPartitions: TopicPartitions
  /** The stores of its standby tasks. */
  readonly standbyStateStoreNames: readonly string[]
  /** The input partitions of its standby tasks. */
  readonly standbyTopicPartitions: TopicPartitions
}

/** The partition of a key and the instances that host it. */
export interface KeyQueryMetadata {
  /**
   * The host of the active task. Undefined while the partition is moving, or if its instance has no
   * `applicationServer`.
   */
  readonly activeHost: HostInfo | undefined
  /** The instances that have a standby copy of the key. */
  readonly standbyHosts: readonly HostInfo[]
  /** The key's partition, or -1 for a global store. */
  readonly partition: number
}

/** How the input topic of a store is partitioned. The default is murmur2 over the bytes from the store's key serde. */
export interface KeyPartitioning<K> {
  /** The serde with which the input topic's keys are written. */
  readonly serde?: Serde<K> | undefined
  /** Returns the partition of a key, if the input topic is not partitioned by the default hash. */
  readonly partitioner?: ((key: K, partitionCount: number, headers: readonly RecordHeader[]) => number) | undefined
  /** The headers of the key's records, if the serde or the partitioner reads them. */
  readonly headers?: readonly RecordHeader[] | undefined
}

export function metadataForAllClients(view: InstanceView): StreamsMetadata[] {
  const names = [...view.topology.stores.keys()]
  const globals = names.filter((name) => view.topology.stores.get(name)!.isGlobal)
  const storesOf = (partitions: TopicPartitions) => {
    const topics = new Set(partitions.map(({ topic }) => topic))
    return names.filter((name) => view.inputOf(name)?.topics.some((topic) => topics.has(topic)))
  }
  return view.hosts().map(({ host, active, standby }) => ({
    hostInfo: host,
    stateStoreNames: [...storesOf(active), ...globals],
    topicPartitions: active,
    standbyStateStoreNames: storesOf(standby),
    standbyTopicPartitions: standby,
  }))
}

export function metadataForStore(view: InstanceView, store: string): StreamsMetadata[] {
  requireStore(view, store)
  return metadataForAllClients(view).filter(
    (one) => one.stateStoreNames.includes(store) || one.standbyStateStoreNames.includes(store),
  )
}

/** Finds the partition and hosts of a key. Asynchronous because the key serde may have to contact a schema registry. */
export async function metadataForKey<K>(
  view: InstanceView,
  store: string,
  key: K,
  partitioning: KeyPartitioning<K> = {},
): Promise<KeyQueryMetadata> {
  rejectMisspelt('queryMetadataForKey', partitioning, ['serde', 'partitioner', 'headers'])
  const { isGlobal, builder } = requireStore(view, store)
  if (isGlobal) return hostsOf(view, store, GLOBAL_PARTITION)
  const { topics, partitionCount } = requireInput(view, store)
  const { partitioner, headers = [], serde = builder.queryable?.key } = partitioning
  if (partitioner !== undefined) return hostsOf(view, store, partitioner(key, partitionCount, headers))
  if (serde === undefined)
    throw new StreamsError('serde', `finding a key of the store ${store} needs a serde or a partitioner`)
  const bytes = await serialize(serde, key, { topic: topics[0]!, part: 'key' }, [...headers])
  if (bytes === null) throw new StreamsError('serde', `a null key has no partition in the store ${store}`)
  return hostsOf(view, store, partitionForKey(bytes, partitionCount))
}

export function partitionsOf(view: InstanceView, store: string): number[] {
  if (requireStore(view, store).isGlobal) return [GLOBAL_PARTITION]
  const { partitionCount } = requireInput(view, store)
  const partitions: number[] = []
  while (partitions.length < partitionCount) partitions.push(partitions.length)
  return partitions
}

export function hostsOf(view: InstanceView, store: string, partition: number): KeyQueryMetadata {
  if (requireStore(view, store).isGlobal) return { activeHost: view.host, standbyHosts: [], partition }
  const { topics } = requireInput(view, store)
  const hasPartition = (partitions: TopicPartitions) =>
    partitions.some((one) => one.partition === partition && topics.includes(one.topic))
  const hosts = view.hosts()
  return {
    activeHost: hosts.find(({ active }) => hasPartition(active))?.host,
    standbyHosts: hosts.filter(({ standby }) => hasPartition(standby)).map(({ host }) => host),
    partition,
  }
}

function requireInput(view: InstanceView, store: string): NonNullable<ReturnType<InstanceView['inputOf']>> {
  const input = view.inputOf(store)
  if (input !== undefined && input.partitionCount > 0) return input
  throw new QueryError('rebalancing', `the partitions of the store ${store} are not known yet`)
}
