import type { InstanceView } from '../runtime/instance-view.ts'
import { openStore, type StoreQueryOptions } from './local-store.ts'
import { type DistributedQuery, queryInstances } from './query-routes.ts'
import type { QueryableStoreType } from './queryable-store-types.ts'
import { runQuery, type StateQueryRequest, type StateQueryResult } from './state-query.ts'
import {
  type KeyPartitioning,
  type KeyQueryMetadata,
  metadataForAllClients,
  metadataForKey,
  metadataForStore,
  partitionsOf,
  type StreamsMetadata,
} from './streams-metadata.ts'

/** Gives the query server access to an instance, without making the view part of the public API. */
export const instanceView: unique symbol = Symbol.for('ottla.streams.instanceView')

/** The interactive queries of `KafkaStreams` and `TopologyTestDriver`. */
export abstract class Queryable {
  abstract [instanceView](): InstanceView

  /**
   * Returns a read-only view of a store's partitions on this instance. The view stays valid across rebalances. Throws a
   * `QueryError` if the store is not available.
   *
   * @example
   * ```ts
   * import { type KafkaStreams, QueryableStoreTypes } from '@ottla/streams'
   *
   * declare const app: KafkaStreams
   * const count = app.store('counts', QueryableStoreTypes.keyValueStore<string, number>()).get('kafka')
   * ```
   */
  store<View>(name: string, type: QueryableStoreType<View>, options?: StoreQueryOptions): View {
    return openStore(this[instanceView](), name, type, options)
  }

  /** Runs a query on the local partitions of a store. Each partition has its own result or failure. */
  query<R>(request: StateQueryRequest<R>): StateQueryResult<R> {
    return runQuery(this[instanceView](), request)
  }

  /**
   * Runs a query on the instances that host the partitions of a store, and yields their results. It fails with a
   * retriable `QueryError` while a partition has no instance.
   *
   * @example
   * ```ts
   * import { type HostInfo, type KafkaStreams, QueryableStoreTypes } from '@ottla/streams'
   *
   * declare const app: KafkaStreams
   * declare function askInstance(host: HostInfo, partitions: readonly number[]): AsyncIterable<number>
   * const type = QueryableStoreTypes.keyValueStore<string, number>()
   * const countKeys = (partition: number) => app.store('counts', type, { partition }).approximateNumEntries()
   * const sizes = app.queryInstances({
   *   store: 'counts',
   *   read: ({ host, partitions }) => (host === undefined ? partitions.map(countKeys) : askInstance(host, partitions)),
   * })
   * for await (const size of sizes) console.log(size)
   * ```
   */
  queryInstances<T>(query: DistributedQuery<T>): AsyncGenerator<T> {
    return queryInstances(this[instanceView](), query)
  }

  /** Returns the partitions of a store on all instances. */
  partitionsOfStore(store: string): number[] {
    return partitionsOf(this[instanceView](), store)
  }

  /** Returns the partition of a key and the instances that host it. */
  queryMetadataForKey<K>(store: string, key: K, partitioning?: KeyPartitioning<K>): Promise<KeyQueryMetadata> {
    return metadataForKey(this[instanceView](), store, key, partitioning)
  }

  /** Returns the instances that host an active or standby partition of a store. */
  streamsMetadataForStore(store: string): StreamsMetadata[] {
    return metadataForStore(this[instanceView](), store)
  }

  /** Returns all instances that have an `applicationServer`, with their stores and partitions. */
  metadataForAllStreamsClients(): StreamsMetadata[] {
    return metadataForAllClients(this[instanceView]())
  }
}
