import type { TaskContext } from '@ottla/connect'

const INTERVAL_MS = 10_000

type Id = number | bigint

/**
 * Reports a table whose highest ID has fallen below the offset and rises again, as after a TRUNCATE. Its rows are not
 * delivered, because a reload of the same rows looks the same.
 */
export class ReusedIds {
  readonly #context: TaskContext
  readonly #table: string
  #fallen: { readonly offset: Id; readonly highest: Id } | undefined
  #dueAtMs = 0

  constructor(context: TaskContext, table: string) {
    this.#context = context
    this.#table = table
  }

  /** `findHighest` returns the highest ID up to a limit, or -Infinity. */
  async check(offset: Id, findHighest: (limit: Id) => Promise<Id>): Promise<void> {
    const nowMs = this.#context.platform.clock.monotonicMs()
    if (nowMs < this.#dueAtMs) return
    this.#dueAtMs = nowMs + INTERVAL_MS
    if (this.#fallen !== undefined && (await findHighest(this.#fallen.offset)) > this.#fallen.highest)
      this.#context.reportGap?.({
        code: 'ROWS_MAYBE_SKIPPED',
        subject: this.#table,
        at: String(this.#fallen.offset),
        detail: `${this.#table} uses IDs again that the connector has passed`,
        remedy: 'To read their rows, reset its offsets',
      })
    const highest = await findHighest(offset)
    this.#fallen = highest < offset ? { offset, highest } : undefined
  }
}
