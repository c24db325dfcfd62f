import type { MaybePromise } from './maybe-promise.ts'
import type { RecordMetadata, StreamRecord } from './record.ts'
import type { StateStore } from './state/state-store.ts'
import type { StoreBuilder } from './state/store-builder.ts'

/** A step of one's own. Each task has one of its own, made by the function that the topology was given. */
export interface Processor<KIn, VIn, KOut = never, VOut = never> {
  /** If it returns a promise, the first record waits for it. */
  init?(context: ProcessorContext<KOut, VOut>): void
  /** The task goes on to the next record when the promise is there. */
  process(record: StreamRecord<KIn, VIn>): MaybePromise<void>
  close?(): void
}

/** As `Processor`, for steps that leave the key as it is: what is behind them need not be partitioned anew. */
export interface FixedKeyProcessor<K, VIn, VOut = never> {
  init?(context: FixedKeyProcessorContext<K, VOut>): void
  process(record: FixedKeyRecord<K, VIn>): MaybePromise<void>
  close?(): void
}

/** A record whose key cannot be replaced. */
export type FixedKeyRecord<K, V> = Omit<
  StreamRecord<K, V>,
  'withKey' | 'withValue' | 'withTimestamp' | 'withHeaders'
> & {
  withValue<V2>(value: V2): FixedKeyRecord<K, V2>
  withTimestamp(timestamp: number): FixedKeyRecord<K, V>
  withHeaders(headers: StreamRecord<K, V>['headers']): FixedKeyRecord<K, V>
}

/** When a punctuation is due: every so many milliseconds of the records' time, or of the clock on the wall. */
export interface Schedule {
  readonly every: number
  readonly by: 'streamTime' | 'wallClock'
  /** The first time; the next ones stay on its grid. */
  readonly startAt?: number
}

export interface Cancellable {
  cancel(): void
}

export interface ProcessingContext {
  readonly applicationId: string
  /** Subtopology and partition, as `0_3`. */
  readonly taskId: string
  /** Of the record that is being worked on; undefined in a punctuation. */
  readonly recordMetadata: RecordMetadata | undefined
  /** Of the record, or punctuation, that is being worked on. */
  readonly currentTimestampMs: number
  /** The largest timestamp that the task has seen, -1 before the first record. */
  readonly currentStreamTimeMs: number
  readonly currentSystemTimeMs: number
  /** A store that the step is connected to. */
  getStateStore<S extends StateStore = StateStore>(name: string): S
  schedule(schedule: Schedule, punctuate: (timestamp: number) => MaybePromise<void>): Cancellable
  /** How often, by the clock, steps look for windows that have closed. */
  readonly emitIntervalMs: number
  /** Asks for a commit soon. */
  commit(): void
}

export interface ProcessorContext<K, V> extends ProcessingContext {
  /**
   * Sends a record to all children, or to the named one. It returns a promise if a later step is asynchronous. Waiting
   * for it is optional: records keep their order, and the commit waits for them. Call it only while `process` or a
   * punctuator runs.
   */
  forward(record: StreamRecord<K, V>, child?: string): MaybePromise<void>
}

export interface FixedKeyProcessorContext<K, V> extends ProcessingContext {
  forward(record: FixedKeyRecord<K, V>, child?: string): MaybePromise<void>
}

/** What a step is connected to, and its name. */
export interface ProcessorOptions {
  readonly name?: string | undefined
  /** Stores by the name that the builder knows them by, or new ones. */
  readonly stores?: readonly (string | StoreBuilder)[]
}
