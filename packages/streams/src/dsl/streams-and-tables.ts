import { int64, type Serde, type Topic } from '@ottla/client'
import { GraphNode } from '../graph/graph-node.ts'
import { newRepartition } from '../graph/repartition.ts'
import type { MaybePromise } from '../maybe-promise.ts'
import type { Aggregator, Initializer, Reducer } from '../operators/aggregate.ts'
import { operator } from '../operators/operator.ts'
import { type RegroupedAggregateOptions, regrouping } from '../operators/regroup.ts'
import type { Merger } from '../operators/session-aggregate.ts'
import {
  branching,
  filtering,
  type KeyValueMapper,
  mapping,
  mappingToMany,
  mappingToPairs,
  mappingValues,
  type Pair,
  passingOn,
  peeking,
  selectingKey,
  type ValueMapper,
} from '../operators/stateless.ts'
import type { ValueJoiner } from '../operators/stream-join.ts'
import { TableMap } from '../operators/table-map.ts'
import { TableTransform, type ValueTransformer } from '../operators/table-transform.ts'
import type { FixedKeyProcessor, Processor, ProcessorOptions } from '../processor.ts'
import type { Change } from '../record.ts'
import { synchronous, synchronousOrNull } from '../runtime/synchronous.ts'
import type { TopicNameExtractor } from '../topology/topology-node.ts'
import type { Windowed } from '../windowed.ts'
import { type FixedWindows, type JoinWindows, SessionWindows, SlidingWindows } from '../windows.ts'
import { joinByForeignKey, type TableJoined } from './foreign-key-joins.ts'
import {
  type EmitStrategy,
  type Materialized,
  type Named,
  nameOf,
  type Produced,
  type Repartitioned,
  type Serdes,
} from './options.ts'
import { isMaterialized, tableStore } from './stores.ts'
import {
  aggregateStream,
  aggregateTogether,
  type CogroupedGroup,
  withoutWindows,
  withSessions,
  withWindows,
} from './stream-aggregates.ts'
import { StreamGroup } from './stream-group.ts'
import { joinStreams, type StreamJoined } from './stream-joins.ts'
import { processorNode, type StepOptions, type StreamPart } from './stream-part.ts'
import { streamToTable } from './stream-to-table.ts'
import { type Suppressed, suppressTable } from './suppress.ts'
import { aggregateTable } from './table-aggregates.ts'
import { type InnerJoined, type Joined, joinTables, joinWithGlobalTable, joinWithTable } from './table-joins.ts'
import type { GlobalTablePart, GroupedTablePart, TablePart } from './table-part.ts'

// Streams become tables and tables streams: their classes are one idea, and stand in one file. What they do stands in others.

/**
 * An endless sequence of records. What looks at a record or makes a value gets `(value, key)`; what makes a key gets
 * `(key, value)`. Functions may be asynchronous: the records of a key keep their order.
 */
export class KStream<K, V> {
  /** What the builder knows of it. */
  readonly part: StreamPart<K, V>

  constructor(part: StreamPart<K, V>) {
    this.part = part
  }

  filter<V2 extends V>(predicate: (value: V, key: K) => value is V2, named?: Named): KStream<K, V2>
  filter(predicate: ValueMapper<K, V, boolean>, named?: Named): KStream<K, V>
  filter(predicate: ValueMapper<K, V, boolean>, named?: Named): KStream<K, V> {
    return this.#same('KSTREAM-FILTER-', named, () => filtering(predicate, true))
  }

  filterNot(predicate: ValueMapper<K, V, boolean>, named?: Named): KStream<K, V> {
    return this.#same('KSTREAM-FILTER-', named, () => filtering(predicate, false))
  }

  mapValues<V2>(mapper: ValueMapper<K, V, V2>, options?: Named & { value?: Serde<V2> | undefined }): KStream<K, V2> {
    const node = this.#step('KSTREAM-MAPVALUES-', options, () => mappingValues(mapper), { changesValue: true })
    return this.#with<K, V2>({ node, value: options?.value })
  }

  flatMapValues<V2>(
    mapper: ValueMapper<K, V, Iterable<V2>>,
    options?: Named & { value?: Serde<V2> | undefined },
  ): KStream<K, V2> {
    const node = this.#step('KSTREAM-FLATMAPVALUES-', options, () => mappingToMany(mapper), { changesValue: true })
    return this.#with<K, V2>({ node, value: options?.value })
  }

  selectKey<K2>(mapper: KeyValueMapper<K, V, K2>, options?: Named & { key?: Serde<K2> | undefined }): KStream<K2, V> {
    const node = this.#step('KSTREAM-KEY-SELECT-', options, () => selectingKey(mapper), { changesKey: true })
    return this.#with<K2, V>({ node, key: options?.key, value: this.part.value, isRekeyed: true })
  }

  map<K2, V2>(mapper: KeyValueMapper<K, V, Pair<K2, V2>>, options?: Named & Serdes<K2, V2>): KStream<K2, V2> {
    const traits = { changesKey: true, changesValue: true }
    const node = this.#step('KSTREAM-MAP-', options, () => mapping(mapper), traits)
    return this.#with<K2, V2>({ node, key: options?.key, value: options?.value, isRekeyed: true })
  }

