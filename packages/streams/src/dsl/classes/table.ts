import type { Serde } from '@ottla/client'
import { GraphNode } from '../../graph/graph-node.ts'
import { regrouping } from '../../operators/aggregates/regroup.ts'
import type { KeyValueMapper, Pair } from '../../operators/stateless.ts'
import { mappingValues } from '../../operators/stateless.ts'
import { synchronous, synchronousOrNull } from '../../operators/synchronous.ts'
import { TableMap } from '../../operators/table-map.ts'
import { TableTransform, type ValueTransformer } from '../../operators/table-transform.ts'
import type { Processor, ProcessorOptions } from '../../processor.ts'
import type { Change } from '../../record.ts'
import { joinByForeignKey, type TableJoined } from '../foreign-key-joins.ts'
import type { Materialized, Named, Serdes } from '../options.ts'
import { historyOf, isMaterialized, tableStore } from '../stores.ts'
import { processorNode } from '../stream-part.ts'
import { type Suppressed, suppressTable } from '../suppress.ts'
import { type InnerJoined, joinTables } from '../table-joins.ts'
import type { GlobalTablePart, TablePart } from '../table-part.ts'
import { KGroupedTable } from './grouped-table.ts'
import { KStream } from './stream.ts'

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
  /** @internal The build-time state of the table. */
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
    options?: Named & {
      /** The serde of the new keys, for later stores and topics. */
      key?: Serde<K2> | undefined
    },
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
      historyMs: this.#historyAfter(options),
    })
  }

  /** Returns the history of a derived table: that of its own store, or without one that of this table. */
  #historyAfter(options: Pick<Materialized<K, never>, 'store' | 'history'>): number | undefined {
    return options.store === undefined ? this.part.historyMs : historyOf(options)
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
      isAfterVersioned: this.part.historyMs !== undefined,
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
      historyMs: this.#historyAfter(options),
    })
  }
}

function toRecords<K, V>(): Processor<K, Change<V>, K, V | null> {
  return mappingValues(({ newValue }) => newValue)
}

/** A table of which every instance has a complete copy. Streams can join it by any key. */
export class GlobalKTable<K, V> {
  /** @internal The build-time state of the table. */
  readonly part: GlobalTablePart<K, V>

  constructor(part: GlobalTablePart<K, V>) {
    this.part = part
  }

  /** The store name for interactive queries, or undefined if the table has no named store. */
  get queryableStoreName(): string | undefined {
    return this.part.store
  }
}
