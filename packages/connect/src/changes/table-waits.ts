import type { TaskContext } from '../define/connector.ts'

/** Shorter waits for a lock are normal. */
const QUIET_MS = 15_000
/** Topics overtake each other, so a table waits this long for a drop or a rename in another. That event may also be lost. */
export const OVERTAKEN_WAIT_MS = 60_000

/** Shows the tables that keep waiting in the task's status. The task would otherwise look healthy, since its other tables go on. */
export class TableWaits {
  readonly #context: TaskContext
  readonly #sinceMs = new Map<string, number>()
  readonly #shown = new Map<string, string>()

  constructor(context: TaskContext) {
    this.#context = context
  }

  get tables(): string[] {
    return [...this.#sinceMs.keys()]
  }

  /** Returns the time since the table's first failed attempt, or 0 if it does not wait. */
  measureWaitMs(table: string): number {
    const nowMs = this.#context.platform.clock.monotonicMs()
    return nowMs - (this.#sinceMs.get(table) ?? nowMs)
  }

  /** Call it after each attempt that fails. */
  add(table: string, reason: string): void {
    const nowMs = this.#context.platform.clock.monotonicMs()
    const sinceMs = this.#sinceMs.get(table) ?? nowMs
    this.#sinceMs.set(table, sinceMs)
    if (nowMs - sinceMs < QUIET_MS) return
    this.#shown.set(table, reason)
    this.#report()
  }

  end(table: string): void {
    this.#sinceMs.delete(table)
    if (this.#shown.delete(table)) this.#report()
  }

  /** Call it when the whole task has failed, because a table's wait would hide that cause. */
  endAll(): void {
    for (const table of this.tables) this.end(table)
  }

  #report(): void {
    const [first = null, ...others] = this.#shown.values()
    this.#context.reportWait?.(others.length === 0 ? first : `${first} (${this.#shown.size} tables wait)`)
  }
}
