import type { Serde, Topic } from '@ottla/client'
import { StreamsError } from '../errors.ts'
import { Graph, type Optimization } from '../graph/graph.ts'
import { GraphNode } from '../graph/graph-node.ts'
import { TableSource } from '../operators/table-source.ts'
import { rejectMisspelt, warnOfOption } from '../option-names.ts'
import type { Processor } from '../processor.ts'
import { sourceSerde } from '../source-serde.ts'
import type { StateStore } from '../state/state-store.ts'
import type { StoreBuilder } from '../state/store-builder.ts'
import type { DefaultSerdes, StoreDefaults, Topology } from '../topology/topology.ts'
import { KStream } from './classes/stream.ts'
import { GlobalKTable, KTable } from './classes/table.ts'
import { type Consumed, checkStepOptions, type Materialized } from './options.ts'
import { historyOf, storeNameOf, tableStore } from './stores.ts'

/** Options of a `StreamsBuilder`. */
export interface BuilderOptions {
  /** The serdes for topics and stores that do not specify their own. The safe defaults are an option of `KafkaStreams`. */
  readonly defaults?: DefaultSerdes
  /**
   * Kafka's `topology.optimization` setting. Changing it changes the names of nodes and internal topics. Default:
   * `none`.
   */
  readonly optimization?: 'none' | 'all' | readonly Optimization[]
  /** The defaults for all stores of the DSL. */
  readonly stores?: StoreDefaults
  /**
   * Makes `build` reject stores and internal topics with generated names, which change when a node is added before
   * them.
   */
  readonly ensureExplicitInternalResourceNaming?: boolean
}

const optimizations: readonly Optimization[] = [
  'reuse.ktable.source.topics',
  'merge.repartition.topics',
  'single.store.self.join',
]

/**
 * Builds a topology with the Streams DSL, starting from streams and tables that are read from topics.
 *
 * @example
 * ```ts
 * import { int64, string, topic } from '@ottla/client'
 * import { StreamsBuilder } from '@ottla/streams'
 *
 * const builder = new StreamsBuilder()
 * builder
 *   .stream(topic('lines', { key: string(), value: string() }))
 *   .flatMapValues((line) => line.split(' '), { value: string() })
 *   .groupBy((_key, word) => word, string())
 *   .count({ store: 'counts' })
 *   .toStream()
 *   .to('word-counts', { value: int64() })
 * const topology = builder.build()
 * ```
 */
export class StreamsBuilder {
  readonly #graph: Graph
  readonly #options: BuilderOptions

  constructor(options: BuilderOptions = {}) {
    rejectMisspelt('StreamsBuilder', options, [
      'defaults',
      'optimization',
      'stores',
      'ensureExplicitInternalResourceNaming',
    ])
    if (typeof options.defaults === 'string')
      warnOfOption(
        `StreamsBuilder ignores defaults: '${options.defaults}', because its defaults are serdes: { key, value }. Give that name to KafkaStreams instead`,
      )
    else rejectMisspelt('defaults', options.defaults ?? {}, ['key', 'value'])
    rejectMisspelt('stores', options.stores ?? {}, ['isInMemory', 'format'])
    this.#graph = new Graph(toOptimizations(options.optimization))
    this.#options = options
  }