  flatMap<K2, V2>(
    mapper: KeyValueMapper<K, V, Iterable<Pair<K2, V2>>>,
    options?: Named & Serdes<K2, V2>,
  ): KStream<K2, V2> {
    const traits = { changesKey: true, changesValue: true }
    const node = this.#step('KSTREAM-FLATMAP-', options, () => mappingToPairs(mapper), traits)
    return this.#with<K2, V2>({ node, key: options?.key, value: options?.value, isRekeyed: true })
  }

  /** Looks at each record on its way. */
  peek(look: ValueMapper<K, V, void>, named?: Named): KStream<K, V> {
    return this.#same('KSTREAM-PEEK-', named, () => peeking(look))
  }

  /** The end of the way: acts on each record. */
  foreach(act: ValueMapper<K, V, void>, named?: Named): void {
    this.#step('KSTREAM-FOREACH-', named, () =>
      operator<K, V, never, never>(
        () =>
          ({ key, value }) =>
            act(value, key),
      ),
    )
  }

  /** Writes each record as a line of text, to the terminal if no other way is given. */
  print(options: PrintOptions<K, V> = {}): void {
    const { label = this.part.node.name, write = console.log } = options
    const mapper = synchronous('the mapper of print', options.mapper ?? defaultLine)
    this.#step('KSTREAM-PRINTER-', options, () =>
      operator<K, V, never, never>(
        () =>
          ({ key, value }) =>
            write(`[${label}]: ${mapper(value, key)}`),
      ),
    )
  }

  /** Both streams in one. The records of each keep their order. */
  merge<V2>(other: KStream<K, V2>, named?: Named): KStream<K, V | V2> {
    const { graph, node, isRekeyed, sources } = this.part
    const changesKey = isRekeyed || other.part.isRekeyed
    const merged = processorNode(graph.nameStep('KSTREAM-MERGE-', nameOf(named)), passingOn, { changesKey })
    graph.add([node, other.part.node], merged)
    return this.#with<K, V | V2>({
      node: merged,
      key: undefined,
      isRekeyed: changesKey,
      sources: new Set([...sources, ...other.part.sources]),
    })
  }

  /**
   * Begins to split the stream:
   *
   *     const { large, rest } = orders
   *       .split()
   *       .branch((order) => order.total > 100, { name: 'large' })
   *       .defaultBranch({ name: 'rest' })
   */
  split(named: Named = {}): BranchedKStream<K, V> {
    return new BranchedKStream(this.part, named)
  }

  /** Writes to a topic, and reads from it again: all records of a key come to one partition. */
  repartition(options: Repartitioned<K, V> = {}): KStream<K, V> {
    const { graph, node } = this.part
    const { key = this.part.key, value = this.part.value, partitions, partitioner } = options
    if (partitions !== undefined && !(Number.isInteger(partitions) && partitions > 0)) {
      throw new RangeError(`a topic cannot have ${partitions} partitions`)
    }
    const name = options.name ?? graph.nameStep('KSTREAM-REPARTITION-')
    const repartition = newRepartition(graph, name, {
      key: key as Serde<unknown> | undefined,
      value: value as Serde<unknown> | undefined,
      canMerge: false,
      partitionCount: partitions,
      partitioner: partitioner as Parameters<typeof newRepartition>[2]['partitioner'],
    })
    graph.add([node], repartition)
    return this.#with<K, V>({ node: repartition, key, value, isRekeyed: false, sources: new Set([repartition.name]) })
  }

  /** Writes each record to a topic, or to the one that a function chooses. */
  to(topic: string | Topic<K, V> | TopicNameExtractor<K, V>, options: Produced<K, V> = {}): void {
    const { graph, node } = this.part
    const typed = typeof topic === 'object' ? topic : undefined
    const name = graph.nameStep('KSTREAM-SINK-', options.name)
    const target = typeof topic === 'object' ? topic.name : topic
    const key = options.key ?? typed?.key ?? this.part.key
    const value = options.value ?? typed?.value ?? this.part.value
    const { partitioner } = options
    graph.add(
      [node],
      new GraphNode(name, (topology, parents) => topology.addSink(name, target, { parents, key, value, partitioner })),
    )
  }

  /** The newest value of each key. A null deletes. */
  toTable(options: Materialized<K, NonNullable<V>> & Named = {}): KTable<K, NonNullable<V>> {
    return new KTable(streamToTable(this.part, options))
  }

  groupByKey(options: Serdes<K, V> & Named = {}): KGroupedStream<K, V> {
    const { key = this.part.key, value = this.part.value } = options
    return new KGroupedStream(new StreamGroup({ ...this.part, key, value }, options.name))
  }

  /** Groups by another key; `options` may be the serde of that key alone. */
  groupBy<K2>(
    mapper: KeyValueMapper<K, V, K2>,
    options: Serde<K2> | (Serdes<K2, V> & Named) = {},
  ): KGroupedStream<K2, V> {
    const {
      key,
      value = this.part.value,
      name,
    }: Serdes<K2, V> & Named = 'serialize' in options ? { key: options } : options
    const { graph } = this.part
    const selected = processorNode(graph.nameStep('KSTREAM-KEY-SELECT-', name), () => selectingKey(mapper), {
      changesKey: true,
    })
    graph.add([this.part.node], selected)
    return new KGroupedStream(
      new StreamGroup<K2, V>({ ...this.part, node: selected, key, value, isRekeyed: true }, name),
    )
  }

  /** Joins each record with those of the same key that are near enough in time, or with what a table holds for it. */
  join<R, J>(
    other: KStream<K, R>,
    joiner: ValueJoiner<K, V, R, J>,
    windows: JoinWindows,
    options?: StreamJoined<K, V, R>,
  ): KStream<K, J>
  join<R, J>(table: KTable<K, R>, joiner: ValueJoiner<K, V, R, J>, options?: Joined<K, V>): KStream<K, J>
  join<KT, R, J>(
    table: GlobalKTable<KT, R>,
    keyOf: KeyValueMapper<K, V, KT | null>,
    joiner: ValueJoiner<K, V, R, J>,
    named?: Named,
  ): KStream<K, J>
  join(...parts: never[]): never {
    return this.#join('inner', parts)
  }

  /** As `join`; where there is nothing to join with, the other value is null. */
  leftJoin<R, J>(
    other: KStream<K, R>,
    joiner: ValueJoiner<K, V, R | null, J>,
    windows: JoinWindows,
    options?: StreamJoined<K, V, R>,
  ): KStream<K, J>
  leftJoin<R, J>(table: KTable<K, R>, joiner: ValueJoiner<K, V, R | null, J>, options?: Joined<K, V>): KStream<K, J>
  leftJoin<KT, R, J>(
    table: GlobalKTable<KT, R>,
    keyOf: KeyValueMapper<K, V, KT | null>,
    joiner: ValueJoiner<K, V, R | null, J>,
    named?: Named,
  ): KStream<K, J>
  leftJoin(...parts: never[]): never {
    return this.#join('left', parts)
  }

  /** As `leftJoin`, for the records of both streams. */
  outerJoin<R, J>(
    other: KStream<K, R>,
    joiner: ValueJoiner<K, V | null, R | null, J>,
    windows: JoinWindows,
    options: StreamJoined<K, V, R> = {},
  ): KStream<K, J> {
    return new KStream(joinStreams('outer', this.part, other.part, joiner, windows, options))
  }

  /** A step of one's own, which may forward records of any key. */
  process<K2, V2>(
    make: () => Processor<K, V, K2, V2>,
    options: ProcessorOptions & Serdes<K2, V2> = {},
  ): KStream<K2, V2> {
    const { graph } = this.part
    const name = options.name ?? graph.nameStep('KSTREAM-PROCESSOR-')
    const node = processorNode(name, make, { stores: options.stores ?? [], changesKey: true, changesValue: true })
    graph.add([this.part.node], node)
    return this.#with<K2, V2>({ node, key: options.key, value: options.value, isRekeyed: true })
  }

  /** A step of one's own that leaves the key as it is. */
  processValues<V2>(
    make: () => FixedKeyProcessor<K, V, V2>,
    options: ProcessorOptions & { readonly value?: Serde<V2> | undefined } = {},
  ): KStream<K, V2> {
    const { graph } = this.part
    const name = options.name ?? graph.nameStep('KSTREAM-PROCESSVALUES-')
    const node = processorNode(name, make as unknown as () => Processor<K, V, K, V2>, {
      stores: options.stores ?? [],
      changesValue: true,
    })
    graph.add([this.part.node], node)
    return this.#with<K, V2>({ node, value: options.value })
  }

  /** What follows the other side are functions, then windows or options, as the overloads say. */
  #join(kind: 'inner' | 'left', [other, first, second, third]: readonly unknown[]): never {
    const [functionOrJoiner, options] = [first as never, (third ?? {}) as Named]
    if (other instanceof KStream) {
      return new KStream(
        joinStreams(kind, this.part, other.part, functionOrJoiner, second as JoinWindows, options),
      ) as never
    }
    const isLeft = kind === 'left'
    const joined =
      other instanceof GlobalKTable
        ? joinWithGlobalTable(isLeft, this.part, other.part, functionOrJoiner, second as never, options)
        : joinWithTable(isLeft, this.part, (other as KTable<K, never>).part, functionOrJoiner, (second ?? {}) as Named)
    return new KStream(joined) as never
  }

  #same(prefix: string, named: Named | undefined, make: () => Processor<K, V, K, V>): KStream<K, V> {
    return this.#with<K, V>({ node: this.#step(prefix, named, make), value: this.part.value })
  }

  #step<K2, V2>(
    prefix: string,
    named: Named | undefined,
    make: () => Processor<K, V, K2, V2>,
    options?: StepOptions,
  ): GraphNode {
    const { graph, node } = this.part
    return graph.add([node], processorNode(graph.nameStep(prefix, nameOf(named)), make, options))
  }

  /** The key's serde stays unless another one, or none, is named; a value's has to be named. */
  #with<K2, V2>(changed: { node: GraphNode } & Partial<StreamPart<K2, V2>>): KStream<K2, V2> {
    const { key } = this.part as unknown as StreamPart<K2, V2>
    return new KStream<K2, V2>({ ...this.part, key, value: undefined, ...changed })
  }
}

