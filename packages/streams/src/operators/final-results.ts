import { inOrder, type MaybePromise } from '../maybe-promise.ts'
import { type Change, StreamRecord } from '../record.ts'
import type { Windowed } from '../windowed.ts'
import type { OperatorContext } from './operator.ts'

export interface FinalResult<K, A> {
  readonly key: Windowed<K>
  readonly value: A
  readonly timestamp: number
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
