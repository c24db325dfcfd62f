import type { Serde } from '@ottla/client'
import { StreamsError } from '../errors.ts'
import { rejectMisspelt } from '../option-names.ts'
import type { Processor } from '../processor.ts'
import type { StateStore } from '../state/state-store.ts'
import type { StoreBuilder } from '../state/store-builder.ts'
import type { StoreFormat } from '../state/value-form.ts'
import { describeTopology } from './describe.ts'
import { toMermaid } from './mermaid.ts'
import { checkName } from './names.ts'
import type {
  OffsetReset,
  SourceNode,
  StreamPartitioner,
  TimestampExtractor,
  TopicNameExtractor,
  TopologyNode,
} from './topology-node.ts'
import type { InternalTopic, StoreEntry, TopologyParts } from './topology-parts.ts'

/** Options of a source node. */
export interface SourceOptions<K, V> {
  /** Topic names, or a pattern that also matches topics created later. */
  readonly topics: string | readonly string[] | RegExp
  /** The serde of the keys. */
  readonly key?: Serde<K> | undefined
  /** The serde of the values. */
  readonly value?: Serde<V> | undefined
  /** Where to start if the application has no committed offset. */
  readonly reset?: OffsetReset | undefined
  /** Returns a record's event time. Default: the application's `defaultTimestampExtractor`. */
  readonly timestamps?: TimestampExtractor | undefined
  /** `skip` drops records whose value is null. */
  readonly tombstones?: 'keep' | 'skip' | undefined
}

/** Options of a sink node. `parents` names the nodes whose output it writes. */
export interface SinkOptions<K, V> {
  /** The names of the nodes whose records this node receives. */
  readonly parents: readonly string[]
  /** The serde of the keys. */
  readonly key?: Serde<K> | undefined
  /** The serde of the values. */
  readonly value?: Serde<V> | undefined
  /** Chooses the partition of each record. Default: the murmur2 hash of the key, as in Java. */
  readonly partitioner?: StreamPartitioner<K, V> | undefined
}

/** The topic of a global or read-only store, and the names of its source and processor nodes. */
export interface GlobalStoreOptions<K, V> extends SourceOptions<K, V> {
  readonly topics: string
  /** The name of the source node. */
  readonly source: string
  /** The name of the processor node. */
  readonly processor: string
}

/**
 * Serdes for nodes and stores that do not specify their own. There are no built-in defaults, because a guessed format
 * can lose data.
 */
export interface DefaultSerdes {
  /** The serde for keys that have no other. */
  readonly key?: Serde<unknown> | undefined
  /** The serde for values that have no other. */
  readonly value?: Serde<unknown> | undefined
}

/** Defaults for the stores that the DSL creates. */
export interface StoreDefaults {
  /** Keeps stores in memory unless their options say otherwise, like Kafka's `dsl.store.suppliers.class`. */
  readonly isInMemory?: boolean | undefined
  /** Kafka's `dsl.store.format`. */
  readonly format?: StoreFormat | undefined
}

/**
 * A graph of sources, processors and sinks. `StreamsBuilder` creates one from the DSL. To use the Processor API, add
 * the nodes directly.
 *
 * @example
 * ```ts
 * import { int64, string } from '@ottla/client'
 * import { keyValueStore, type Processor, Topology } from '@ottla/streams'
 *
 * declare const counter: () => Processor<string, string, string, number>
 * const topology = new Topology({ key: string(), value: string() })
 *   .addSource('words', { topics: 'words' })
 *   .addProcessor('count', counter, {
 *     parents: ['words'],
 *     stores: [keyValueStore('counts', { key: string(), value: int64() })],
 *   })
 *   .addSink('totals', 'word-totals', { parents: ['count'], value: int64() })
 * ```
 */
export class Topology implements TopologyParts {
  /** The sources, processors and sinks, by their names. */
  readonly nodes = new Map<string, TopologyNode>()
  /** The stores, by their names. */
  readonly stores = new Map<string, StoreEntry>()
  /** The repartition topics, by their names without the application id. */
  readonly internalTopics = new Map<string, InternalTopic>()
  /** Groups of sources whose topics must have the same number of partitions. */
  readonly copartitioned: string[][] = []
  /** @internal The names of the source nodes that were merged, each with the name of the node that has replaced it. */
  readonly mergedSources = new Map<string, string>()
  /** @internal For a source node, the merged streams that have their own serdes or timestamp extractor. */
  readonly laterStreams = new Map<string, SourceNode[]>()
  /** @internal The parents of each node before sources were merged. */
  readonly declaredParents = new Map<string, readonly string[]>()
  /** @internal The pairs of merged streams that share the store of a self-join. */
  readonly selfJoinedStreams: (readonly [string, string])[] = []
  /** @internal The source nodes that fill the tables of stream-table joins, each with its `tableFirstUntil` or -1. */
  readonly lookupSources = new Map<string, number>()
  /** The stores of each processor, in the order in which they were connected. */
  readonly connectedStores = new Map<string, string[]>()
  /** The defaults for the stores of the DSL. */
  readonly storeDefaults: StoreDefaults
  readonly #defaults: DefaultSerdes

