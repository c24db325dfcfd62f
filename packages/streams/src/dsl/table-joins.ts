import type { Serde } from '@ottla/client'
import { type Duration, toMs } from '../duration.ts'
import { GraphNode } from '../graph/graph-node.ts'
import type { ValueJoiner } from '../operators/joins/stream-join.ts'
import { TableJoin, type TableJoinKind } from '../operators/joins/table-join.ts'
import { type GlobalTableJoiner, lookingUp } from '../operators/joins/table-lookup.ts'
import type { KeyValueMapper } from '../operators/stateless.ts'
import { synchronousOrNull } from '../operators/synchronous.ts'
import { rejectMisspelt } from '../option-names.ts'
import { JoinBuffer } from '../state/buffers/join-buffer.ts'
import type { StoreBuilder } from '../state/store-builder.ts'
import type { Topology } from '../topology/topology.ts'
import type { Materialized, Named } from './options.ts'
import { historyOf, isMaterialized, storeNameOf, tableStore } from './stores.ts'
import { partitionedForJoin, processorNode, type StreamPart } from './stream-part.ts'
import type { GlobalTablePart, TablePart } from './table-part.ts'

/** Options for a stream-table join. */
export interface Joined<K, V> extends Named {
  /** The serde of the keys, if the input does not have one or the step changes them. */
  readonly key?: Serde<K> | undefined
  /** The serde of this stream's values, if the stream does not have one. */
  readonly value?: Serde<V> | undefined
  /** How long stream records are buffered to wait for late table updates. The table must have a `history`. */
  readonly grace?: Duration | undefined
  /** In an application with a `pipeline`, the table's updates up to this timestamp are processed before the stream. */
  readonly tableFirstUntil?: number | undefined
  /** Called for each record that is joined with a row that is newer than itself. */
  readonly onNewerRow?: (() => void) | undefined
}

/** Options for an inner table-table join by key. */
export interface InnerJoined extends Named {
  /**
   * Emits a tombstone even if both rows are deleted between two commits. Kafka Streams emits none in that case, because
   * each deletion finds the other row already gone from the cache. The default is false, to match Kafka's output.
   */
  readonly sendsAllDeletes?: boolean | undefined
}

export function joinWithTable<K, V, VT, J>(
  isLeft: boolean,
  stream: StreamPart<K, V>,
  table: TablePart<K, VT>,
  join: ValueJoiner<K, V, VT | null, J>,
  options: Joined<K, V>,
): StreamPart<K, J> {
  rejectMisspelt('this join', options, ['name', 'key', 'value', 'grace', 'tableFirstUntil', 'onNewerRow'])
  const { graph } = stream
  const key = options.key ?? stream.key ?? table.key
  const value = options.value ?? stream.value
  const keyed = partitionedForJoin(stream, { key, value }, options.name)
  const name = graph.nameStep(isLeft ? 'KSTREAM-LEFTJOIN-' : 'KSTREAM-JOIN-', options.name)
  const view = table.operator.view()
  const keyOf = (own: K) => own
  const buffer = bufferOf(name, table, options)
  const node = new GraphNode(
    name,
    (topology, parents) => {
      const make = () => lookingUp({ view, keyOf, join, isLeft, buffer, onNewerRow: options.onNewerRow })
      const streamSources = [...keyed.sources].map((source) => topology.resolveSource(source))
      for (const source of [...table.sources].map((one) => topology.resolveSource(one)))
        if (!streamSources.includes(source)) topology.lookupSources.set(source, options.tableFirstUntil ?? -1)
      const own = buffer && joinBuffer(topology, buffer.store, { key, value })
      topology.addProcessor(name, make, {
        parents,
        stores: own ? [own, ...view.stores] : view.stores,
      })
    },
    { acceptsNullKeys: isLeft },
  )
  graph.add([keyed.node], node)
  graph.copartition(keyed.sources, table.sources)
  const sources = new Set([...keyed.sources, ...table.sources])
  return { graph, node, key, value: undefined, isRekeyed: false, sources }
}

