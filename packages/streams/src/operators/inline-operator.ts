import { type MaybePromise, whenReady } from '../maybe-promise.ts'
import type { Processor, ProcessorContext } from '../processor.ts'
import type { StreamRecord } from '../record.ts'

/** What the result of an operator's function does: it keeps or drops the record if it is true, or replaces a part. */
export type InlineEffect = 'keep' | 'drop' | 'value' | 'timed value' | 'key' | 'none'

/** An operator that calls at most one function. `Step` runs a chain of them in one loop, without a record for each. */
export class InlineOperator<KIn, VIn, KOut, VOut> implements Processor<KIn, VIn, KOut, VOut> {
  readonly effect: InlineEffect
  readonly call: ((value: VIn, key: KIn, timestamp?: number) => unknown) | undefined
  #context: ProcessorContext<unknown, unknown> | undefined

  constructor(effect: InlineEffect, call?: (value: VIn, key: KIn, timestamp?: number) => unknown) {
    this.effect = effect
    this.call = call
  }

  init(context: ProcessorContext<KOut, VOut>): void {
    this.#context = context
  }

  process(record: StreamRecord<KIn, VIn>): MaybePromise<void> {
    const { call, effect } = this
    const { key, value, timestamp } = record
    return this.finish(record, effect === 'timed value' ? call!(value, key, timestamp) : call?.(value, key))
  }

  /** Applies the function's result, which may be a promise, and forwards the record. */
  finish(record: StreamRecord<KIn, VIn>, result: unknown): MaybePromise<void> {
    const { effect } = this
    return whenReady(result, (ready) => {
      if (effect === 'value' || effect === 'timed value') return this.#context!.forward(record.withValue(ready))
      if (effect === 'key') return this.#context!.forward(record.withKey(ready))
      if (effect !== (ready ? 'drop' : 'keep')) return this.#context!.forward(record)
    })
  }
}
