import { inOrder, type MaybePromise, whenReady } from '../../maybe-promise.ts'
import { type Change, StreamRecord } from '../../record.ts'
import type { Windowed } from '../../windowed.ts'
import type { OperatorContext, StreamClock } from '../operator.ts'

export interface FinalResult<K, A> {
  readonly key: Windowed<K>
  readonly value: A
  readonly timestamp: number
}

interface Expiry {
  readonly store: { expiresSegment(fromMs: number, toMs: number): boolean }
  readonly clock: StreamClock
  /** The grace period. A window is closed once it has ended before the stream time minus this delay. */
  readonly closeDelayMs: number
  /** How much older than the end of its window the timestamp of a result can be. */
  readonly sizeMs: number
  /** True if windows that one record both closes and expires are emitted even without an emit interval. */
  readonly emitsExpired: boolean
  readonly ignoresNullValues?: boolean
}

/** Emits the result of each window once, after the window has closed. */
export class FinalResults<K, A> {
  readonly #context: OperatorContext<Windowed<K>, Change<A>>
  readonly #intervalMs: number
  readonly #closedBetween: (after: number, until: number) => Iterable<FinalResult<K, A>>
  #nextScanMs: number
  readonly #store: string
  /**
   * Holds the time up to which closed windows have been emitted. As in Kafka, that time is committed with the offsets
   * under the store's name, so that a restart does not emit a window again.
   */
  readonly #progress: Map<string, number>

  /**
   * `closedBetween` returns the windows that closed between two times. Each time is a stream time minus the grace
   * period. It must read the store before its first result, because each result is forwarded at once.
   */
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
    this.#nextScanMs = context.currentSystemTimeMs + this.#intervalMs
    // Offsets committed by version 0.1 store the time up to which windows were emitted under the node's name, not the
    // store's.
    const byStep = this.#progress.get(context.name)
    if (byStep === undefined) return
    this.#progress.delete(context.name)
    this.#progress.set(store, Math.max(byStep, this.#progress.get(store) ?? -1))
  }

  /** Emits closed windows, at most once per emit interval of wall-clock time, because this scans the store. */
  emit(closeTime: number, headers: StreamRecord<K, A>['headers']): MaybePromise<void> {
    const now = this.#context.currentSystemTimeMs
    if (now < this.#nextScanMs) return
    this.#nextScanMs = now + this.#intervalMs
    return this.#emitUntil(closeTime, headers)
  }

  /**
   * Wraps an operator's record function so that closed windows are emitted before they expire from the store. `emit` is
   * throttled by wall-clock time, and a task that works through a backlog can advance stream time by hours in one emit
   * interval. Windows that the watermark closes are emitted without a record.
   */
  attach<V>(
    process: (record: StreamRecord<K, V>) => MaybePromise<void>,
    { store, clock, closeDelayMs, sizeMs, emitsExpired, ignoresNullValues }: Expiry,
  ): (record: StreamRecord<K, V>) => MaybePromise<void> {
    this.#context.onWatermark({
      emitDue: () => this.#emitUntil(clock.time - closeDelayMs, []),
      oldestHeld: () => (clock.seen < 0 ? Number.POSITIVE_INFINITY : (this.#progress.get(this.#store) ?? -1) - sizeMs),
    })
    if (this.#intervalMs === 0 && !emitsExpired) return process
    return (record) => {
      // A record that the operator ignores does not advance its time, and so closes no window.
      if (record.key === null || (ignoresNullValues && record.value === null)) return process(record)
      const next = clock.timeAfter(record.timestamp)
      if (!store.expiresSegment(clock.time, next)) return process(record)
      // `emit` normally scans the store only once per emit interval. Allow another scan right after this record,
      // because the expiring store segment may also hold windows that only this record closes.
      this.#nextScanMs = 0
      // The record cannot belong to a window that it closes, so such a window is final already.
      return whenReady(this.#emitUntil(next - closeDelayMs, record.headers), () => process(record))
    }
  }

  #emitUntil(closeTime: number, headers: StreamRecord<K, A>['headers']): MaybePromise<void> {
    const emittedUntil = this.#progress.get(this.#store) ?? -1
    if (closeTime <= emittedUntil) return
    const closed = this.#closedBetween(emittedUntil, closeTime)
    this.#progress.set(this.#store, closeTime)
    const context = this.#context
    // A result that fails is not the fault of the record that has closed its window.
    return inOrder(closed, ({ key, value, timestamp }) =>
      context.runFor(context.recordContext, () =>
        context.forward(new StreamRecord(key, { newValue: value, oldValue: null, isLatest: true }, timestamp, headers)),
      ),
    )
  }
}