export interface PrintOptions<K, V> extends Named {
  /** Stands in front of each line; the name of the step before if left out. */
  readonly label?: string
  readonly mapper?: (value: V, key: K) => string
  readonly write?: (line: string) => void
}

function defaultLine(value: unknown, key: unknown): string {
  const text = (part: unknown) => (typeof part === 'object' && part !== null ? JSON.stringify(part) : String(part))
  return `${text(key)}, ${text(value)}`
}

export interface Branched<K, V, N extends string> {
  /** By which the stream is found. */
  readonly name?: N
  /** Goes on with the branch right here. What it returns stands under the name; nothing does if it returns nothing. */
  readonly with?: (stream: KStream<K, V>) => KStream<K, V> | undefined
}

/** The streams of a split by their names; those without one by their number from 1, the default branch by 0. */
export type Branches<K, V, N extends string> = Readonly<Record<N, KStream<K, V>>>

interface Taken<K, V> {
  readonly child: string
  readonly predicate: ValueMapper<K, V, boolean>
}

/** A stream that is being split: each record goes to the first branch that wants it. */
export class BranchedKStream<K, V, N extends string = never> {
  readonly #part: StreamPart<K, V>
  readonly #taken: Taken<K, V>[] = []
  readonly #streams: Record<string, KStream<K, V>> = {}

