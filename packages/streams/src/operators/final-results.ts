import { inOrder, type MaybePromise, whenReady } from '../maybe-promise.ts'
import { type Change, StreamRecord } from '../record.ts'
import type { Windowed } from '../windowed.ts'
import type { OperatorContext, StreamClock } from './operator.ts'

export interface FinalResult<K, A> {
  readonly key: Windowed<K>
  readonly value: A
  readonly timestamp: number
}

interface Expiry {
  readonly store: { expiresSegment(fromMs: number, toMs: number): boolean }
  readonly clock: StreamClock
  /** The stream time minus this is the close time. */
  readonly closeDelayMs: number
}

/** Sends on the results of windows that have closed, each once. */
export class FinalResults<K, A> {
  readonly #context: OperatorContext<Windowed<K>, Change<A>>
  readonly #intervalMs: number
  readonly #closedBetween: (after: number, until: number) => Iterable<FinalResult<K, A>>
  #nextLookMs: number
  readonly #store: string
  /** Committed with the offsets, under the name of the store as in Kafka, so a restart does not emit a window again. */
  readonly #progress: Map<string, number>

  /** `closedBetween` finds the windows that closed after one time of the stream, and until another. */
  constructor(
    context: OperatorContext<Windowed<K>, Change<A>>,
    store: string,
    closedBetween: (after: number, until: number) => Iterable<FinalResult<K, A>>,
  ) {
    this.#context = context
    this.#store = store
    this.#progress = context.processorMetadata
    this.#intervalMs = context.emitIntervalMs
    this.#closedBetween = closedBetween
    this.#nextLookMs = context.currentSystemTimeMs + this.#intervalMs
    // Offsets from version 0.1 have the progress under the name of the step.
    const byStep = this.#progress.get(context.name)
    if (byStep === undefined) return
    this.#progress.delete(context.name)
    this.#progress.set(store, Math.max(byStep, this.#progress.get(store) ?? -1))
  }

  /** Looks again only after a while by the clock: a look goes through the whole store. */
  emit(closeTime: number, headers: StreamRecord<K, A>['headers']): MaybePromise<void> {
    const now = this.#context.currentSystemTimeMs
    if (now < this.#nextLookMs) return
    this.#nextLookMs = now + this.#intervalMs
    return this.#emitUntil(closeTime, headers)
  }

  /**
   * Wraps an operator's function so that no result expires while `emit` waits for the wall clock. A task that works
   * through a backlog passes hours of stream time in one interval.
   */
  beforeExpiry<V>(
    process: (record: StreamRecord<K, V>) => MaybePromise<void>,
    { store, clock, closeDelayMs }: Expiry,
  ): (record: StreamRecord<K, V>) => MaybePromise<void> {
    if (this.#intervalMs === 0) return process
    return (record) => {
      if (!store.expiresSegment(clock.time, record.timestamp)) return process(record)
      // The segment may also hold windows that only this record closes, so its own `emit` must not wait either.
      this.#nextLookMs = 0
      return whenReady(this.#emitUntil(clock.time - closeDelayMs, record.headers), () => process(record))
    }
  }

  #emitUntil(closeTime: number, headers: StreamRecord<K, A>['headers']): MaybePromise<void> {
    const lookedUntil = this.#progress.get(this.#store) ?? -1
    if (closeTime <= lookedUntil) return
    const closed = [...this.#closedBetween(lookedUntil, closeTime)]
    this.#progress.set(this.#store, closeTime)
    return inOrder(closed, ({ key, value, timestamp }) =>
      this.#context.forward(
        new StreamRecord(key, { newValue: value, oldValue: null, isLatest: true }, timestamp, headers),
      ),
    )
  }
}
