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
import type { GlobalTableJoiner } from '../operators/table-lookup.ts'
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
  checkStepOptions,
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

// The DSL classes share one file because they refer to each other. Their logic is in the neighbouring files.

/**
 * An unbounded sequence of records.
 *
 * Callbacks that inspect a record or compute a value receive `(value, key)`; those that compute a key receive `(key,
 * value)`. Callbacks may be asynchronous, and records keep their order.
 *
 * @example
 * ```ts
 * import { json, string, topic } from '@ottla/client'
 * import { StreamsBuilder } from '@ottla/streams'
 *
 * const orders = topic('orders', { key: string(), value: json<{ customer: string; total: number }>() })
 * const builder = new StreamsBuilder()
 * builder
 *   .stream(orders)
 *   .filter((order) => order.total > 100)
 *   .selectKey((_id, order) => order.customer, { key: string() })
 *   .to('large-orders')
 * ```
 */
export class KStream<K, V> {
  /** The build-time state of the stream. For internal use. */
  readonly part: StreamPart<K, V>

  constructor(part: StreamPart<K, V>) {
    this.part = part
  }

  /** Keeps the records that match the predicate. A type guard narrows the value type. */
  filter<V2 extends V>(predicate: (value: V, key: K) => value is V2, named?: Named): KStream<K, V2>
  filter(predicate: ValueMapper<K, V, boolean>, named?: Named): KStream<K, V>
  filter(predicate: ValueMapper<K, V, boolean>, named?: Named): KStream<K, V> {
    return this.#same('KSTREAM-FILTER-', named, () => filtering(predicate, true))
  }

  /** Drops the records that match the predicate. */
  filterNot(predicate: ValueMapper<K, V, boolean>, named?: Named): KStream<K, V> {
    return this.#same('KSTREAM-FILTER-', named, () => filtering(predicate, false))
  }

  /** Maps each value and keeps the key. Pass `value` to set the serde of the new values. */
  mapValues<V2>(mapper: ValueMapper<K, V, V2>, options?: Named & { value?: Serde<V2> | undefined }): KStream<K, V2> {
    const node = this.#step('KSTREAM-MAPVALUES-', options, () => mappingValues(mapper), { changesValue: true })
    return this.#with<K, V2>({ node, value: options?.value })
  }

  /** Maps each value to zero or more values with the same key. */
  flatMapValues<V2>(
    mapper: ValueMapper<K, V, Iterable<V2>>,
    options?: Named & { value?: Serde<V2> | undefined },
  ): KStream<K, V2> {
    const node = this.#step('KSTREAM-FLATMAPVALUES-', options, () => mappingToMany(mapper), { changesValue: true })
    return this.#with<K, V2>({ node, value: options?.value })
  }

  /** Gives each record a new key. A later join or aggregate repartitions the stream. */
  selectKey<K2>(mapper: KeyValueMapper<K, V, K2>, options?: Named & { key?: Serde<K2> | undefined }): KStream<K2, V> {
    const node = this.#step('KSTREAM-KEY-SELECT-', options, () => selectingKey(mapper), { changesKey: true })
    return this.#with<K2, V>({ node, key: options?.key, value: this.part.value, isRekeyed: true })
  }

  /** Maps each record to a new `[key, value]` pair. A later join or aggregate repartitions the stream. */
  map<K2, V2>(mapper: KeyValueMapper<K, V, Pair<K2, V2>>, options?: Named & Serdes<K2, V2>): KStream<K2, V2> {
    const traits = { changesKey: true, changesValue: true }
    const node = this.#step('KSTREAM-MAP-', options, () => mapping(mapper), traits)
    return this.#with<K2, V2>({ node, key: options?.key, value: options?.value, isRekeyed: true })
  }

  /** Maps each record to zero or more `[key, value]` pairs. A later join or aggregate repartitions the stream. */
  flatMap<K2, V2>(
    mapper: KeyValueMapper<K, V, Iterable<Pair<K2, V2>>>,
    options?: Named & Serdes<K2, V2>,
  ): KStream<K2, V2> {
    const traits = { changesKey: true, changesValue: true }
    const node = this.#step('KSTREAM-FLATMAP-', options, () => mappingToPairs(mapper), traits)
    return this.#with<K2, V2>({ node, key: options?.key, value: options?.value, isRekeyed: true })
  }