  constructor(part: StreamPart<K, V>, named: Named) {
    const taken = this.#taken
    const name = part.graph.nameStep('KSTREAM-BRANCH-', named.name)
    const node = part.graph.add(
      [part.node],
      processorNode(name, () => branching(taken)),
    )
    this.#part = { ...part, node }
  }

  branch<M extends string = `${number}`>(
    predicate: ValueMapper<K, V, boolean>,
    branched: Branched<K, V, M> = {},
  ): BranchedKStream<K, V, N | M> {
    this.#take(predicate, String(this.#taken.length + 1), branched)
    return this as BranchedKStream<K, V, N | M>
  }

  /** Takes the records that no other branch wants. */
  defaultBranch<M extends string = '0'>(branched: Branched<K, V, M> = {}): Branches<K, V, N | M> {
    this.#take(() => true, '0', branched)
    return this.noDefaultBranch() as Branches<K, V, N | M>
  }

  /** Drops the records that no branch wants. */
  noDefaultBranch(): Branches<K, V, N> {
    return this.#streams as Branches<K, V, N>
  }

  #take(predicate: ValueMapper<K, V, boolean>, number: string, branched: Branched<K, V, string>): void {
    const { graph, node } = this.#part
    const name = branched.name ?? number
    const child = node.name + name
    graph.nameStep('KSTREAM-BRANCH-')
    this.#taken.push({ child, predicate })
    const branch = new KStream({ ...this.#part, node: graph.add([node], processorNode(child, passingOn)) })
    const stream = branched.with === undefined ? branch : branched.with(branch)
    if (stream !== undefined) this.#streams[name] = stream
  }
}

/**
 * The newest value of each key, and the stream of its changes. Its functions look values up as well as change them, so they
 * answer at once, without a promise. They are not asked about deletes.
 */
export class KTable<K, V> {
  /** What the builder knows of it. */
  readonly part: TablePart<K, V>

  constructor(part: TablePart<K, V>) {
    this.part = part
  }

  /** By which the table's store is asked from outside. */
  get queryableStoreName(): string | undefined {
    return this.part.store
  }

  /** A value that does not fit is deleted from the result. */
  filter(predicate: (value: V, key: K) => boolean, options: Materialized<K, V> & Named = {}): KTable<K, V> {
    const fits = synchronous('the predicate of a table', predicate)
    const map = (key: K, value: V) => (fits(value, key) ? value : null)
    return this.#map('KTABLE-FILTER-', { map, isFilter: true }, options, this.part.value)
  }

  filterNot(predicate: (value: V, key: K) => boolean, options: Materialized<K, V> & Named = {}): KTable<K, V> {
    const fits = synchronous('the predicate of a table', predicate)
    return this.filter((value, key) => !fits(value, key), options)
  }

  /** A null deletes the key from the result. */
  mapValues<R>(mapper: (value: V, key: K) => R | null, options: Materialized<K, R> & Named = {}): KTable<K, R> {
    const map = synchronousOrNull('the mapper of a table', (key: K, value: V) => mapper(value, key))
    return this.#map('KTABLE-MAPVALUES-', { map, isFilter: false }, options)
  }

