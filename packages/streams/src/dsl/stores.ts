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
import { checkStepOptions, type Materialized } from './options.ts'

/** Returns whether the user has set any store option. */
export function isMaterialized(options: object): boolean {
  checkStepOptions(options)
  const { store, key, value, isInMemory, isCached, logging, retention, maxEntries } = options as Materialized<
    never,
    never
  >
  return [store, key, value, isInMemory, isCached, logging, retention, maxEntries].some(
    (option) => option !== undefined,
  )
}

/** Returns the history retention of a versioned table in milliseconds. */
export function historyOf({ history }: { readonly history?: Duration | undefined }): number | undefined {
  return history === undefined ? undefined : toMs(history, 'the history of a table')
}

/** Returns the store name that the user chose, or generates one with the prefix. */
export function storeNameOf(graph: Graph, prefix: string, options: { readonly store?: string | undefined }): string {
  checkStepOptions(options)
  return options.store ?? graph.nameStore(prefix)
}

/** Creates the store builder for a table. `part` supplies the serdes that the options leave out. */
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
  if (history !== undefined) rejectMaxEntries(name, options)
  return history === undefined
    ? KeyValueTableStore.builder(name, store, formatOf(topology, store))
    : versionedKeyValueStore(name, Object.assign({ history }, store))
}

/** Returns the store format. As in Kafka, `dsl.store.format` does not apply to in-memory stores. */
export function formatOf(
  topology: Topology,
  { isInMemory }: { readonly isInMemory?: boolean | undefined },
): StoreFormat | undefined {
  return isInMemory ? undefined : topology.storeDefaults.format
}

export function rejectMaxEntries(store: string, { maxEntries }: { readonly maxEntries?: number | undefined }): void {
  if (maxEntries === undefined) return
  throw new StreamsError('topology', `${store}: a store with windows or a history cannot have maxEntries`)
}