  /** Calls a function for each record and passes the record on unchanged. */
  peek(look: ValueMapper<K, V, void>, named?: Named): KStream<K, V> {
    return this.#same('KSTREAM-PEEK-', named, () => peeking(look))
  }

  /** Calls a function for each record. This is a terminal operation. */
  foreach(act: ValueMapper<K, V, void>, named?: Named): void {
    this.#step('KSTREAM-FOREACH-', named, () =>
      operator<K, V, never, never>(
        () =>
          ({ key, value }) =>
            act(value, key),
      ),
    )
  }

  /** Prints each record as one line, by default with `console.log`. This is a terminal operation. */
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

  /** Merges two streams. The records of each stream keep their order. */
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
   * Splits the stream into branches. Each record goes to the first branch whose predicate matches.
   *
   * @example
   * ```ts
   * import type { KStream } from '@ottla/streams'
   *
   * declare const orders: KStream<string, { total: number }>
   * const { large, rest } = orders
   *   .split()
   *   .branch((order) => order.total > 100, { name: 'large' })
   *   .defaultBranch({ name: 'rest' })
   * large.to('large-orders')
   * rest.to('other-orders')
   * ```
   */
  split(named: Named = {}): BranchedKStream<K, V> {
    return new BranchedKStream(this.part, named)
  }

  /** Routes the stream through an internal topic, so that all records with the same key are in one partition. */
  repartition(options: Repartitioned<K, V> = {}): KStream<K, V> {
    const { graph, node } = this.part
    checkStepOptions(options)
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

  /** Writes each record to a topic, or to the topic that a function chooses for it. This is a terminal operation. */
  to(topic: string | Topic<K, V> | TopicNameExtractor<K, V>, options: Produced<K, V> = {}): void {
    const { graph, node } = this.part
    checkStepOptions(options)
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

  /** Converts the stream to a table of the latest value of each key. A null value deletes the key. */
  toTable(options: Materialized<K, NonNullable<V>> & Named = {}): KTable<K, NonNullable<V>> {
    return new KTable(streamToTable(this.part, options))
  }

  /** Groups records by their current key, for aggregation. The stream is repartitioned only if its key has changed. */
  groupByKey(options: Serdes<K, V> & Named = {}): KGroupedStream<K, V> {
    const { key = this.part.key, value = this.part.value } = options
    return new KGroupedStream(new StreamGroup({ ...this.part, key, value }, options.name))
  }

  /** Groups records by a new key, which adds a repartition topic. `options` may be just the serde of that key. */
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

  /**
   * Performs an inner join: with the records of another stream that have the same key and fall into the join window,
   * with a table's value for the same key, or with a global table's value for a derived key. Unless the other side is a
   * global table, both inputs must be co-partitioned.
   *
   * @example
   * ```ts
   * import { JoinWindows, type KStream, type KTable } from '@ottla/streams'
   *
   * declare const orders: KStream<string, { total: number }>
   * declare const payments: KStream<string, { amount: number }>
   * declare const regions: KTable<string, string>
   *
   * const paid = orders.join(
   *   payments,
   *   (order, payment) => ({ due: order.total - payment.amount }),
   *   JoinWindows.ofTimeDifferenceAndGrace('1h', '5m'),
   * )
   * const withRegion = orders.join(regions, (order, region) => ({ ...order, region }))
   * ```
   */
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
    joiner: GlobalTableJoiner<K, KT, V, R, J>,
    named?: Named,
  ): KStream<K, J>
  join(...parts: never[]): never {
    return this.#join('inner', parts)
  }

  /**
   * Like `join`, but a record without a match is joined with null. In a stream-stream join, that happens when its
   * window closes.
   */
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
    joiner: GlobalTableJoiner<K, KT | null, V, R | null, J>,
    named?: Named,
  ): KStream<K, J>
  leftJoin(...parts: never[]): never {
    return this.#join('left', parts)
  }

  /** Like `leftJoin` of two streams, but unmatched records of both streams are joined with null. */
  outerJoin<R, J>(
    other: KStream<K, R>,
    joiner: ValueJoiner<K, V | null, R | null, J>,
    windows: JoinWindows,
    options: StreamJoined<K, V, R> = {},
  ): KStream<K, J> {
    return new KStream(joinStreams('outer', this.part, other.part, joiner, windows, options))
  }

  /** Applies a custom processor. It may change the key, so a later join or aggregate repartitions the stream. */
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

  /** Applies a custom processor that cannot change the key, so no repartitioning is needed afterwards. */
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

  /** Dispatches the join overloads by the type of the other side. */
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

  /** Derives a new stream. It inherits the key serde unless `changed` overrides it, but never the value serde. */
  #with<K2, V2>(changed: { node: GraphNode } & Partial<StreamPart<K2, V2>>): KStream<K2, V2> {
    const { key } = this.part as unknown as StreamPart<K2, V2>
    return new KStream<K2, V2>({ ...this.part, key, value: undefined, ...changed })
  }
}