  // This overload comes first, because every function has a `name` and so would pass for `Named`.
  toStream<K2>(
    mapper: KeyValueMapper<K, V | null, K2>,
    options?: Named & { key?: Serde<K2> | undefined },
  ): KStream<K2, V | null>
  /** The changes as records; a delete has the value null. */
  toStream(named?: Named): KStream<K, V | null>
  toStream<K2>(
    first: Named | KeyValueMapper<K, V | null, K2> = {} as Named,
    options: Named & { key?: Serde<K2> | undefined } = {},
  ): KStream<K, V | null> | KStream<K2, V | null> {
    const { graph, node, key, value, sources } = this.part
    const named = typeof first === 'function' ? options : first
    const step = processorNode(graph.nameStep('KTABLE-TOSTREAM-', named.name), toRecords<K, V>)
    graph.add([node], step)
    const stream = new KStream<K, V | null>({
      graph,
      node: step,
      key,
      value: value as Serde<V | null> | undefined,
      isRekeyed: false,
      sources,
    })
    return typeof first === 'function'
      ? stream.selectKey(first as KeyValueMapper<K, V | null, K2>, { key: options.key })
      : stream
  }

  /** Groups by another key, with the value that counts there. */
  groupBy<K2, V2>(
    mapper: (key: K, value: V) => Pair<K2, V2>,
    options: Serdes<K2, V2> & Named = {},
  ): KGroupedTable<K2, V2> {
    const { graph, node, operator: source } = this.part
    const select = synchronous('the groupBy function of a table', mapper)
    const step = processorNode(graph.nameStep('KTABLE-SELECT-', options.name), () => regrouping(select))
    graph.add([node], step)
    source.sendOldValues(true)
    return new KGroupedTable({ graph, node: step, key: options.key, value: options.value, name: options.name })
  }

  /** A value for each key that both tables have. */
  join<R, J>(
    other: KTable<K, R>,
    joiner: (left: V, right: R, key: K) => J | null,
    options: Materialized<K, J> & InnerJoined = {},
  ): KTable<K, J> {
    return new KTable(
      joinTables('inner', this.part, other.part, joiner as (left: V | null, right: R | null) => J | null, options),
    )
  }

  /** A value for each key of this table; the other one may have none. */
  leftJoin<R, J>(
    other: KTable<K, R>,
    joiner: (left: V, right: R | null, key: K) => J | null,
    options: Materialized<K, J> & Named = {},
  ): KTable<K, J> {
    return new KTable(
      joinTables('left', this.part, other.part, joiner as (left: V | null, right: R | null) => J | null, options),
    )
  }

  /** A value for each key that either table has. */
  outerJoin<R, J>(
    other: KTable<K, R>,
    joiner: (left: V | null, right: R | null, key: K) => J | null,
    options: Materialized<K, J> & Named = {},
  ): KTable<K, J> {
    return new KTable(joinTables('outer', this.part, other.part, joiner, options))
  }

  /** Joins each row with the one of the other table that `foreignKeyOf` says it points to. */
  joinByForeignKey<F, R, J>(
    other: KTable<F, R>,
    foreignKeyOf: (value: V, key: K) => F | null,
    joiner: (left: V, right: R, key: K) => J | null,
    options: Materialized<K, J> & TableJoined<K, F> = {},
  ): KTable<K, J> {
    const join = joiner as (left: V, right: R | null, key: K) => J | null
    return new KTable(joinByForeignKey(false, this.part, other.part, foreignKeyOf, join, options))
  }

  /** As `joinByForeignKey`; the other value is null for rows that point to nothing. */
  leftJoinByForeignKey<F, R, J>(
    other: KTable<F, R>,
    foreignKeyOf: (value: V, key: K) => F | null,
    joiner: (left: V, right: R | null, key: K) => J | null,
    options: Materialized<K, J> & TableJoined<K, F> = {},
  ): KTable<K, J> {
    return new KTable(joinByForeignKey(true, this.part, other.part, foreignKeyOf, joiner, options))
  }

  /** Holds changes back, so that fewer go on: the last one of each key in a while, or the result of each window. */
  suppress(options: Suppressed): KTable<K, V> {
    return new KTable(suppressTable(this.part, options))
  }

  /** Makes new values with a context: for what `mapValues` cannot see. The table has to answer for any key at any time. */
  transformValues<R>(
    make: () => ValueTransformer<K, V, R>,
    options: Materialized<K, R> & Named & Pick<ProcessorOptions, 'stores'> = {},
  ): KTable<K, R> {
    const { graph, node, key } = this.part
    if (options.store === undefined && isMaterialized(options)) graph.nameStore('KTABLE-TRANSFORMVALUES-')
    const name = graph.nameStep('KTABLE-TRANSFORMVALUES-', options.name)
    const transform = new TableTransform<K, V, R>(this.part.operator, make, options.store)
    const part = { key: options.key ?? key, value: options.value }
    const step = new GraphNode(name, (topology, parents) => {
      const own = options.store === undefined ? [] : [tableStore(topology, options.store, options, part)]
      topology.addProcessor(name, () => transform.make(), { parents, stores: [...own, ...(options.stores ?? [])] })
    })
    graph.add([node], step)
    return new KTable<K, R>({
      ...this.part,
      ...part,
      node: step,
      operator: transform,
      store: options.store,
      isVersioned: this.#isVersionedAfter(options),
    })
  }