  constructor(defaults: DefaultSerdes = {}, storeDefaults: StoreDefaults = {}) {
    this.storeDefaults = storeDefaults
    this.#defaults = defaults
  }

  /** Adds a source node. Throws if another source already reads one of its topics. */
  addSource<K, V>(name: string, options: SourceOptions<K, V>): this {
    const { topics, key, value, reset, timestamps, tombstones } = options
    rejectMisspelt(name, options, ['topics', 'key', 'value', 'reset', 'timestamps', 'tombstones'])
    if (tombstones !== undefined && tombstones !== 'keep' && tombstones !== 'skip') {
      throw new StreamsError('topology', `${name}: tombstones must be 'keep' or 'skip', not ${String(tombstones)}`)
    }
    const wanted = topics instanceof RegExp ? topics : [topics].flat()
    if (!(wanted instanceof RegExp) && wanted.length === 0) {
      throw new StreamsError('topology', `the source ${name} names no topic`)
    }
    const first = this.nodes.get(this.mergedSources.get(name) ?? '') as SourceNode | undefined
    for (const other of this.nodes.values()) {
      if (other.kind === 'source' && other !== first) rejectSharedTopic(wanted, name, other)
    }
    const node: SourceNode = {
      kind: 'source',
      name,
      topics: wanted,
      key: this.serdeFor(name, 'key', key ?? this.#defaults.key ?? first?.key),
      value: this.serdeFor(name, 'value', value ?? this.#defaults.value ?? first?.value),
      reset,
      timestamps,
      skipsTombstones: tombstones === 'skip',
    }
    if (first === undefined) return this.#add(node)
    this.laterStreams.set(first.name, [...(this.laterStreams.get(first.name) ?? []), node])
    return this
  }

  /** Adds a processor node. `make` is called for each task and must return a new processor. */
  addProcessor<KIn, VIn, KOut, VOut>(
    name: string,
    make: () => Processor<KIn, VIn, KOut, VOut>,
    options: {
      /** The names of the nodes whose records this node receives. */
      readonly parents: readonly string[]
      /** The stores that the processor uses: builders, or the names of stores that are already added. */
      readonly stores?: readonly (string | StoreBuilder)[]
    },
  ): this {
    const parents = this.#parentsOf(name, options.parents)
    this.#add({ kind: 'processor', name, parents, make: make as () => Processor<unknown, unknown, unknown, unknown> })
    for (const store of options.stores ?? []) {
      if (typeof store === 'string') this.connectProcessorAndStateStores(name, store)
      else this.addStateStore(store, name)
    }
    return this
  }

  /** Adds a sink node. `topic` is a name, or a function that chooses an existing topic for each record. */
  addSink<K, V>(name: string, topic: string | TopicNameExtractor<K, V>, options: SinkOptions<K, V>): this {
    rejectMisspelt(name, options, ['parents', 'key', 'value', 'partitioner'])
    return this.#add({
      kind: 'sink',
      name,
      parents: this.#parentsOf(name, options.parents),
      topic: topic as string | TopicNameExtractor<unknown, unknown>,
      key: this.serdeFor(name, 'key', options.key),
      value: this.serdeFor(name, 'value', options.value),
      partitioner: options.partitioner as StreamPartitioner<unknown, unknown> | undefined,
    })
  }

  /** Adds a state store and connects processors to it. Adding the same builder again only connects more processors. */
  addStateStore<S extends StateStore>(builder: StoreBuilder<S>, ...processors: readonly string[]): this {
    const known = this.stores.get(builder.name)
    if (known !== undefined && known.builder !== builder) {
      throw new StreamsError('topology', `there are two stores with the name ${builder.name}`)
    }
    if (known === undefined) {
      const entry = { builder, users: new Set<string>(), sourceTopic: undefined, isGlobal: false }
      this.stores.set(checkName(builder.name), entry)
    }
    for (const processor of processors) this.connectProcessorAndStateStores(processor, builder.name)
    return this
  }

