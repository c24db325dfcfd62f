import type { TaskContext } from '@ottla/connect'
import { type Dialect, qualifiedName } from '../../sql/database.ts'
import type { SqlError } from '../../sql/sql-error.ts'
import type { RowPlan } from './row-plan.ts'
import type { PlannedRow } from './statements.ts'

/** The check resumes, so that a table that keeps losing rows is reported again after an acknowledgement. */
const SUSPENSION_MS = 60 * 60 * 1000

/** Decides which upserts get the dialect's `keyCheck`, and reports its failures. */
export class KeyCheck {
  readonly #check: Dialect['keyCheck']
  readonly #context: TaskContext
  readonly #resumeAtMs = new Map<string, number>()

  constructor(check: Dialect['keyCheck'], context: TaskContext) {
    this.#check = check
    this.#context = context
  }

  covers({ operation, table }: RowPlan): boolean {
    if (this.#check === undefined || operation !== 'upsert') return false
    return this.#context.platform.clock.monotonicMs() >= (this.#resumeAtMs.get(qualifiedName(table)) ?? -Infinity)
  }

  /** Returns whether the check has caused the error. If so, it skips that table for a while. */
  suspendAfter({ message }: SqlError, rows: readonly PlannedRow[]): boolean {
    const hasFailed = this.#check?.failure.test(message)
    if (!hasFailed && !this.#check?.denial.test(message)) return false
    const checked = rows.filter(({ plan }) => this.covers(plan)).map(({ plan }) => plan.table)
    if (checked.length === 0) return false
    const named = checked.filter(({ name }) => message.includes(`.\`${name}\`.`) || message.endsWith(`'${name}'`))
    const tables = [...new Set((named.length > 0 ? named : checked).map(qualifiedName))]
    for (const table of tables) this.#resumeAtMs.set(table, this.#context.platform.clock.monotonicMs() + SUSPENSION_MS)
    const { record } = rows[0]!
    // The task does not fail, because later records repair the row if the conflict comes from a redelivery.
    if (hasFailed)
      this.#context.reportGap?.({
        code: 'KEYS_COLLIDE',
        subject: tables.join(' or '),
        at: `${record.originalTopic}-${record.originalPartition} ${record.originalOffset}`,
        detail: `an upsert into ${tables.join(' or ')} overwrites a row with another key`,
        remedy:
          "Drop the table's other unique indexes, or give its key a NO PAD collation if keys differ in trailing spaces. Then reset the sink's offsets",
      })
    else this.#context.logger.warn({ reason: message }, 'cannot check that upserts match rows by their keys')
    return true
  }
}
