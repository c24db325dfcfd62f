import { bytes, type Serde } from '@ottla/client'
import { GraphNode } from '../graph/graph-node.ts'
import { ForeignKeyJoin } from '../operators/joins/foreign-key-join.ts'
import { synchronousOrNull } from '../operators/synchronous.ts'
import { TableSource } from '../operators/table-source.ts'
import { responseSerde, type SubscriptionResponse, subscriptionSerde } from '../serde/foreign-key-serdes.ts'
import { responseKeySerde } from '../serde/join-codec.ts'
import { builderOf } from '../state/key-value-stores.ts'
import { timestampedForm } from '../state/value-form.ts'
import type { StreamPartitioner } from '../topology/topology-node.ts'
import type { Materialized, Named } from './options.ts'
import { historyOf, storeNameOf, tableStore } from './stores.ts'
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
  const { subscribe, receive, answer, announce, resolve, result, store, ...names } = nameSteps(graph, options.name)
  const { registration, registrationSink, registrationSource, response, responseSink, responseSource } = names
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
    const subscriptions = subscriptionStore(store)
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
    historyMs: historyOf(options),
  }
}

/** Generates the names in the order in which Kafka Streams numbers them. */
function nameSteps(graph: TablePart<unknown, unknown>['graph'], name: string | undefined) {
  const prefix = 'KTABLE-FK-JOIN-SUBSCRIPTION-'
  const step = (kind: string, suffix: string) => graph.namePart(kind, name, `-subscription-${suffix}`)
  const storeName = (numbered: string) => (name === undefined ? numbered : `${name}-subscription-store`)
  return {
    registration: step(`${prefix}REGISTRATION-`, 'registration'),
    subscribe: step(`${prefix}REGISTRATION-`, 'registration-processor'),
    registrationSink: step('KTABLE-SINK-', 'registration-sink'),
    registrationSource: step('KTABLE-SOURCE-', 'registration-source'),
    store: storeName(graph.nameStore(prefix)),
    receive: step(`${prefix}PROCESSOR-`, 'receive'),
    answer: step(`${prefix}PROCESSOR-`, 'join-foreign'),
    announce: graph.namePart(`${prefix}PROCESSOR-`, name, '-foreign-join-subscription'),
    response: step(`${prefix}RESPONSE-`, 'response'),
    responseSink: step('KTABLE-SINK-', 'response-sink'),
    responseSource: step('KTABLE-SOURCE-', 'response-source'),
    resolve: step(`${prefix}RESPONSE-RESOLVER-PROCESSOR-`, 'response-resolver'),
    result: graph.namePart('KTABLE-FK-JOIN-OUTPUT-', name, '-result'),
  }
}

function subscriptionStore(store: string) {
  const form = timestampedForm(subscriptionSerde)
  return builderOf(
    store,
    { key: bytes(), value: subscriptionSerde },
    {
      ...form,
      toLogged: (row, record) => Object.assign({}, form.toLogged(row, record), { headers: record.headers }),
    },
  )
}