  /** Gives a processor access to stores that have already been added. */
  connectProcessorAndStateStores(processor: string, ...stores: readonly string[]): this {
    if (this.nodes.get(processor)?.kind !== 'processor') {
      throw new StreamsError('topology', `there is no processor ${processor} to connect to a store`)
    }
    for (const store of stores) {
      const entry = this.stores.get(store)
      if (entry === undefined)
        throw new StreamsError('topology', `${processor} is connected to the store ${store}, which does not exist`)
      // Global stores need no connection: every processor may read them.
      if (entry.isGlobal) continue
      entry.users.add(processor)
      this.connectedStores.set(processor, [...(this.connectedStores.get(processor) ?? []), store])
    }
    return this
  }

  /**
   * Adds a global store, which every instance fills from all partitions of a topic. Only the given processor may write
   * to it.
   */
  addGlobalStore<K, V>(
    builder: StoreBuilder,
    make: () => Processor<K, V>,
    { source, processor, ...options }: GlobalStoreOptions<K, V>,
  ): this {
    if (this.stores.has(builder.name)) {
      throw new StreamsError('topology', `there are two stores with the name ${builder.name}`)
    }
    this.addSource(source, options)
    this.addProcessor(processor, make, { parents: [source] })
    this.stores.set(checkName(builder.name), {
      builder,
      users: new Set([processor]),
      sourceTopic: options.topics,
      isGlobal: true,
    })
    return this
  }

  /** Adds a partitioned store that is filled from a topic. That topic also serves as its changelog. */
  addReadOnlyStateStore<K, V>(
    builder: StoreBuilder,
    make: () => Processor<K, V>,
    { source, processor, ...options }: GlobalStoreOptions<K, V>,
  ): this {
    this.addSource(source, options)
    this.addProcessor(processor, make, { parents: [source], stores: [builder] })
    return this.useTopicAsChangelog(builder.name, options.topics)
  }

  /** Makes a store restore from an input topic instead of writing its own changelog. */
  useTopicAsChangelog(store: string, topic: string): this {
    this.stores.get(store)!.sourceTopic = topic
    return this
  }

  /** Declares a topic that the application creates itself. Its name gets the application id as a prefix. */
  addInternalTopic(topic: InternalTopic): this {
    this.internalTopics.set(topic.name, topic)
    return this
  }

  /** Returns the given serde or the default one, and throws if there is neither. `advice` ends the error's message. */
  serdeFor<T>(owner: string, part: 'key' | 'value', serde: Serde<T> | undefined, advice?: string): Serde<unknown> {
    const found = (serde ?? this.#defaults[part]) as Serde<unknown> | undefined
    if (found === undefined)
      throw new StreamsError('topology', `${owner} needs a serde for its ${part}s${advice ? `: ${advice}` : ''}`)
    return found
  }

  /** @internal Returns the name that a source node has after merging. */
  resolveSource(name: string): string {
    return this.mergedSources.get(name) ?? name
  }

  /** Describes the topology in the format of Kafka's `Topology.describe()`. */
  describe(): string {
    return describeTopology(this)
  }

  /** Renders the topology as a Mermaid flowchart. */
  toMermaid(): string {
    return toMermaid(this)
  }

  #add(node: TopologyNode): this {
    if (this.nodes.has(node.name)) throw new StreamsError('topology', `there are two steps with the name ${node.name}`)
    this.nodes.set(node.name, node)
    return this
  }

  #parentsOf(name: string, declared: readonly string[]): readonly string[] {
    this.declaredParents.set(name, declared)
    const parents = [...new Set(declared.map((parent) => this.resolveSource(parent)))]
    if (parents.length === 0) throw new StreamsError('topology', `${name} has no parent to get records from`)
    for (const parent of parents) {
      const node = this.nodes.get(parent)
      if (node === undefined)
        throw new StreamsError('topology', `${name} has the parent ${parent}, which does not exist`)
      if (node.kind === 'sink') throw new StreamsError('topology', `${name} cannot get records from the sink ${parent}`)
    }
    return parents
  }
}

function rejectSharedTopic(topics: readonly string[] | RegExp, name: string, other: SourceNode): void {
  const shared =
    topics instanceof RegExp
      ? other.topics instanceof RegExp
        ? []
        : other.topics.filter((topic) => matchesWhole(topics, topic))
      : topics.filter((topic) =>
          other.topics instanceof RegExp ? matchesWhole(other.topics, topic) : other.topics.includes(topic),
        )
  if (shared.length > 0) {
    throw new StreamsError('topology', `the sources ${other.name} and ${name} both read the topic ${shared[0]}`)
  }
}

/** Tests a pattern against the whole topic name, as Kafka does. */
export function matchesWhole(pattern: RegExp, topic: string): boolean {
  return new RegExp(`^(?:${pattern.source})$`, pattern.flags.replace(/[gy]/g, '')).test(topic)
}
