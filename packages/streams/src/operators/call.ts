import type { CallContext } from '@ottla/client'
import { AssertionError } from '@ottla/platform'
import type { Processor } from '../processor.ts'

/** One record of a batch of calls. */
export interface CallInput<K, V> {
  /** The key of the record. */
  readonly key: K
  /** The value of the record. */
  readonly value: V
}

export interface CallSpec {
  /** Returns one result for each record, in their order. */
  readonly run: (records: readonly CallInput<unknown, unknown>[], context: CallContext) => Promise<readonly unknown[]>
  readonly concurrency: number
  readonly batchSize: number
  readonly timeoutMs: number | undefined
}

/** Marks the node of a call. Its task makes the calls ahead of the other steps, so no record ever reaches `process`. */
export class CallOperator implements Processor<unknown, unknown, unknown, unknown> {
  readonly spec: CallSpec

  constructor(spec: CallSpec) {
    this.spec = spec
  }

  process(): void {
    throw new AssertionError('a record has reached a call without being read ahead')
  }
}
