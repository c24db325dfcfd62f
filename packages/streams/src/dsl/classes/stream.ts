import type { CallContext, Serde, Topic } from '@ottla/client'
import { GraphNode } from '../../graph/graph-node.ts'
import { newRepartition } from '../../graph/repartition.ts'
import type { MaybePromise } from '../../maybe-promise.ts'
import { preaggregating } from '../../operators/aggregates/preaggregate.ts'
import type { CallInput } from '../../operators/call.ts'
import type { ValueJoiner } from '../../operators/joins/stream-join.ts'
import type { GlobalTableJoiner } from '../../operators/joins/table-lookup.ts'
import { operator } from '../../operators/operator.ts'
import {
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
} from '../../operators/stateless.ts'
import { synchronous } from '../../operators/synchronous.ts'
import type { FixedKeyProcessor, Processor, ProcessorOptions } from '../../processor.ts'
import type { TopicNameExtractor } from '../../topology/topology-node.ts'
import type { JoinWindows } from '../../windows.ts'
import { addCall, type Called, type CalledInBatches } from '../calls.ts'
import {
  checkStepOptions,
  type Materialized,
  type Named,
  nameOf,
  type Produced,
  type Repartitioned,
  type Serdes,
} from '../options.ts'
import { StreamGroup } from '../stream-group.ts'
import { joinStreams, type StreamJoined } from '../stream-joins.ts'
import { processorNode, type StepOptions, type StreamPart } from '../stream-part.ts'
import { streamToTable } from '../stream-to-table.ts'
import { type Joined, joinWithGlobalTable, joinWithTable } from '../table-joins.ts'
import {
  type Deduplicated,
  deduplicate,
  type Expired,
  expireKeys,
  findUnmatched,
  type Unmatched,
} from '../timed-steps.ts'
import { BranchedKStream } from './branched-stream.ts'
import { KGroupedStream } from './grouped-stream.ts'
import { GlobalKTable, KTable } from './table.ts'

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
  /** @internal The build-time state of the stream. */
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
  mapValues<V2>(
    mapper: ValueMapper<K, V, V2>,
    options?: Named & {
      /** The serde of the new values, for later stores and topics. */
      value?: Serde<V2> | undefined
    },
  ): KStream<K, V2> {
    const node = this.#step('KSTREAM-MAPVALUES-', options, () => mappingValues(mapper), { changesValue: true })
    return this.#with<K, V2>({ node, value: options?.value })
  }

  /** Maps each value to zero or more values with the same key. */
  flatMapValues<V2>(
    mapper: ValueMapper<K, V, Iterable<V2>>,
    options?: Named & {
      /** The serde of the new values, for later stores and topics. */
      value?: Serde<V2> | undefined
    },
  ): KStream<K, V2> {
    const node = this.#step('KSTREAM-FLATMAPVALUES-', options, () => mappingToMany(mapper), { changesValue: true })
    return this.#with<K, V2>({ node, value: options?.value })
  }

  /** Gives each record a new key. A later join or aggregate repartitions the stream. */
  selectKey<K2>(
    mapper: KeyValueMapper<K, V, K2>,
    options?: Named & {
      /** The serde of the new keys, for later stores and topics. */
      key?: Serde<K2> | undefined
    },
  ): KStream<K2, V> {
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

  /**
   * Combines the records of each key in memory, and forwards one partial aggregate for each key before the next commit.
   * Use it between `selectKey` and a `reduce` without windows, to send fewer records through the repartition topic.
   * Kafka Streams does not have it.
   *
   * Keys must be strings, numbers or bigints. Records with a null key or value are dropped. Each task holds up to
   * `maxKeys` keys, by default 10,000, and forwards the records of other keys at once, each as an aggregate of its own.
   * It does not hold a string key of more than 256 characters. `add` must be synchronous.
   *
   * With `acrossTasks`, all tasks of a thread add to the same aggregates, which makes fewer records. The task that saw a
   * key first forwards it, so a later `process` cannot rely on getting the records of its own partition.
   *
   * An aggregate has the largest timestamp of its records, and the headers of the first. If a later step fails, the
   * exception handler and the dead-letter topic get only that first record, and `'continue'` skips the whole aggregate.
   *
   * @example
   * ```ts
   * import { json, string } from '@ottla/client'
   * import type { KStream } from '@ottla/streams'
   *
   * declare const clicks: KStream<string, { page: string }>
   * const views = clicks
   *   .selectKey((_user, click) => click.page, { key: string() })
   *   .preaggregate(() => 0, (_page, _click, count) => count + 1, { value: json<number>(), acrossTasks: true })
   *   .groupByKey()
   *   .reduce((total, count) => total + count)
   * ```
   */
  preaggregate<A>(
    begin: () => A,
    add: (key: K, value: V, aggregate: A) => A,
    {
      maxKeys = 10_000,
      acrossTasks = false,
      ...options
    }: Named & {
      /** The serde of the partial aggregates. */
      value?: Serde<A> | undefined
      /** How many keys are combined before their aggregates are forwarded. Default: 10,000. */
      maxKeys?: number | undefined
      /** Combines the records of all partitions that a thread reads. Default: false. */
      acrossTasks?: boolean | undefined
    } = {},
  ): KStream<K, A> {
    if (!(maxKeys >= 0)) throw new RangeError(`preaggregate: maxKeys must be at least 0, but is ${maxKeys}`)
    const make = () => preaggregating(begin, add, { maxKeys, acrossTasks })
    const node = this.#step('KSTREAM-PREAGGREGATE-', options, make, { changesValue: true, isStateless: false })
    return this.#with<K, A>({ node, value: options.value })
  }

  /**
   * Maps each value with a call to a service. Calls overlap, except those of one key, and their results go on in the order
   * of their partition. A call that fails is retried without holding a transaction open. It can be repeated after a crash,
   * but its result counts once. If a store or another call comes earlier, the records first pass an internal topic.
   *
   * @example
   * ```ts
   * import type { KStream } from '@ottla/streams'
   *
   * declare const payments: KStream<string, { amount: number; currency: string }>
   * const euros = payments.call(
   *   async ({ amount, currency }, _key, { signal }) => {
   *     const response = await fetch(`http://rates/${currency}`, { signal })
   *     if (!response.ok) throw Object.assign(new Error(response.statusText), { response })
   *     return amount * Number(await response.text())
   *   },
   *   { name: 'convert', concurrency: 64, timeout: '5s' },
   * )
   * ```
   */
  call<R>(call: (value: V, key: K, context: CallContext) => MaybePromise<R>, options: Called<K, V, R>): KStream<K, R> {
    const run = async ([one]: readonly CallInput<unknown, unknown>[], context: CallContext) => [
      await call(one!.value as V, one!.key as K, context),
    ]
    return new KStream(addCall(this.part, run, options, false))
  }

  /**
   * Like `call`, with up to `batchSize` records in each call. It must return one result for each, in their order.
   *
   * @example
   * ```ts
   * import type { KStream } from '@ottla/streams'
   *
   * declare const reviews: KStream<string, string>
   * declare const embed: (texts: string[]) => Promise<number[][]>
   * const vectors = reviews.callInBatches((records) => embed(records.map(({ value }) => value)), { name: 'embed', batchSize: 100 })
   * ```
   */
  callInBatches<R>(
    call: (records: readonly CallInput<K, V>[], context: CallContext) => MaybePromise<readonly R[]>,
    options: CalledInBatches<K, V, R>,
  ): KStream<K, R> {
    const run = async (records: readonly CallInput<unknown, unknown>[], context: CallContext) =>
      call(records as readonly CallInput<K, V>[], context)
    return new KStream(addCall(this.part, run, options, true))
  }

  /**
   * Drops a record if an earlier one has had the same key and id, and a timestamp at most `within` away. To compare ids
   * across keys, call `selectKey` first. Tombstones pass. A record that is more than twice `within` old is late.
   * A dropped duplicate does not start the period again, unless you set `renewOnDuplicate`.
   *
   * @example
   * ```ts
   * import type { KStream } from '@ottla/streams'
   *
   * declare const payments: KStream<string, { id: string }>
   * const unique = payments.deduplicate((payment) => payment.id, { within: '1d', store: 'seen' })
   * ```
   */
  deduplicate(
    idOf: ValueMapper<K, NonNullable<V>, string | number | bigint>,
    options: Deduplicated<K, V>,
  ): KStream<K, V> {
    return new KStream(deduplicate(this.part, idOf, options))
  }

  /**
   * Keeps the records for which the other stream has none with the same key and a timestamp at most `within` away. Each
   * is emitted when stream time has passed that window. The streams must be co-partitioned. Tombstones are ignored.
   *
   * @example
   * ```ts
   * import type { KStream } from '@ottla/streams'
   *
   * declare const orders: KStream<string, { total: number }>
   * declare const payments: KStream<string, { amount: number }>
   * orders.unmatched(payments, { within: '30m', store: 'unpaid' }).to('reminders')
   * ```
   */
  unmatched<R>(other: KStream<K, R>, options: Unmatched<K, V>): KStream<K, V> {
    return new KStream(findUnmatched(this.part, other.part, options))
  }

  /**
   * Passes all records on, and adds a tombstone for each key that has had no record for a time.
   *
   * @example
   * ```ts
   * import type { KStream } from '@ottla/streams'
   *
   * declare const positions: KStream<string, string>
   * const active = positions.expire({ after: '10m', store: 'last-seen' }).toTable({ store: 'active' })
   * ```
   */
  expire(options: Expired<K, V>): KStream<K, V | null> {
    return new KStream(expireKeys(this.part, options))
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
    const merged = processorNode(graph.nameStep('KSTREAM-MERGE-', nameOf(named)), passingOn, {
      changesKey,
      isStateless: true,
    })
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
    options: ProcessorOptions & {
      /** The serde of the new values, for later stores and topics. */
      readonly value?: Serde<V2> | undefined
    } = {},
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
    return graph.add(
      [node],
      processorNode(graph.nameStep(prefix, nameOf(named)), make, { isStateless: true, ...options }),
    )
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
  /** Formats a record as the text of its line. */
  readonly mapper?: (value: V, key: K) => string
  /** Receives each line, in place of standard output. */
  readonly write?: (line: string) => void
}

function defaultLine(value: unknown, key: unknown): string {
  const text = (part: unknown) => (typeof part === 'object' && part !== null ? JSON.stringify(part) : String(part))
  return `${text(key)}, ${text(value)}`
}
