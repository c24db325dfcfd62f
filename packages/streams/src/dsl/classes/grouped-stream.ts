import { int64, type Serde } from '@ottla/client'
import type { MaybePromise } from '../../maybe-promise.ts'
import type { Aggregator, Initializer, Reducer } from '../../operators/aggregates/aggregate.ts'
import type { Merger } from '../../operators/aggregates/session-aggregate.ts'
import { retainingSerde } from '../../state/retaining-serde.ts'
import type { Windowed } from '../../windowed.ts'
import { type FixedWindows, SessionWindows, SlidingWindows } from '../../windows.ts'
import type { EmitStrategy, Materialized, Named } from '../options.ts'
import { isMaterialized } from '../stores.ts'
import { aggregateStream, withoutWindows, withSessions, withWindows } from '../stream-aggregates.ts'
import type { StreamGroup } from '../stream-group.ts'
import { CogroupedKStream } from './cogrouped-stream.ts'
import { KTable } from './table.ts'

/** A stream grouped by key, ready to be aggregated. Without windows, records with a null key or value are ignored. */
export class KGroupedStream<K, V> {
  /** @internal The build-time state of the grouping. */
  readonly group: StreamGroup<K, V>

  constructor(group: StreamGroup<K, V>) {
    this.group = group
  }

  /** Counts the records of each key. */
  count(options: Materialized<K, number> & Named = {}): KTable<K, number> {
    skipNameOfCount(this.group, options)
    return this.#aggregate('KSTREAM-AGGREGATE-', () => 0, counting, options, countSerde())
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
    return this.#aggregate('KSTREAM-AGGREGATE-', () => 0, counting, options, countSerde())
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
    return this.#aggregate('KSTREAM-AGGREGATE-', () => 0, counting, merge, options, countSerde())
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

function counting(_key: unknown, _value: unknown, count: number): number {
  return count + 1
}

function reducing<V>(reducer: Reducer<V>, aggregate: V | null, value: V): MaybePromise<V> {
  return aggregate === null ? value : (reducer(aggregate, value) as MaybePromise<V>)
}

/** The record cache keeps a count as a number, and serializes it when it flushes. */
function countSerde(): Serde<number> {
  return retainingSerde(int64(), Number.isSafeInteger)
}
