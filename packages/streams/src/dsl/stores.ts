import type { Serde } from '@ottla/client'
import { type Duration, toMs } from '../duration.ts'
import { StreamsError } from '../errors.ts'
import type { Graph } from '../graph/graph.ts'
import { KeyValueTableStore } from '../state/key-value-table-store.ts'
import type { StoreBuilder } from '../state/store-builder.ts'
import type { TableStore } from '../state/table-store.ts'
import type { StoreFormat } from '../state/value-form.ts'
import { versionedKeyValueStore } from '../state/versioned-store.ts'
import type { Topology } from '../topology/topology.ts'
import type { Materialized } from './options.ts'

/** Whether the program said anything of how to keep a table. */
export function isMaterialized(options: object): boolean {
  const { store, key, value, isInMemory, isCached, logging, retention, maxEntries } = options as Materialized<
    never,
    never
  >
  return [store, key, value, isInMemory, isCached, logging, retention, maxEntries].some(
    (option) => option !== undefined,
  )
}

/** How far back a table knows what its values were. */
export function historyOf({ history }: { readonly history?: Duration | undefined }): number | undefined {
  return history === undefined ? undefined : toMs(history, 'the history of a table')
}

/** The name that the program gave the store, or the next one of that prefix. */
export function storeNameOf(graph: Graph, prefix: string, options: { readonly store?: string | undefined }): string {
  return options.store ?? graph.nameStore(prefix)
}

/** A store for the values of a table; `part` has the serdes that stand in where the program names none. */
export function tableStore<K, V>(
  topology: Topology,
  name: string,
  options: Materialized<K, V>,
  part: { readonly key: Serde<K> | undefined; readonly value: Serde<V> | undefined },
): StoreBuilder<TableStore<K, V>> {
  const store = {
    ...options,
    isInMemory: options.isInMemory ?? topology.storeDefaults.isInMemory,
    key: topology.serdeFor(`the store ${name}`, 'key', options.key ?? part.key) as Serde<K>,
    value: topology.serdeFor(`the store ${name}`, 'value', options.value ?? part.value) as Serde<V>,
  }
  const { history } = options
  if (history !== undefined) refuseMaxEntries(name, options)
  return history === undefined
    ? KeyValueTableStore.builder(name, store, formatOf(topology, store))
    : versionedKeyValueStore(name, Object.assign({ history }, store))
}

/** As in Kafka, `dsl.store.format` does not apply to stores in memory. */
export function formatOf(
  topology: Topology,
  { isInMemory }: { readonly isInMemory?: boolean | undefined },
): StoreFormat | undefined {
  return isInMemory ? undefined : topology.storeDefaults.format
}

export function refuseMaxEntries(store: string, { maxEntries }: { readonly maxEntries?: number | undefined }): void {
  if (maxEntries === undefined) return
  throw new StreamsError('topology', `${store}: a store with windows or a history cannot have maxEntries`)
}
