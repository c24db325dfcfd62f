import { inOrder, type MaybePromise } from '../../maybe-promise.ts'

/** An input record that has passed the steps in front of its calls. Whatever has an effect waits for the record's turn. */
export class AheadRecord {
  /** The number of its calls that have neither a result nor a final failure. */
  pendingCount = 0
  /** Set if an asynchronous step has met an outage. The record must then be read again. */
  outage: { readonly error: unknown } | undefined
  /** They come first, so that a record that is set aside has had no effect, and needs no rollback. */
  readonly failures: (() => void)[] = []
  /** These pass the record's results to the later steps, in the order in which they would have got them without calls. */
  readonly deliveries: (() => MaybePromise<void>)[] = []

  finish(outcomes: { readonly isAbandoned: boolean }): MaybePromise<void> {
    for (const report of this.failures) report()
    return inOrder(this.deliveries, (deliver) => (outcomes.isAbandoned ? undefined : deliver()))
  }
}
