import { rejectMisspelt } from '../option-names.ts'
import type { InstanceView } from '../runtime/instance-view.ts'
import type { StateStore } from '../state/state-store.ts'
import type { StoreEntry } from '../topology/topology-parts.ts'
import { QueryError } from './query-error.ts'
import type { QueryableStoreType } from './queryable-store-types.ts'

/** Options of `KafkaStreams.store`. */
export interface StoreQueryOptions {
  /** The partition to read. The default is all partitions on this instance. */
  readonly partition?: number | undefined
  /** Also reads standbys and partitions that are still restoring. */
  readonly staleStores?: boolean | undefined
}

/** Returns the store's definition. Throws unless the topology has the store and the application is running. */
export function requireStore(view: InstanceView, name: string): StoreEntry {
  const { topology, state } = view
  const entry = topology.stores.get(name)
  if (entry === undefined) {
    const known = [...topology.stores.keys()].join(', ') || 'none'
    throw new QueryError('unknown-store', `the topology has no store ${name}; its stores are: ${known}`)
  }
  if (state === 'running' || state === 'rebalancing' || view.isFinishingCalls) return entry
  if (state === 'created') throw new QueryError('not-started', `the store ${name} cannot be queried before start()`)
  throw new QueryError('stopped', `the store ${name} cannot be queried: the state of the application is ${state}`)
}

export function openStore<View>(
  view: InstanceView,
  name: string,
  type: QueryableStoreType<View>,
  options: StoreQueryOptions = {},
): View {
  rejectMisspelt('store', options, ['partition', 'staleStores'])
  const { builder } = requireStore(view, name)
  if (!type.accepts(builder)) throw new QueryError('wrong-type', `${name} is not a ${type.name}`)
  return type.create(builder, () => readableStores(view, name, options))
}

function readableStores(view: InstanceView, name: string, { partition, staleStores }: StoreQueryOptions): StateStore[] {
  const { isGlobal } = requireStore(view, name)
  const locals = view
    .localStores(name, partition)
    .filter((local) => isGlobal || partition === undefined || local.partition === partition)
    .filter(({ role }) => staleStores || role !== 'standby')
  const subject = partition === undefined ? `the store ${name}` : `partition ${partition} of the store ${name}`
  // During a rebalance or a stop only some partitions may be open, so an existing key could appear to be missing.
  const mayBeIncomplete = view.state !== 'running' && !isGlobal && partition === undefined
  if (!staleStores && (mayBeIncomplete || locals.some(({ role }) => role === 'restoring'))) {
    throw new QueryError('rebalancing', `${subject} is being assigned or restored`)
  }
  if (locals.length === 0) throw new QueryError('migrated', `${subject} is not on this instance`)
  return locals.sort((a, b) => a.partition - b.partition).map(({ store }) => store)
}