function bufferOf<K, V>(
  name: string,
  { historyMs }: TablePart<K, unknown>,
  { grace }: Joined<K, V>,
): { store: string; graceMs: number } | undefined {
  if (grace === undefined) return undefined
  const graceMs = toMs(grace, `${name}: its grace`)
  if (historyMs === undefined) throw new RangeError(`${name}: a grace needs a table with a history`)
  if (graceMs > historyMs) {
    throw new RangeError(`${name}: a grace of ${graceMs} ms is more than the history of the table, ${historyMs} ms`)
  }
  return { store: `${name}-Buffer`, graceMs }
}

function joinBuffer<K, V>(
  topology: Topology,
  store: string,
  { key, value }: Pick<StreamPart<K, V>, 'key' | 'value'>,
): StoreBuilder {
  return JoinBuffer.builder(store, {
    key: topology.serdeFor(`the store ${store}`, 'key', key),
    value: topology.serdeFor(`the store ${store}`, 'value', value),
  })
}

export function joinWithGlobalTable<K, V, KT, VT, J>(
  isLeft: boolean,
  stream: StreamPart<K, V>,
  table: GlobalTablePart<KT, VT>,
  keyOf: KeyValueMapper<K, V, KT | null>,
  join: GlobalTableJoiner<K, KT | null, V, VT | null, J>,
  options: Named,
): StreamPart<K, J> {
  const { graph, key } = stream
  const name = graph.nameStep('KSTREAM-LEFTJOIN-', options.name)
  const node = processorNode(name, () => lookingUp({ view: table.view, keyOf, join, isLeft }), {
    acceptsNullKeys: isLeft,
    globalJoin: { input: stream.value as Serde<unknown> | undefined },
  })
  graph.add([stream.node], node)
  return { ...stream, node, key, value: undefined }
}

export function joinTables<K, L, R, J>(
  kind: TableJoinKind,
  left: TablePart<K, L>,
  right: TablePart<K, R>,
  join: (left: L | null, right: R | null, key: K) => J | null,
  options: Materialized<K, J> & InnerJoined,
): TablePart<K, J> {
  const { graph } = left
  // Store options materialize the result even if they do not name the store.
  const store = isMaterialized(options) ? storeNameOf(graph, 'KTABLE-MERGE-', options) : undefined
  const merge = graph.nameStep('KTABLE-MERGE-', options.name)
  const joinLeft = graph.namePart('KTABLE-JOINTHIS-', options.name, '-join-this')
  const joinRight = graph.namePart('KTABLE-JOINOTHER-', options.name, '-join-other')
  const operator = new TableJoin<K, L, R, J>({
    kind,
    left: left.operator,
    right: right.operator,
    join: synchronousOrNull('the joiner of two tables', join),
    store,
    sendsAllDeletes: options.sendsAllDeletes === true,
  })
  const serdes = { key: options.key ?? left.key ?? right.key, value: options.value }
  const node = new GraphNode(merge, (topology) => {
    const { leftView, rightView } = operator
    topology.addProcessor(joinLeft, () => operator.makeLeft(), { parents: [left.node.name], stores: rightView.stores })
    topology.addProcessor(joinRight, () => operator.makeRight(), {
      parents: [right.node.name],
      stores: leftView.stores,
    })
    const stores = store === undefined ? [] : [tableStore(topology, store, options, serdes)]
    topology.addProcessor(merge, () => operator.makeMerge(), { parents: [joinLeft, joinRight], stores })
  })
  graph.add([left.node, right.node], node)
  graph.copartition(left.sources, right.sources)
  const sources = new Set([...left.sources, ...right.sources])
  const historyMs = store === undefined ? undefined : historyOf(options)
  return { graph, node, ...serdes, sources, operator, store: options.store, historyMs }
}