/** Options of `KStream.print`. `mapper` formats a record, and `write` outputs the line. */
export interface PrintOptions<K, V> extends Named {
  /** The prefix of each line. The default is the name of the upstream node. */
  readonly label?: string
  readonly mapper?: (value: V, key: K) => string
  readonly write?: (line: string) => void
}

function defaultLine(value: unknown, key: unknown): string {
  const text = (part: unknown) => (typeof part === 'object' && part !== null ? JSON.stringify(part) : String(part))
  return `${text(key)}, ${text(value)}`
}

/** Options of one branch of a split. */
export interface Branched<K, V, N extends string> {
  /** The key of this branch in the resulting `Branches`. */
  readonly name?: N
  /**
   * Continues the branch inline. The returned stream is stored under the branch's name; if nothing is returned, the
   * branch is omitted.
   */
  readonly with?: (stream: KStream<K, V>) => KStream<K, V> | undefined
}

/** The streams of a split by name. Unnamed branches are numbered from 1, and the default branch is 0. */
export type Branches<K, V, N extends string> = Readonly<Record<N, KStream<K, V>>>

interface Taken<K, V> {
  readonly child: string
  readonly predicate: ValueMapper<K, V, boolean>
}

/** A stream that is being split. Each record goes to the first branch whose predicate matches. */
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

  /** Adds a branch for the records that match the predicate and no earlier branch. */
  branch<M extends string = `${number}`>(
    predicate: ValueMapper<K, V, boolean>,
    branched: Branched<K, V, M> = {},
  ): BranchedKStream<K, V, N | M> {
    this.#take(predicate, String(this.#taken.length + 1), branched)
    return this as BranchedKStream<K, V, N | M>
  }

  /** Adds a branch for records that match no predicate, and returns all branches. */
  defaultBranch<M extends string = '0'>(branched: Branched<K, V, M> = {}): Branches<K, V, N | M> {
    this.#take(() => true, '0', branched)
    return this.noDefaultBranch() as Branches<K, V, N | M>
  }

  /** Returns the branches. Records that match no predicate are dropped. */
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
 * A table: the latest value of each key, and the stream of its updates.
 *
 * Callbacks must be synchronous, because they also run during lookups. They are not called for deletes.
 *
 * @example
 * ```ts
 * import { int64, string } from '@ottla/client'
 * import type { KTable } from '@ottla/streams'
 *
 * declare const users: KTable<string, { country: string }>
 * users
 *   .groupBy((_id, user) => [user.country, 1], { key: string(), value: int64() })
 *   .count({ store: 'users-per-country' })
 *   .toStream()
 *   .to('users-per-country')
 * ```
 */
export class KTable<K, V> {
  /** The build-time state of the table. For internal use. */
  readonly part: TablePart<K, V>

