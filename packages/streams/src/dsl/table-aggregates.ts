import { GraphNode } from '../graph/graph-node.ts'
import { RegroupedAggregate, type RegroupedAggregateOptions } from '../operators/aggregates/regroup.ts'
import { changeSerde } from '../serde/change-serde.ts'
import type { Materialized, Named } from './options.ts'
import { historyOf, storeNameOf, tableStore } from './stores.ts'
import type { GroupedTablePart, TablePart } from './table-part.ts'

/**
 * Adds the aggregation of a regrouped table to the graph. Updates pass through a repartition topic, keyed by the new
 * key.
 */
export function aggregateTable<K, V, A>(
  grouped: GroupedTablePart<K, V>,
  prefix: string,
  how: Omit<RegroupedAggregateOptions<K, V, A>, 'store'>,
  options: Materialized<K, A> & Named,
): TablePart<K, A> {
  const { graph, node, key, value } = grouped
  const store = storeNameOf(graph, 'KTABLE-AGGREGATE-', options)
  const sink = graph.namePart('KSTREAM-SINK-', options.name, '-sink')
  const source = graph.namePart('KSTREAM-SOURCE-', options.name, '-source')
  const name = graph.nameStep(prefix, options.name)
  const topic = `${grouped.name ?? store}-repartition`
  const repartition = new GraphNode(source, (topology, parents) => {
    const changes = changeSerde(topology.serdeFor(source, 'value', value))
    topology.addInternalTopic({ name: topic, partitionCount: undefined })
    topology.addSink(sink, topic, { parents, key, value: changes })
    topology.addSource(source, { topics: topic, key, value: changes })
  })
  graph.add([node], repartition)
  const aggregate = new RegroupedAggregate<K, V, A>({ store, ...how })
  const serdes = { key: options.key ?? key, value: options.value }
  const step = new GraphNode(name, (topology, parents) =>
    topology.addProcessor(name, () => aggregate.make(), {
      parents,
      stores: [tableStore(topology, store, options, serdes)],
    }),
  )
  graph.add([repartition], step)
  const sources = new Set([source])
  return {
    graph,
    node: step,
    ...serdes,
    sources,
    operator: aggregate,
    store: options.store,
    historyMs: historyOf(options),
  }
}