  /** A step without a store of its own reads the versions of the table before it. */
  #isVersionedAfter({ store, history }: Pick<Materialized<K, never>, 'store' | 'history'>): boolean {
    return store === undefined ? (this.part.isVersioned ?? this.part.historyMs !== undefined) : history !== undefined
  }

  #map<R>(
    prefix: string,
    how: { readonly map: (key: K, value: V) => R | null; readonly isFilter: boolean },
    options: Materialized<K, R> & Named,
    value?: Serde<R> | undefined,
  ): KTable<K, R> {
    const { graph, node, key } = this.part
    // A store without a name is of no use here, but Kafka's library counts it.
    if (options.store === undefined && isMaterialized(options)) graph.nameStore(prefix)
    const map = new TableMap<K, V, R>({
      before: this.part.operator,
      store: options.store,
      isAfterVersioned: this.#isVersionedAfter({}),
      ...how,
    })
    const name = graph.nameStep(prefix, options.name)
    const part = { key: options.key ?? key, value: options.value ?? value }
    const step = new GraphNode(name, (topology, parents) => {
      const stores = options.store === undefined ? [] : [tableStore(topology, options.store, options, part)]
      topology.addProcessor(name, () => map.make(), { parents, stores })
    })
    graph.add([node], step)
    return new KTable<K, R>({
      ...this.part,
      ...part,
      node: step,
      operator: map,
      store: options.store,
      isVersioned: this.#isVersionedAfter(options),
    })
  }
}

function toRecords<K, V>(): Processor<K, Change<V>, K, V | null> {
  return operator((context) => (record) => context.forward(record.withValue(record.value.newValue)))
}

/** A table that every instance has whole. */
export class GlobalKTable<K, V> {
  /** What the builder knows of it. */
  readonly part: GlobalTablePart<K, V>

  constructor(part: GlobalTablePart<K, V>) {
    this.part = part
  }

  /** By which the table's store is asked from outside. */
  get queryableStoreName(): string | undefined {
    return this.part.store
  }
}

/** A stream whose records are looked at key by key. Records without key or value do not count. */
export class KGroupedStream<K, V> {
  /** What the builder knows of it. */
  readonly group: StreamGroup<K, V>

  constructor(group: StreamGroup<K, V>) {
    this.group = group
  }

  count(options: Materialized<K, number> & Named = {}): KTable<K, number> {
    skipNameOfCount(this.group, options)
    return this.#aggregate('KSTREAM-AGGREGATE-', () => 0, counting, options, int64())
  }

  /** The first value of a key stands for itself. A null deletes the key. */
  reduce(reducer: Reducer<V>, options: Materialized<K, V> & Named = {}): KTable<K, V> {
    const add: Aggregator<K, V, V> = (_key, value, aggregate) => reducer(aggregate, value)
    return this.#aggregate('KSTREAM-REDUCE-', () => undefined, add, options, this.group.part.value)
  }

  /** A null deletes the key. */
  aggregate<A>(
    initializer: Initializer<A>,
    aggregator: Aggregator<K, V, A>,
    options: Materialized<K, A> & Named = {},
  ): KTable<K, A> {
    return this.#aggregate('KSTREAM-AGGREGATE-', initializer, aggregator, options, undefined)
  }

  /** Begins an aggregate that other grouped streams add to as well. */
  cogroup<A>(aggregator: Aggregator<K, V, A>): CogroupedKStream<K, A> {
    return new CogroupedKStream<K, A>([]).cogroup(this, aggregator)
  }

  /** Looks at the records window by window, or session by session. */
  windowedBy(windows: FixedWindows | SlidingWindows): TimeWindowedKStream<K, V>
  windowedBy(windows: SessionWindows): SessionWindowedKStream<K, V>
  windowedBy(
    windows: FixedWindows | SlidingWindows | SessionWindows,
  ): TimeWindowedKStream<K, V> | SessionWindowedKStream<K, V> {
    return windows instanceof SessionWindows
      ? new SessionWindowedKStream(this.group, windows)
      : new TimeWindowedKStream(this.group, windows)
  }

  #aggregate<A>(
    prefix: string,
    begin: (value: V) => A | undefined,
    add: Aggregator<K, V, A>,
    options: Materialized<K, A> & Named,
    valueSerde: Serde<A> | undefined,
  ): KTable<K, A> {
    const serdes = { key: options.key ?? this.group.part.key, value: options.value ?? valueSerde }
    const kind = withoutWindows<K, V, A>(begin, options, serdes)
    return new KTable(aggregateStream(this.group, prefix, kind, add, options, serdes.value))
  }
}

/** Kafka's library uses up one more number for a count that has options for its store, but no name. */
function skipNameOfCount<K, V>({ part }: StreamGroup<K, V>, options: Materialized<K, number>): void {
  if (options.store === undefined && isMaterialized(options)) part.graph.nameStore('KSTREAM-AGGREGATE-')
}

/** A grouped stream whose records are looked at window by window. */
export class TimeWindowedKStream<K, V> {
  readonly #group: StreamGroup<K, V>
  readonly #windows: FixedWindows | SlidingWindows
  readonly #emit: EmitStrategy