  constructor(part: TablePart<K, V>) {
    this.part = part
  }

  /** The store name for interactive queries, or undefined if the table has no named store. */
  get queryableStoreName(): string | undefined {
    return this.part.store
  }

  /** Keeps the rows that match the predicate. A row that stops matching is deleted from the result. */
  filter(predicate: (value: V, key: K) => boolean, options: Materialized<K, V> & Named = {}): KTable<K, V> {
    const fits = synchronous('the predicate of a table', predicate)
    const map = (key: K, value: V) => (fits(value, key) ? value : null)
    return this.#map('KTABLE-FILTER-', { map, isFilter: true }, options, this.part.value)
  }

  /** Removes the rows that match the predicate. */
  filterNot(predicate: (value: V, key: K) => boolean, options: Materialized<K, V> & Named = {}): KTable<K, V> {
    const fits = synchronous('the predicate of a table', predicate)
    return this.filter((value, key) => !fits(value, key), options)
  }

  /** Maps each value. Returning null deletes the key from the result. */
  mapValues<R>(mapper: (value: V, key: K) => R | null, options: Materialized<K, R> & Named = {}): KTable<K, R> {
    const map = synchronousOrNull('the mapper of a table', (key: K, value: V) => mapper(value, key))
    return this.#map('KTABLE-MAPVALUES-', { map, isFilter: false }, options)
  }

  // Converts the table to the stream of its updates, optionally with a new key. A delete becomes a record with a null
  // value.
  toStream<K2>(
    mapper: KeyValueMapper<K, V | null, K2>,
    options?: Named & { key?: Serde<K2> | undefined },
  ): KStream<K2, V | null>
  /** Converts the table to the stream of its updates. A delete becomes a record with a null value. */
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

  /** Groups the table by a new key. The mapper returns that key and the value to aggregate. */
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

  /** Performs an inner join by key: the result has the keys that are in both tables. */
  join<R, J>(
    other: KTable<K, R>,
    joiner: (left: V, right: R, key: K) => J | null,
    options: Materialized<K, J> & InnerJoined = {},
  ): KTable<K, J> {
    return new KTable(
      joinTables('inner', this.part, other.part, joiner as (left: V | null, right: R | null) => J | null, options),
    )
  }

  /** Performs a left join by key: the result has the keys of this table, and the right value may be null. */
  leftJoin<R, J>(
    other: KTable<K, R>,
    joiner: (left: V, right: R | null, key: K) => J | null,
    options: Materialized<K, J> & Named = {},
  ): KTable<K, J> {
    return new KTable(
      joinTables('left', this.part, other.part, joiner as (left: V | null, right: R | null) => J | null, options),
    )
  }

  /** Performs an outer join by key: the result has the keys that are in either table. */
  outerJoin<R, J>(
    other: KTable<K, R>,
    joiner: (left: V | null, right: R | null, key: K) => J | null,
    options: Materialized<K, J> & Named = {},
  ): KTable<K, J> {
    return new KTable(joinTables('outer', this.part, other.part, joiner, options))
  }

  /**
   * Joins each row with the row of the other table whose key `foreignKeyOf` returns. The result keeps this table's key,
   * and the tables need not be co-partitioned.
   *
   * @example
   * ```ts
   * import { json } from '@ottla/client'
   * import type { KTable } from '@ottla/streams'
   *
   * declare const orders: KTable<string, { customerId: string; total: number }>
   * declare const customers: KTable<string, { name: string }>
   *
   * const invoices = orders.joinByForeignKey(
   *   customers,
   *   (order) => order.customerId,
   *   (order, customer) => ({ name: customer.name, total: order.total }),
   *   { value: json<{ name: string; total: number }>() },
   * )
   * ```
   */
  joinByForeignKey<F, R, J>(
    other: KTable<F, R>,
    foreignKeyOf: (value: V, key: K) => F | null,
    joiner: (left: V, right: R, key: K) => J | null,
    options: Materialized<K, J> & TableJoined<K, F> = {},
  ): KTable<K, J> {
    const join = joiner as (left: V, right: R | null, key: K) => J | null
    return new KTable(joinByForeignKey(false, this.part, other.part, foreignKeyOf, join, options))
  }

