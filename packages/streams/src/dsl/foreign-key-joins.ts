import { bytes, type Serde } from '@ottla/client'
import { GraphNode } from '../graph/graph-node.ts'
import { ForeignKeyJoin } from '../operators/foreign-key-join.ts'
import { TableSource } from '../operators/table-source.ts'
import { synchronousOrNull } from '../runtime/synchronous.ts'
import { responseSerde, type SubscriptionResponse, subscriptionSerde } from '../serde/foreign-key-serdes.ts'
import { responseKeySerde } from '../serde/join-codec.ts'
import { builderOf } from '../state/key-value-stores.ts'
import { timestampedForm } from '../state/value-form.ts'
import type { StreamPartitioner } from '../topology/topology-node.ts'
import type { Materialized, Named } from './options.ts'
import { storeNameOf, tableStore } from './stores.ts'
import type { TablePart } from './table-part.ts'

/** Options for the internal topics of a foreign-key join. */
export interface TableJoined<K, F> extends Named {
  /** The partitioner of the left table's topic, if it is not Kafka's default. */
  readonly partitioner?: StreamPartitioner<K, unknown> | undefined
  /** The partitioner of the right table's topic, if it is not Kafka's default. */
  readonly otherPartitioner?: StreamPartitioner<F, unknown> | undefined
}

export function joinByForeignKey<K, V, F, R, J>(
  isLeft: boolean,
  left: TablePart<K, V>,
  right: TablePart<F, R>,
  foreignKeyOf: (value: V, key: K) => F | null,
  join: (left: V, right: R | null, key: K) => J | null,
  options: Materialized<K, J> & TableJoined<K, F>,
): TablePart<K, J> {
  const { graph } = left
  const { name } = options
  const registration = graph.namePart('KTABLE-FK-JOIN-SUBSCRIPTION-REGISTRATION-', name, '-subscription-registration')
  const subscribe = graph.namePart(
    'KTABLE-FK-JOIN-SUBSCRIPTION-REGISTRATION-',
    name,
    '-subscription-registration-processor',
  )
  const registrationSink = graph.namePart('KTABLE-SINK-', name, '-subscription-registration-sink')
  const registrationSource = graph.namePart('KTABLE-SOURCE-', name, '-subscription-registration-source')
  const numberedStore = graph.nameStore('KTABLE-FK-JOIN-SUBSCRIPTION-')
  const store = name === undefined ? numberedStore : `${name}-subscription-store`
  const receive = graph.namePart('KTABLE-FK-JOIN-SUBSCRIPTION-PROCESSOR-', name, '-subscription-receive')
  const answer = graph.namePart('KTABLE-FK-JOIN-SUBSCRIPTION-PROCESSOR-', name, '-subscription-join-foreign')
  const announce = graph.namePart('KTABLE-FK-JOIN-SUBSCRIPTION-PROCESSOR-', name, '-foreign-join-subscription')
  const response = graph.namePart('KTABLE-FK-JOIN-SUBSCRIPTION-RESPONSE-', name, '-subscription-response')
  const responseSink = graph.namePart('KTABLE-SINK-', name, '-subscription-response-sink')
  const responseSource = graph.namePart('KTABLE-SOURCE-', name, '-subscription-response-source')
  const resolve = graph.namePart(
    'KTABLE-FK-JOIN-SUBSCRIPTION-RESPONSE-RESOLVER-PROCESSOR-',
    name,
    '-subscription-response-resolver',
  )
  const result = graph.namePart('KTABLE-FK-JOIN-OUTPUT-', name, '-result')
  const resultStore = storeNameOf(graph, 'KTABLE-FK-JOIN-OUTPUT-', options)

  left.operator.sendOldValues(true)
  right.operator.sendOldValues(true)
  const leftView = left.operator.view()
  const rightView = right.operator.view()
  const joined = new GraphNode(resolve, (topology) => {
    const serdes = {
      key: topology.serdeFor(subscribe, 'key', left.key) as Serde<K>,
      value: topology.serdeFor(subscribe, 'value', left.value) as Serde<V>,
      foreignKey: topology.serdeFor(receive, 'key', right.key) as Serde<F>,
      other: topology.serdeFor(receive, 'value', right.value) as Serde<R>,
    }
    const [registrations, responses] = [`${registration}-topic`, `${response}-topic`]
    const topics = { registrations, responses }
    const work = new ForeignKeyJoin<K, V, F, R, J>({
      isLeft,
      foreignKeyOf: synchronousOrNull('the foreign-key function of a join', foreignKeyOf),
      join: synchronousOrNull('the joiner of two tables', join),
      serdes,
      topics,
      leftView,
      rightView,
      store,
    })
    const form = timestampedForm(subscriptionSerde)
    const subscriptions = builderOf(
      store,
      { key: bytes(), value: subscriptionSerde },
      {
        ...form,
        toLogged: (row, record) => Object.assign({}, form.toLogged(row, record), { headers: record.headers }),
      },
    )
    topology.addProcessor(subscribe, () => work.subscribing(), { parents: [left.node.name] })
    topology.addInternalTopic({ name: registrations, partitionCount: undefined })
    topology.addSink(registrationSink, registrations, {
      parents: [subscribe],
      key: serdes.foreignKey,
      value: subscriptionSerde,
      partitioner: options.otherPartitioner as StreamPartitioner<F, unknown> | undefined,
    })
    topology.addSource(registrationSource, { topics: registrations, key: serdes.foreignKey, value: subscriptionSerde })
    topology.addProcessor(receive, () => work.receiving(), { parents: [registrationSource], stores: [subscriptions] })
    topology.addProcessor(answer, () => work.answering(), { parents: [receive], stores: rightView.stores })
    topology.addProcessor(announce, () => work.announcing(), { parents: [right.node.name], stores: [store] })
    topology.addInternalTopic({ name: responses, partitionCount: undefined })
    topology.addSink<Uint8Array, SubscriptionResponse>(responseSink, responses, {
      parents: [answer, announce],
      key: bytes(),
      value: responseSerde,
      partitioner: (_key, { partition }) => (partition < 0 ? undefined : partition),
    })
    topology.addSource(responseSource, {
      topics: responses,
      key: responseKeySerde(serdes.key, registrations, responses),
      value: responseSerde,
    })
    topology.addProcessor(resolve, () => work.resolving(), { parents: [responseSource], stores: leftView.stores })
    topology.copartitioned.push([...right.sources, registrationSource], [...left.sources, responseSource])
  })
  graph.add([left.node, right.node], joined)

  const operator = new TableSource<K, J>(resultStore, options.store !== undefined)
  const serdes = { key: options.key ?? left.key, value: options.value }
  const node = new GraphNode(result, (topology, parents) => {
    const stores = operator.hasStore ? [tableStore(topology, resultStore, options, serdes)] : []
    topology.addProcessor(result, () => operator.make(), { parents, stores })
  })
  graph.add([joined], node)
  return {
    graph,
    node,
    ...serdes,
    sources: left.sources,
    operator,
    store: options.store,
    isVersioned: options.history !== undefined,
  }
}