  constructor(group: StreamGroup<K, V>, windows: FixedWindows | SlidingWindows, emit: EmitStrategy = 'onWindowUpdate') {
    this.#group = group
    this.#windows = windows
    this.#emit = emit
  }

  /** With `onWindowClose` each window gives one result, when no more records can come. */
  emitStrategy(strategy: EmitStrategy): TimeWindowedKStream<K, V> {
    return new TimeWindowedKStream(this.#group, this.#windows, strategy)
  }

  count(options: Materialized<K, number> & Named = {}): KTable<Windowed<K>, number> {
    if (!(this.#windows instanceof SlidingWindows)) skipNameOfCount(this.#group, options)
    return this.#aggregate('KSTREAM-AGGREGATE-', () => 0, counting, options, int64())
  }

  /** The first value of a window stands for itself. */
  reduce(reducer: Reducer<V>, options: Materialized<K, V> & Named = {}): KTable<Windowed<K>, V> {
    const add: Aggregator<K, V, V> = (_key, value, aggregate) => reducing(reducer, aggregate, value)
    return this.#aggregate('KSTREAM-REDUCE-', () => null as V, add, options, this.#group.part.value)
  }

  aggregate<A>(
    initializer: Initializer<A>,
    aggregator: Aggregator<K, V, A>,
    options: Materialized<K, A> & Named = {},
  ): KTable<Windowed<K>, A> {
    return this.#aggregate('KSTREAM-AGGREGATE-', initializer, aggregator, options, undefined)
  }

  #aggregate<A>(
    prefix: string,
    begin: Initializer<A>,
    add: Aggregator<K, V, A>,
    options: Materialized<K, A> & Named,
    valueSerde: Serde<A> | undefined,
  ): KTable<Windowed<K>, A> {
    const serdes = { key: options.key ?? this.#group.part.key, value: options.value ?? valueSerde }
    const kind = withWindows<K, V, A>(this.#windows, this.#emit, begin, options, serdes)
    return new KTable(aggregateStream(this.#group, prefix, kind, add, options, serdes.value))
  }
}

/** A grouped stream whose records are looked at session by session. */
export class SessionWindowedKStream<K, V> {
  readonly #group: StreamGroup<K, V>
  readonly #windows: SessionWindows
  readonly #emit: EmitStrategy

  constructor(group: StreamGroup<K, V>, windows: SessionWindows, emit: EmitStrategy = 'onWindowUpdate') {
    this.#group = group
    this.#windows = windows
    this.#emit = emit
  }

  /** With `onWindowClose` each session gives one result, when it can grow no more. */
  emitStrategy(strategy: EmitStrategy): SessionWindowedKStream<K, V> {
    return new SessionWindowedKStream(this.#group, this.#windows, strategy)
  }

  count(options: Materialized<K, number> & Named = {}): KTable<Windowed<K>, number> {
    skipNameOfCount(this.#group, options)
    const merge = (_key: K, first: number, second: number) => first + second
    return this.#aggregate('KSTREAM-AGGREGATE-', () => 0, counting, merge, options, int64())
  }

  /** The first value of a session stands for itself. */
  reduce(reducer: Reducer<V>, options: Materialized<K, V> & Named = {}): KTable<Windowed<K>, V> {
    const add: Aggregator<K, V, V> = (_key, value, aggregate) => reducing(reducer, aggregate, value)
    const merge = (_key: K, first: V, second: V) => reducing(reducer, first, second) as V
    return this.#aggregate('KSTREAM-REDUCE-', () => null as V, add, merge, options, this.#group.part.value)
  }

  /** `merger` makes one aggregate where a record joins two sessions; its first call gets what `initializer` gives. */
  aggregate<A>(
    initializer: Initializer<A>,
    aggregator: Aggregator<K, V, A>,
    merger: Merger<K, A>,
    options: Materialized<K, A> & Named = {},
  ): KTable<Windowed<K>, A> {
    return this.#aggregate('KSTREAM-AGGREGATE-', initializer, aggregator, merger, options, undefined)
  }

  #aggregate<A>(
    prefix: string,
    begin: Initializer<A>,
    add: Aggregator<K, V, A>,
    merge: Merger<K, A>,
    options: Materialized<K, A> & Named,
    valueSerde: Serde<A> | undefined,
  ): KTable<Windowed<K>, A> {
    const serdes = { key: options.key ?? this.#group.part.key, value: options.value ?? valueSerde }
    const kind = withSessions<K, V, A>(this.#windows, this.#emit, begin, merge, options, serdes)
    return new KTable(aggregateStream(this.#group, prefix, kind, add, options, serdes.value))
  }
}

/** Several grouped streams whose records make one aggregate for each key. */
export class CogroupedKStream<K, A> {
  readonly #groups: readonly CogroupedGroup<K, A>[]

  constructor(groups: readonly CogroupedGroup<K, A>[]) {
    this.#groups = groups
  }

  /** Adds the records of another stream to the same aggregates. */
  cogroup<V>(stream: KGroupedStream<K, V>, aggregator: Aggregator<K, V, A>): CogroupedKStream<K, A> {
    const group = { group: stream.group, add: aggregator } as unknown as CogroupedGroup<K, A>
    return new CogroupedKStream([...this.#groups, group])
  }

  windowedBy(windows: FixedWindows | SlidingWindows): TimeWindowedCogroupedKStream<K, A>
  windowedBy(windows: SessionWindows): SessionWindowedCogroupedKStream<K, A>
  windowedBy(
    windows: FixedWindows | SlidingWindows | SessionWindows,
  ): TimeWindowedCogroupedKStream<K, A> | SessionWindowedCogroupedKStream<K, A> {
    return windows instanceof SessionWindows
      ? new SessionWindowedCogroupedKStream(this.#groups, windows)
      : new TimeWindowedCogroupedKStream(this.#groups, windows)
  }

  aggregate(initializer: Initializer<A>, options: Materialized<K, A> & Named = {}): KTable<K, A> {
    const serdes = { key: options.key ?? this.#groups[0]!.group.part.key, value: options.value }
    return new KTable(aggregateTogether(this.#groups, withoutWindows(initializer, options, serdes), options))
  }
}

/** Several grouped streams whose records make one aggregate for each key and window. */
export class TimeWindowedCogroupedKStream<K, A> {
  readonly #groups: readonly CogroupedGroup<K, A>[]
  readonly #windows: FixedWindows | SlidingWindows

  constructor(groups: readonly CogroupedGroup<K, A>[], windows: FixedWindows | SlidingWindows) {
    this.#groups = groups
    this.#windows = windows
  }

  aggregate(initializer: Initializer<A>, options: Materialized<K, A> & Named = {}): KTable<Windowed<K>, A> {
    const serdes = { key: options.key ?? this.#groups[0]!.group.part.key, value: options.value }
    const kind = withWindows<K, unknown, A>(this.#windows, 'onWindowUpdate', initializer, options, serdes)
    return new KTable(aggregateTogether(this.#groups, { ...kind, key: options.key && kind.key }, options))
  }
}

/** Several grouped streams whose records make one aggregate for each key and session. */
export class SessionWindowedCogroupedKStream<K, A> {
  readonly #groups: readonly CogroupedGroup<K, A>[]
  readonly #windows: SessionWindows

  constructor(groups: readonly CogroupedGroup<K, A>[], windows: SessionWindows) {
    this.#groups = groups
    this.#windows = windows
  }

  aggregate(
    initializer: Initializer<A>,
    merger: Merger<K, A>,
    options: Materialized<K, A> & Named = {},
  ): KTable<Windowed<K>, A> {
    const serdes = { key: options.key ?? this.#groups[0]!.group.part.key, value: options.value }
    const kind = withSessions<K, unknown, A>(this.#windows, 'onWindowUpdate', initializer, merger, options, serdes)
    return new KTable(aggregateTogether(this.#groups, { ...kind, key: options.key && kind.key }, options))
  }
}

/** A table whose values are looked at by another key. What a value was before leaves its group again. */
export class KGroupedTable<K, V> {
  readonly #part: GroupedTablePart<K, V>

  constructor(part: GroupedTablePart<K, V>) {
    this.#part = part
  }

  count(options: Materialized<K, number> & Named = {}): KTable<K, number> {
    const how = {
      begin: () => 0,
      add: (_key: K, _value: V, count: number) => count + 1,
      subtract: (_key: K, _value: V, count: number) => count - 1,
    }
    return this.#aggregate('KTABLE-AGGREGATE-', how, { value: int64(), ...options })
  }

  reduce(adder: Reducer<V>, subtractor: Reducer<V>, options: Materialized<K, V> & Named = {}): KTable<K, V> {
    const how = {
      begin: () => undefined,
      add: (_key: K, value: V, aggregate: V) => adder(aggregate, value),
      subtract: (_key: K, value: V, aggregate: V) => subtractor(aggregate, value),
    }
    const value = options.value ?? this.#part.value
    return this.#aggregate('KTABLE-REDUCE-', how, value === undefined ? options : { ...options, value })
  }

  aggregate<A>(
    initializer: Initializer<A>,
    adder: Aggregator<K, V, A>,
    subtractor: Aggregator<K, V, A>,
    options: Materialized<K, A> & Named = {},
  ): KTable<K, A> {
    const how = { begin: synchronous('an initializer', initializer), add: adder, subtract: subtractor }
    return this.#aggregate('KTABLE-AGGREGATE-', how, options)
  }

  #aggregate<A>(
    prefix: string,
    how: Omit<RegroupedAggregateOptions<K, V, A>, 'store'>,
    options: Materialized<K, A> & Named,
  ): KTable<K, A> {
    return new KTable(aggregateTable(this.#part, prefix, how, options))
  }
}

function counting(_key: unknown, _value: unknown, count: number): number {
  return count + 1
}

function reducing<V>(reducer: Reducer<V>, aggregate: V | null, value: V): MaybePromise<V> {
  return aggregate === null ? value : (reducer(aggregate, value) as MaybePromise<V>)
}
