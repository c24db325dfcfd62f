import type { Serde } from '@ottla/client'
import { type Duration, toMs } from '../duration.ts'
import { rejectMisspelt } from '../option-names.ts'
import type { OffsetReset, StreamPartitioner, TimestampExtractor } from '../topology/topology-node.ts'

/**
 * Names a processor node. The name appears in topology descriptions, metrics and the names of the node's internal
 * topics.
 */
export interface Named {
  /** The name of the step in the topology and in metrics. Default: a generated name with a number. */
  readonly name?: string | undefined
}

/**
 * The key and value serdes of a step. An omitted one is inherited from upstream if possible, or else is the builder's
 * default.
 */
export interface Serdes<K, V> {
  /** The serde of the keys, if the input does not have one or the step changes them. */
  readonly key?: Serde<K> | undefined
  /** The serde of the values, if the input does not have one or the step changes them. */
  readonly value?: Serde<V> | undefined
}

/** Options for reading a topic. `timestamps` overrides the default timestamp extractor. */
export interface Consumed<K, V> extends Named, Serdes<K, V> {
  /** Where to start if there are no committed offsets. The default is the `auto.offset.reset` setting. */
  readonly reset?: OffsetReset | undefined
  /** Returns a record's event time. Default: the application's `defaultTimestampExtractor`. */
  readonly timestamps?: TimestampExtractor<K, V> | undefined
}

/** Options for writing to a topic. `partitioner` overrides the producer's choice of partition. */
export interface Produced<K, V> extends Named, Serdes<K, V> {
  /** Chooses the partition of each record. Default: the murmur2 hash of the key, as in Java. */
  readonly partitioner?: StreamPartitioner<K, V> | undefined
}

/** Options of `KStream.repartition`. */
export interface Repartitioned<K, V> extends Produced<K, V> {
  /** The partition count of the repartition topic. The default is that of the largest upstream topic. */
  readonly partitions?: number | undefined
}

/** Options for the state store of a table or an aggregate. */
export interface Materialized<K, V> extends Serdes<K, V> {
  /** The name of the store and its changelog. Only named stores can be queried. */
  readonly store?: string | undefined
  /** Keeps the store only in memory. It is restored from the changelog at each start. */
  readonly isInMemory?: boolean | undefined
  /**
   * Keeps at most this many keys per task, in memory, and evicts the least recently used. Not allowed with windows or
   * `history`.
   */
  readonly maxEntries?: number | undefined
  /**
   * Set to false to forward every update. By default, the cache forwards only the last update of each key at a commit
   * or eviction.
   */
  readonly isCached?: boolean | undefined
  /**
   * The changelog's topic settings, or false to disable the changelog. Without one, the store is lost with its machine.
   */
  readonly logging?: boolean | Readonly<Record<string, string>> | undefined
  /**
   * Makes the store versioned, with this history retention. Joins then use the value as of the record's timestamp.
   * Requires `store`.
   */
  readonly history?: Duration | undefined
  /** How long windows are retained. Must be at least the window size plus the grace period. */
  readonly retention?: Duration | undefined
  /** @internal Called when a stream's aggregate gets a record that is older than one that it already has. */
  readonly onOlderRecord?: (() => void) | undefined
  /** @internal Makes an aggregate of final hopping windows store slices, which this function merges. See `Slicing`. */
  mergeSlices?(a: V, b: V, isFinal: boolean): V
}

// biome-ignore format: The list is easier to read with several names on a line.
const STEP_OPTIONS = [
  'name', 'key', 'value', 'reset', 'timestamps', 'tombstones', 'partitioner', 'otherPartitioner', 'partitions', 'store',
  'isInMemory', 'maxEntries', 'isCached', 'logging', 'history', 'retention', 'sendsAllDeletes',
]

/** Rejects misspelt options of a step that reads or writes a topic, or that has a table's store. */
export function checkStepOptions(options: object): void {
  rejectMisspelt('this step', options, STEP_OPTIONS)
}

/** Returns the node name from options, which many methods also accept as a plain string. */
export function nameOf(options: Named | string | undefined): string | undefined {
  return typeof options === 'string' ? options : options?.name
}

/**
 * Whether a windowed aggregate emits every update, or one final result when the window closes. With an emit interval of 0,
 * as in the test driver, `onWindowClose` loses the windows that a jump in time expires, as Kafka Streams does.
 * `onWindowCloseOrExpiry` always emits them.
 */
export type EmitStrategy = 'onWindowUpdate' | 'onWindowClose' | 'onWindowCloseOrExpiry'

/** Returns the retention of a window store. Throws if the configured one is too short for late records. */
export function retentionOf(
  store: string,
  { retention }: { readonly retention?: Duration | undefined },
  shortestMs: number,
): number {
  if (retention === undefined) return shortestMs
  const retentionMs = toMs(retention, `${store}: its retention`)
  if (retentionMs >= shortestMs) return retentionMs
  throw new RangeError(`${store}: a retention of ${retentionMs} ms is too short for windows that need ${shortestMs} ms`)
}
