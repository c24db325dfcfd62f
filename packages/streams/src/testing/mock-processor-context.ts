import { StreamsError } from '../errors.ts'
import type { MaybePromise } from '../maybe-promise.ts'
import type { Cancellable, FixedKeyProcessorContext, FixedKeyRecord, ProcessorContext, Schedule } from '../processor.ts'
import type { RecordMetadata, StreamRecord } from '../record.ts'
import { MemoryRows } from '../state/rows/memory-rows.ts'
import type { StateStore } from '../state/state-store.ts'
import type { StoreBuilder } from '../state/store-builder.ts'

/** A record that the processor has forwarded. */
export interface CapturedForward<K, V> {
  /** The record that was forwarded. */
  readonly record: StreamRecord<K, V>
  /** The child that the record was forwarded to, or undefined for all children. */
  readonly child: string | undefined
}

/** A punctuation that the processor has scheduled. It runs only when the test calls it. */
export interface CapturedPunctuator extends Schedule, Cancellable {
  /** Whether the processor has cancelled the schedule. */
  readonly isCancelled: boolean
  /** Runs the punctuator with a timestamp. */
  punctuate(timestamp: number): MaybePromise<void>
}

/**
 * A context for unit-testing one processor without a topology. It captures forwards, commits and punctuators. The test
 * sets the times and metadata, and calls the punctuators.
 */
export class MockProcessorContext<K, V> implements ProcessorContext<K, V>, FixedKeyProcessorContext<K, V> {
  /** The id of the application. */
  applicationId = 'test'
  /** The id of the task, such as `0_2` for partition 2 of subtopology 0. */
  taskId = '0_0'
  /** The topic, partition and offset of the input record, or `undefined` if there is none. */
  recordMetadata: RecordMetadata | undefined
  /** The timestamp of the current record or punctuation. A test may set it. */
  currentTimestampMs = 0
  /** The stream time. A test may set it. Default: -1. */
  currentStreamTimeMs = -1
  /** The wall-clock time, in milliseconds since 1970. A test controls it, unlike `Date.now()`. */
  currentSystemTimeMs = 0
  /** How often operators check for closed windows, in milliseconds. Default: 0. */
  emitIntervalMs = 0
  /** Whether the processor has requested a commit. */
  committed = false
  /** The punctuators that the processor has scheduled. They run only when the test calls them. */
  readonly scheduledPunctuators: CapturedPunctuator[] = []
  readonly #stores = new Map<string, StateStore>()
  #forwards: CapturedForward<K, V>[] = []

  /** Builds a store in memory, without a cache or a changelog. */
  addStateStore<S extends StateStore>(builder: StoreBuilder<S>): S {
    const store = builder.build({ cacheMaxBytes: 0, persistentRows: () => new MemoryRows() })
    const currentRecord = () => ({ timestamp: this.currentTimestampMs, headers: [], metadata: this.recordMetadata })
    store.init({
      get record() {
        return currentRecord()
      },
      changelogTopic: (name) => `${this.applicationId}-${name}-changelog`,
      log: () => {},
      runFor: (_record, act) => act(),
      waitFor: () => {},
      cacheRoom: { maxBytes: 0, usedBytes: 0 },
    })
    this.#stores.set(store.name, store)
    return store
  }

  /** Returns a store that was added with `addStateStore`. */
  getStateStore<S extends StateStore = StateStore>(name: string): S {
    const store = this.#stores.get(name)
    if (store === undefined) throw new StreamsError('state', `the store ${name} was not added to the mock context`)
    return store as S
  }

  /** Captures a record for `forwarded`. */
  forward(record: FixedKeyRecord<K, V>, child?: string): void {
    // The headers are copied because the processor may change them afterwards.
    this.#forwards.push({ record: record.withHeaders([...record.headers]) as StreamRecord<K, V>, child })
  }

  /** Returns all forwarded records, or those that `child` would receive. */
  forwarded(child?: string): CapturedForward<K, V>[] {
    return this.#forwards.filter((forward) => child === undefined || (forward.child ?? child) === child)
  }

  /** Clears the captured records. */
  resetForwards(): void {
    this.#forwards = []
  }

  /** Captures a punctuator in `scheduledPunctuators`. */
  schedule(schedule: Schedule, punctuate: (timestamp: number) => MaybePromise<void>): Cancellable {
    const punctuator = {
      ...schedule,
      punctuate,
      isCancelled: false,
      cancel: () => {
        punctuator.isCancelled = true
      },
    }
    this.scheduledPunctuators.push(punctuator)
    return punctuator
  }

  /** Sets `committed`. */
  commit(): void {
    this.committed = true
  }

  /** Clears `committed`. */
  resetCommit(): void {
    this.committed = false
  }
}
