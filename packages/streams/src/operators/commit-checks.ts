import { inOrder, type MaybePromise } from '../maybe-promise.ts'
import { withCopiedHeaders } from '../state/record-context.ts'
import type { RecordContext } from '../state/state-store.ts'
import type { OperatorContext } from './operator.ts'

/**
 * Keys whose join result may be stale and has to be checked at the next commit.
 *
 * A join reads the other table through its cache, and relies on that table to emit later updates. But a cache emits
 * nothing for a row that is created and deleted between two commits, and a join ignores an update that it cannot match.
 */
export class CommitChecks<T> {
  readonly #waiting = new Map<string, { readonly item: T; readonly record: RecordContext }>()
  #checker: { context: OperatorContext<never, never>; check: (item: T) => MaybePromise<void> } | undefined
  #isScheduled = false

  get isEmpty(): boolean {
    return this.#waiting.size === 0
  }

  /** Sets the operator that corrects the results. */
  checkWith(context: OperatorContext<never, never>, check: (item: T) => MaybePromise<void>): void {
    this.#checker = { context, check }
  }

  get(id: string): T | undefined {
    return this.#waiting.get(id)?.item
  }

  set(id: string, item: T): void {
    const { context } = this.#checker!
    this.#waiting.set(id, { item, record: withCopiedHeaders(context.recordContext) })
    if (!this.#isScheduled) context.beforeCommit(() => this.#checkAll())
    this.#isScheduled = true
  }

  /** Cancels the check of a key and returns its item. */
  take(id: string): T | undefined {
    const item = this.get(id)
    this.#waiting.delete(id)
    return item
  }

  #checkAll(): MaybePromise<void> {
    const { context, check } = this.#checker!
    const waiting = [...this.#waiting.values()]
    this.#waiting.clear()
    this.#isScheduled = false
    return inOrder(waiting, ({ item, record }) => context.runFor(record, () => check(item)))
  }
}
