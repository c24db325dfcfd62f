import type { MaybePromise } from './maybe-promise.ts'
import type { RecordMetadata, StreamRecord } from './record.ts'
import type { StateStore } from './state/state-store.ts'
import type { StoreBuilder } from './state/store-builder.ts'
import type { Timer } from './state/timer-store.ts'

/**
 * A custom processing step. Each task creates its own instance with the supplier passed to the topology.
 *
 * @example
 * ```ts
 * import type { KeyValueStore, Processor, ProcessorContext } from '@ottla/streams'
 *
 * export function deduplicate(): Processor<string, string, string, string> {
 *   let context: ProcessorContext<string, string>
 *   let seen: KeyValueStore<string, string>
 *   return {
 *     init(given) {
 *       context = given
 *       seen = context.getStateStore<KeyValueStore<string, string>>('seen')
 *     },
 *     process(record) {
 *       if (seen.get(record.key) === record.value) return
 *       seen.put(record.key, record.value)
 *       return context.forward(record)
 *     },
 *   }
 * }
 * ```
 */
export interface Processor<KIn, VIn, KOut = never, VOut = never> {
  /** Called once before the first record. If it returns a promise, the first record waits for it. */
  init?(context: ProcessorContext<KOut, VOut>): void
  /** Processes one record. If it returns a promise, the task waits for it before the next record. */
  process(record: StreamRecord<KIn, VIn>): MaybePromise<void>
  /** Called when a timer in one of the processor's timer stores is due. It may forward records, and set timers. */
  onTimer?(timer: Timer<KIn, unknown>): MaybePromise<void>
  /** Called when the task stops. */
  close?(): void
}

/** A `Processor` that cannot change the key, so its output needs no repartitioning. */
export interface FixedKeyProcessor<K, VIn, VOut = never> {
  /** Called once before the first record. */
  init?(context: FixedKeyProcessorContext<K, VOut>): void
  /** Processes one record. If it returns a promise, the task waits for it before the next record. */
  process(record: FixedKeyRecord<K, VIn>): MaybePromise<void>
  /** Called when a timer in one of the processor's timer stores is due. */
  onTimer?(timer: Timer<K, unknown>): MaybePromise<void>
  /** Called when the task stops. */
  close?(): void
}

/** A record whose key cannot be replaced. */
export type FixedKeyRecord<K, V> = Omit<
  StreamRecord<K, V>,
  'withKey' | 'withValue' | 'withTimestamp' | 'withHeaders'
> & {
  /** Returns a copy with another value. */
  withValue<V2>(value: V2): FixedKeyRecord<K, V2>
  /** Returns a copy with another timestamp, in milliseconds since 1970. */
  withTimestamp(timestamp: number): FixedKeyRecord<K, V>
  /** Returns a copy with other headers. */
  withHeaders(headers: StreamRecord<K, V>['headers']): FixedKeyRecord<K, V>
}

/** The schedule of a punctuation: every `every` milliseconds of stream time or wall-clock time. */
export interface Schedule {
  /** The interval, in milliseconds. */
  readonly every: number
  /** `streamTime` advances only with the timestamps of records. `wallClock` also advances while no records arrive. */
  readonly by: 'streamTime' | 'wallClock'
  /** The time of the first punctuation. Later ones are aligned to it. */
  readonly startAt?: number
}

/** A handle on a scheduled punctuation. */
export interface Cancellable {
  /** Stops the punctuation. */
  cancel(): void
}

/**
 * The part of a processor's context that does not depend on its output types: metadata, time, stores and scheduling.
 */
export interface ProcessingContext {
  /** The id of the application. */
  readonly applicationId: string
  /** The id of the task: subtopology and partition, such as `0_3`. */
  readonly taskId: string
  /** The topic, partition and offset of the current record. Undefined in a punctuation. */
  readonly recordMetadata: RecordMetadata | undefined
  /** The timestamp of the current record or punctuation. */
  readonly currentTimestampMs: number
  /** The stream time: the largest timestamp that the task has seen, or -1 before the first record. */
  readonly currentStreamTimeMs: number
  /** The wall-clock time, in milliseconds since 1970. A test controls it, unlike `Date.now()`. */
  readonly currentSystemTimeMs: number
  /** Returns a state store that this processor is connected to. */
  getStateStore<S extends StateStore = StateStore>(name: string): S
  /** Calls `punctuate` periodically, by stream time or wall-clock time, until it is cancelled. */
  schedule(schedule: Schedule, punctuate: (timestamp: number) => MaybePromise<void>): Cancellable
  /** How often, in wall-clock time, operators check for closed windows. */
  readonly emitIntervalMs: number
  /** Requests a commit as soon as possible. */
  commit(): void
}

/** The context of a `Processor`. */
export interface ProcessorContext<K, V> extends ProcessingContext {
  /**
   * Forwards a record to all children, or to the named child. Returns a promise if a downstream step is asynchronous.
   * Awaiting it is optional: records keep their order, and the commit waits for them. Call it only while `process`, `onTimer` or a
   * punctuator is running.
   */
  forward(record: StreamRecord<K, V>, child?: string): MaybePromise<void>
}

/** The context of a `FixedKeyProcessor`. */
export interface FixedKeyProcessorContext<K, V> extends ProcessingContext {
  /** Like `ProcessorContext.forward`, for a record with an unchanged key. */
  forward(record: FixedKeyRecord<K, V>, child?: string): MaybePromise<void>
}

/** The name of a custom processor and the stores that it uses. */
export interface ProcessorOptions {
  /** The name of the step in the topology and in metrics. Default: a generated name with a number. */
  readonly name?: string | undefined
  /** The stores to connect: names of stores already added, or builders of new ones. */
  readonly stores?: readonly (string | StoreBuilder)[]
}
