import { createHash } from 'node:crypto'
import type { CapturedTable } from '../events/captured-table.ts'
import type { RowChange } from '../events/change-events.ts'
import type { Row } from '../events/struct-reader.ts'

/** The state of a row's old key after a change: no row has it, the last written row has it, or it is unknown. */
export type OldKeyState = 'free' | 'taken' | 'unknown'

const KEYS_MAX = 100_000

/**
 * Follows the deferrable keys of one transaction. Until such a key is checked, two rows can have it: in
 * `UPDATE t SET id = id + 1`, row 1 gets the key 2 before row 2 gives it up. A delete for the key 2 would then remove
 * the wrong row from a copy.
 */
export class DeferredKeys {
  /** The row that was last written under each key that the transaction has given to a row, as digests. */
  readonly #written = new Map<string, { readonly table: CapturedTable; readonly row: string } | undefined>()
  #isFull = false

  /** Records a change, whose `after` must be complete. It returns `free` if the change gives up no key. */
  observe(table: CapturedTable, { kind, before, after }: RowChange): OldKeyState {
    const keyOf = (row: Row | undefined) => {
      const cells = row && table.key.indexes.map((index) => row[index])
      return cells === undefined || cells.includes(undefined) ? undefined : digestOf([table.name, ...cells])
    }
    const [oldKey, key] = [keyOf(before), keyOf(after)]
    const state = oldKey === undefined || oldKey === key ? 'free' : this.#release(table, oldKey, before!)
    if (key === undefined) return state
    const isNewKey = kind === 'c' || (oldKey !== undefined && oldKey !== key)
    if (this.#written.has(key) || (isNewKey && this.#written.size < KEYS_MAX))
      this.#written.set(key, { table, row: digestOf(after!) })
    else if (isNewKey) this.#isFull = true
    return state
  }

  #release(table: CapturedTable, key: string, row: Row): OldKeyState {
    if (!this.#written.has(key)) return this.#isFull ? 'unknown' : 'free'
    const last = this.#written.get(key)
    // Rows can be compared only if they are complete, and if the table's definition has not changed between them.
    if (last?.table === table && !row.includes(undefined) && last.row !== digestOf(row)) return 'taken'
    this.#written.set(key, undefined)
    return 'unknown'
  }
}

function digestOf(cells: Row): string {
  return createHash('sha256').update(JSON.stringify(cells)).digest().toString('latin1', 0, 16)
}