  /**
   * Reads one or more topics as a stream.
   *
   * A tombstone is a record whose value is null. `tombstones: 'keep'` adds null to the value type, and `'skip'` drops
   * such records. Without the option they are kept, but the type does not show it.
   *
   * @example
   * ```ts
   * import { json, string, topic } from '@ottla/client'
   * import { StreamsBuilder } from '@ottla/streams'
   *
   * const orders = topic('orders', { key: string(), value: json<{ total: number }>() })
   * new StreamsBuilder().stream(orders, { tombstones: 'keep' }).mapValues((order) => order?.total ?? 0)
   * ```
   */
  stream<K, V>(
    topics: TopicsToRead<K, V>,
    options: Consumed<K, V> & {
      /** Passes records whose value is null, and adds null to the type of the values. */
      readonly tombstones: 'keep'
    },
  ): KStream<K, V | null>
  stream<K, V>(
    topics: TopicsToRead<K, V>,
    options: Consumed<K, V> & {
      /** Drops records whose value is null. */
      readonly tombstones: 'skip'
    },
  ): KStream<K, NonNullable<V>>
  stream<K, V>(topics: TopicsToRead<K, V>, options?: Consumed<K, V>): KStream<K, V>
  stream<K, V>(topics: TopicsToRead<K, V>, options: Consumed<K, V> & { tombstones?: 'keep' | 'skip' } = {}): unknown {
    const { tombstones } = options
    const { names, key, value, serdes } = toRead(topics, options)
    const name = this.#graph.nameStep('KSTREAM-SOURCE-', options.name)
    const { reset, timestamps } = options as Consumed<unknown, unknown>
    const node = new GraphNode(
      name,
      (topology) => topology.addSource(name, { topics: names, key, value, reset, timestamps, tombstones }),
      { source: { topics: names, reset, timestamps, serdes, isTable: false, skipsTombstones: tombstones === 'skip' } },
    )
    this.#graph.add([this.#graph.root], node)
    return new KStream({ graph: this.#graph, node, key, value, isRekeyed: false, sources: new Set([name]) })
  }

  /** Reads a topic as a table of the latest value of each key. A null value deletes the key. */
  table<K, V>(
    topic: string | Topic<K, V>,
    options: Consumed<K, V> & Materialized<K, NonNullable<V>> = {},
  ): KTable<K, NonNullable<V>> {
    const graph = this.#graph
    const { names, key, value } = toRead(topic, options as Consumed<K, V>)
    const topicName = (names as readonly string[])[0]!
    const store = storeNameOf(graph, `${topicName}-`, options)
    const source = graph.namePart('KSTREAM-SOURCE-', options.name, '-source')
    const name = graph.nameStep('KTABLE-SOURCE-', options.name)
    const table = new TableSource<K, NonNullable<V>>(store, options.store !== undefined)
    const serdes = { key, value: value as unknown as Materialized<K, NonNullable<V>>['value'] }
    const { reset, timestamps } = options as Consumed<unknown, unknown>
    const node = new GraphNode(
      name,
      (topology) => {
        topology.addSource(source, { topics: names, key, value, reset, timestamps })
        const stores = table.hasStore ? [tableStore(topology, store, options, serdes)] : []
        topology.addProcessor(name, () => table.make(), { parents: [source], stores })
        if (table.hasStore && graph.optimizations.has('reuse.ktable.source.topics')) {
          topology.useTopicAsChangelog(store, topicName)
        }
      },
      { source: { topics: names, reset, timestamps, isTable: true } },
    )
    graph.add([graph.root], node)
    const sources = new Set([source])
    return new KTable({
      graph,
      node,
      key,
      value: serdes.value,
      sources,
      operator: table,
      store: options.store,
      historyMs: historyOf(options),
    })
  }

  /** Reads a topic as a global table. Every instance has a complete copy, so streams can join it by any key. */
  globalTable<K, V>(
    topic: string | Topic<K, V>,
    options: Consumed<K, V> & Materialized<K, NonNullable<V>> = {},
  ): GlobalKTable<K, NonNullable<V>> {
    const graph = this.#graph
    if (options.history !== undefined) throw new StreamsError('topology', 'a global table cannot keep a history')
    const { names, key, value } = toRead(topic, options as Consumed<K, V>)
    const topicName = (names as readonly string[])[0]!
    const store = storeNameOf(graph, `${topicName}-`, options)
    const source = graph.namePart('KSTREAM-SOURCE-', options.name, '-source')
    const name = graph.nameStep('KTABLE-SOURCE-', options.name)
    const table = new TableSource<K, NonNullable<V>>(store, true)
    const serdes = { key, value: value as unknown as Materialized<K, NonNullable<V>>['value'] }
    const { timestamps: extract } = options as Consumed<unknown, unknown>
    // A tombstone has no value to take a time from, and a global table needs none to delete a row.
    const timestamps: typeof extract =
      extract && ((record, partitionTime, now) => (record.value === null ? 0 : extract(record, partitionTime, now)))
    const node = new GraphNode(name, (topology) =>
      topology.addGlobalStore(
        tableStore(topology, store, { ...options, logging: false, isCached: false }, serdes),
        () => table.make() as unknown as Processor<K, V>,
        { topics: topicName, source, processor: name, key, value, timestamps },
      ),
    )
    graph.add([graph.root], node)
    return new GlobalKTable({ graph, key, value: serdes.value, view: table.view(), store: options.store })
  }

  /** Adds a state store that processors can connect to by name. */
  addStateStore<S extends StateStore>(builder: StoreBuilder<S>): this {
    const { root } = this.#graph
    this.#graph.add([root], new GraphNode(builder.name, (topology) => topology.addStateStore(builder)))
    return this
  }

  /** Adds a global store, which every instance fills from all partitions of a topic with a custom processor. */
  addGlobalStore<K, V>(
    builder: StoreBuilder,
    topic: string | Topic<K, V>,
    make: () => Processor<K, V>,
    options: Consumed<K, V> = {},
  ): this {
    const { names, key, value } = toRead(topic, options)
    const source = this.#graph.namePart('KSTREAM-SOURCE-', options.name, '-source')
    const processor = this.#graph.nameStep('KTABLE-SOURCE-', options.name)
    const topics = (names as readonly string[])[0]!
    const { timestamps } = options as Consumed<unknown, unknown>
    const node = new GraphNode(processor, (topology) =>
      topology.addGlobalStore(builder, make, { topics, source, processor, key, value, timestamps }),
    )
    this.#graph.add([this.#graph.root], node)
    return this
  }

  /** Builds the topology. Throws a `StreamsError` if it is invalid, for example if a serde is missing. */
  build(): Topology {
    const { defaults = {}, stores = {}, ensureExplicitInternalResourceNaming } = this.#options
    const topology = this.#graph.toTopology(defaults, stores)
    if (ensureExplicitInternalResourceNaming) rejectGeneratedNames(topology)
    return topology
  }
}

/** The input of a stream: a topic name, several names, a pattern, or a typed topic. */
export type TopicsToRead<K, V> = string | readonly string[] | RegExp | Topic<K, V>

function toRead<K, V>(
  topics: TopicsToRead<K, V>,
  options: Consumed<K, V>,
): { names: readonly string[] | RegExp } & Pick<Topic<K, V>, never> & {
    key: Consumed<K, V>['key']
    value: Consumed<K, V>['value']
    serdes: readonly unknown[]
  } {
  if (typeof topics === 'object' && 'serialize' in (topics as object)) throw new TypeError('a serde is not a topic')
  checkStepOptions(options)
  const typed = typeof topics === 'object' && 'key' in topics ? topics : undefined
  const names = typed !== undefined ? [typed.name] : topics instanceof RegExp ? topics : ([topics].flat() as string[])
  const inherited = <T>(serde: Serde<T> | undefined) =>
    serde === undefined || names instanceof RegExp ? serde : sourceSerde(serde, names[0]!)
  const serdes = [options.key ?? typed?.key, options.value ?? typed?.value] as const
  return { names, serdes, key: inherited(serdes[0]), value: inherited(serdes[1]) }
}

const GENERATED_NAME = /[A-Z]-\d{10}(-|$)/

function rejectGeneratedNames({ stores, internalTopics }: Topology): void {
  const generated = [...stores.keys(), ...internalTopics.keys()].filter((name) => GENERATED_NAME.test(name))
  if (generated.length === 0) return
  throw new StreamsError('topology', `these stores and topics need explicit names: ${generated.join(', ')}`)
}

function toOptimizations(wanted: BuilderOptions['optimization']): ReadonlySet<Optimization> {
  if (wanted === 'none' || wanted === undefined) return new Set()
  if (wanted === 'all') return new Set(optimizations)
  const unknown = (typeof wanted === 'string' ? [wanted] : wanted).find((name) => !optimizations.includes(name))
  if (unknown === undefined) return new Set(wanted)
  throw new StreamsError(
    'config',
    `topology.optimization: ${unknown} is not one of none, all, ${optimizations.join(', ')}`,
  )
}