  /** Like `joinByForeignKey`, but a row without a match is joined with null. */
  leftJoinByForeignKey<F, R, J>(
    other: KTable<F, R>,
    foreignKeyOf: (value: V, key: K) => F | null,
    joiner: (left: V, right: R | null, key: K) => J | null,
    options: Materialized<K, J> & TableJoined<K, F> = {},
  ): KTable<K, J> {
    return new KTable(joinByForeignKey(true, this.part, other.part, foreignKeyOf, joiner, options))
  }

  /**
   * Buffers updates, and emits only the latest update of each key per interval, or the final result of each window.
   *
   * @example
   * ```ts
   * import { type KGroupedStream, TimeWindows } from '@ottla/streams'
   *
   * declare const clicks: KGroupedStream<string, string>
   * const finalCounts = clicks
   *   .windowedBy(TimeWindows.ofSizeAndGrace('1m', '10s'))
   *   .count()
   *   .suppress({ until: 'windowCloses' })
   * ```
   */
  suppress(options: Suppressed): KTable<K, V> {
    return new KTable(suppressTable(this.part, options))
  }

  /**
   * Maps values with access to stores and record metadata. Unless the result is materialized, the transformer also runs
   * for lookups.
   */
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

  /**
   * Returns whether a table that is derived from this one is versioned. If the derived table has no store of its own,
   * it is versioned if this table is.
   */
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
    // An unnamed store is not created here, but its generated name is still consumed, so that later names match those
    // of Kafka Streams.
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

/** A table of which every instance has a complete copy. Streams can join it by any key. */
export class GlobalKTable<K, V> {
  /** The build-time state of the table. For internal use. */
  readonly part: GlobalTablePart<K, V>

  constructor(part: GlobalTablePart<K, V>) {
    this.part = part
  }

  /** The store name for interactive queries, or undefined if the table has no named store. */
  get queryableStoreName(): string | undefined {
    return this.part.store
  }
}

/** A stream grouped by key, ready to be aggregated. Without windows, records with a null key or value are ignored. */
export class KGroupedStream<K, V> {
  /** The build-time state of the grouping. For internal use. */
  readonly group: StreamGroup<K, V>

  constructor(group: StreamGroup<K, V>) {
    this.group = group
  }

  /** Counts the records of each key. */
  count(options: Materialized<K, number> & Named = {}): KTable<K, number> {
    skipNameOfCount(this.group, options)
    return this.#aggregate('KSTREAM-AGGREGATE-', () => 0, counting, options, int64())
  }

  /** Combines the values of each key, starting with the first value. Returning null deletes the key. */
  reduce(reducer: Reducer<V>, options: Materialized<K, V> & Named = {}): KTable<K, V> {
    const add: Aggregator<K, V, V> = (_key, value, aggregate) => reducer(aggregate, value)
    return this.#aggregate('KSTREAM-REDUCE-', () => undefined, add, options, this.group.part.value)
  }

  /** Aggregates the values of each key, starting with the initializer's result. Returning null deletes the key. */
  aggregate<A>(
    initializer: Initializer<A>,
    aggregator: Aggregator<K, V, A>,
    options: Materialized<K, A> & Named = {},
  ): KTable<K, A> {
    return this.#aggregate('KSTREAM-AGGREGATE-', initializer, aggregator, options, undefined)
  }

  /** Starts a cogroup: one aggregate that several grouped streams update. */
  cogroup<A>(aggregator: Aggregator<K, V, A>): CogroupedKStream<K, A> {
    return new CogroupedKStream<K, A>([]).cogroup(this, aggregator)
  }

  /** Groups the records of each key further into time windows or sessions. */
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

/**
 * Skips one number in the generated node names, as Kafka Streams does for a count that has store options but no store
 * name.
 */
function skipNameOfCount<K, V>({ part }: StreamGroup<K, V>, options: Materialized<K, number>): void {
  if (options.store === undefined && isMaterialized(options)) part.graph.nameStore('KSTREAM-AGGREGATE-')
}

/** A grouped stream that is aggregated per key and time window. */
export class TimeWindowedKStream<K, V> {
  readonly #group: StreamGroup<K, V>
  readonly #windows: FixedWindows | SlidingWindows
  readonly #emit: EmitStrategy

  constructor(group: StreamGroup<K, V>, windows: FixedWindows | SlidingWindows, emit: EmitStrategy = 'onWindowUpdate') {
    this.#group = group
    this.#windows = windows
    this.#emit = emit
  }

  /** Sets when results are emitted. With `onWindowClose`, each window emits one result after its grace period. */
  emitStrategy(strategy: EmitStrategy): TimeWindowedKStream<K, V> {
    return new TimeWindowedKStream(this.#group, this.#windows, strategy)
  }

  /** Counts the records of each key in each window. */
  count(options: Materialized<K, number> & Named = {}): KTable<Windowed<K>, number> {
    if (!(this.#windows instanceof SlidingWindows)) skipNameOfCount(this.#group, options)
    return this.#aggregate('KSTREAM-AGGREGATE-', () => 0, counting, options, int64())
  }

  /** Combines the values in each window, starting with the first value. */
  reduce(reducer: Reducer<V>, options: Materialized<K, V> & Named = {}): KTable<Windowed<K>, V> {
    const add: Aggregator<K, V, V> = (_key, value, aggregate) => reducing(reducer, aggregate, value)
    return this.#aggregate('KSTREAM-REDUCE-', () => null as V, add, options, this.#group.part.value)
  }

  /** Aggregates the values of each key in each window, starting with the initializer's result. */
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

/** A grouped stream that is aggregated per key and session. */
export class SessionWindowedKStream<K, V> {
  readonly #group: StreamGroup<K, V>
  readonly #windows: SessionWindows
  readonly #emit: EmitStrategy

  constructor(group: StreamGroup<K, V>, windows: SessionWindows, emit: EmitStrategy = 'onWindowUpdate') {
    this.#group = group
    this.#windows = windows
    this.#emit = emit
  }

  /** Sets when results are emitted. With `onWindowClose`, each session emits one result once it can no longer grow. */
  emitStrategy(strategy: EmitStrategy): SessionWindowedKStream<K, V> {
    return new SessionWindowedKStream(this.#group, this.#windows, strategy)
  }

  /** Counts the records in each session. */
  count(options: Materialized<K, number> & Named = {}): KTable<Windowed<K>, number> {
    skipNameOfCount(this.#group, options)
    const merge = (_key: K, first: number, second: number) => first + second
    return this.#aggregate('KSTREAM-AGGREGATE-', () => 0, counting, merge, options, int64())
  }

  /** Combines the values in each session, starting with the first value. */
  reduce(reducer: Reducer<V>, options: Materialized<K, V> & Named = {}): KTable<Windowed<K>, V> {
    const add: Aggregator<K, V, V> = (_key, value, aggregate) => reducing(reducer, aggregate, value)
    const merge = (_key: K, first: V, second: V) => reducing(reducer, first, second) as V
    return this.#aggregate('KSTREAM-REDUCE-', () => null as V, add, merge, options, this.#group.part.value)
  }

  /**
   * Aggregates each session. `merger` combines the aggregates of sessions that a record connects; its first call
   * receives the initializer's result.
   */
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

/** Several grouped streams that update one aggregate per key. */
export class CogroupedKStream<K, A> {
  readonly #groups: readonly CogroupedGroup<K, A>[]

  constructor(groups: readonly CogroupedGroup<K, A>[]) {
    this.#groups = groups
  }

  /** Adds another grouped stream, with its own aggregator, to the cogroup. */
  cogroup<V>(stream: KGroupedStream<K, V>, aggregator: Aggregator<K, V, A>): CogroupedKStream<K, A> {
    const group = { group: stream.group, add: aggregator } as unknown as CogroupedGroup<K, A>
    return new CogroupedKStream([...this.#groups, group])
  }

  /** Aggregates the cogroup per time window or session. */
  windowedBy(windows: FixedWindows | SlidingWindows): TimeWindowedCogroupedKStream<K, A>
  windowedBy(windows: SessionWindows): SessionWindowedCogroupedKStream<K, A>
  windowedBy(
    windows: FixedWindows | SlidingWindows | SessionWindows,
  ): TimeWindowedCogroupedKStream<K, A> | SessionWindowedCogroupedKStream<K, A> {
    return windows instanceof SessionWindows
      ? new SessionWindowedCogroupedKStream(this.#groups, windows)
      : new TimeWindowedCogroupedKStream(this.#groups, windows)
  }

  /** Aggregates all streams of the cogroup into one table, starting with the initializer's result. */
  aggregate(initializer: Initializer<A>, options: Materialized<K, A> & Named = {}): KTable<K, A> {
    const serdes = { key: options.key ?? this.#groups[0]!.group.part.key, value: options.value }
    return new KTable(aggregateTogether(this.#groups, withoutWindows(initializer, options, serdes), options))
  }
}

/** Several grouped streams that update one aggregate per key and time window. */
export class TimeWindowedCogroupedKStream<K, A> {
  readonly #groups: readonly CogroupedGroup<K, A>[]
  readonly #windows: FixedWindows | SlidingWindows

  constructor(groups: readonly CogroupedGroup<K, A>[], windows: FixedWindows | SlidingWindows) {
    this.#groups = groups
    this.#windows = windows
  }

  /** Aggregates all streams per key and window, starting with the initializer's result. */
  aggregate(initializer: Initializer<A>, options: Materialized<K, A> & Named = {}): KTable<Windowed<K>, A> {
    const serdes = { key: options.key ?? this.#groups[0]!.group.part.key, value: options.value }
    const kind = withWindows<K, unknown, A>(this.#windows, 'onWindowUpdate', initializer, options, serdes)
    return new KTable(aggregateTogether(this.#groups, { ...kind, key: options.key && kind.key }, options))
  }
}

/** Several grouped streams that update one aggregate per key and session. */
export class SessionWindowedCogroupedKStream<K, A> {
  readonly #groups: readonly CogroupedGroup<K, A>[]
  readonly #windows: SessionWindows

  constructor(groups: readonly CogroupedGroup<K, A>[], windows: SessionWindows) {
    this.#groups = groups
    this.#windows = windows
  }

  /** Aggregates all streams per key and session. `merger` combines the aggregates of merged sessions. */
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

/**
 * A table grouped by a new key. When a row changes, its old value is subtracted from its group and its new value is
 * added.
 */
export class KGroupedTable<K, V> {
  readonly #part: GroupedTablePart<K, V>

  constructor(part: GroupedTablePart<K, V>) {
    this.#part = part
  }

  /** Counts the rows in each group. */
  count(options: Materialized<K, number> & Named = {}): KTable<K, number> {
    const how = {
      begin: () => 0,
      add: (_key: K, _value: V, count: number) => count + 1,
      subtract: (_key: K, _value: V, count: number) => count - 1,
    }
    return this.#aggregate('KTABLE-AGGREGATE-', how, { value: int64(), ...options })
  }

  /**
   * Combines the values of each group. `adder` is called for a new value and `subtractor` for a replaced or deleted
   * one.
   */
  reduce(adder: Reducer<V>, subtractor: Reducer<V>, options: Materialized<K, V> & Named = {}): KTable<K, V> {
    const how = {
      begin: () => undefined,
      add: (_key: K, value: V, aggregate: V) => adder(aggregate, value),
      subtract: (_key: K, value: V, aggregate: V) => subtractor(aggregate, value),
    }
    const value = options.value ?? this.#part.value
    return this.#aggregate('KTABLE-REDUCE-', how, value === undefined ? options : { ...options, value })
  }

  /**
   * Aggregates the values of each group, starting with the initializer's result. `adder` is called for a new value and
   * `subtractor` for a replaced or deleted one.
   */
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
