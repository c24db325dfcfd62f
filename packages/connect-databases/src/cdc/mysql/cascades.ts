import { isDeepStrictEqual } from 'node:util'
import { SqlError } from '../../sql/sql-error.ts'
import type { CapturedTable } from '../events/captured-table.ts'
import type { RowChange } from '../events/change-events.ts'
import { nameOfTable, type TableId } from '../events/table-selection.ts'
import type { BinlogSession } from './binlog-session.ts'
import { quoteTable } from './schema/ddl-statements.ts'
import { Tokens } from './schema/ddl-tokens.ts'
import { hasReached, type LogPosition, readLogEnd } from './server/server-state.ts'
import type { Cell } from './values/cell.ts'

const CHILDREN = `SELECT DISTINCT table_schema, table_name FROM information_schema.key_column_usage
  WHERE referenced_table_name IS NOT NULL`
/** The errors for a table that has just been dropped, or that the user may not see. */
const NOT_VISIBLE = /^(1049|1142|1146)$/

/** An ON DELETE or ON UPDATE clause that changes the rows of `child`. */
export interface Action {
  readonly child: TableId
  readonly on: string
  readonly isCascade: boolean
  readonly childColumns: readonly string[]
  readonly parentColumns: readonly string[]
}

/** Reports the changes that a foreign key passes on to a captured table. InnoDB does that without the binlog. */
export class Cascades {
  readonly #session: BinlogSession
  readonly #onChange: ((table: string) => void) | undefined
  /** The actions by the name of their parent table. */
  readonly #actions = new Map<string, Action[]>()
  readonly #checkedDeletes = new Set<string>()
  readonly #reported = new Set<string>()
  /** The actions come from the server as it is now, so they are certain only for the events after this position. */
  #loadedAt: LogPosition | undefined
  isStale = true

  /** With `onChange`, the class passes it each table that may have changed, instead of reporting a gap. */
  constructor(session: BinlogSession, onChange?: (table: string) => void) {
    this.#session = session
    this.#onChange = onChange
  }

  /** Reads the DDL, because MariaDB hides `referential_constraints` from a user who may only select. */
  async load(): Promise<void> {
    const { control } = this.#session
    this.#actions.clear()
    this.#checkedDeletes.clear()
    // From 9.6 on, MySQL cascades above the storage engine by default, and so logs the changes.
    const isLogged = this.#session.server.variables.get('innodb_native_foreign_keys') === 'OFF'
    for (const [schema, name] of isLogged ? [] : await control.query(CHILDREN)) {
      const child = { schema: schema!, name: name! }
      if (!this.#session.capture.isInHistory(child)) continue
      const rows = await control.query(`SHOW CREATE TABLE ${quoteTable(child)}`).catch((error: unknown) => {
        if (error instanceof SqlError && NOT_VISIBLE.test(error.code ?? '')) return []
        throw error
      })
      for (const [line] of (rows[0]?.[1] ?? '').matchAll(/^ {2}CONSTRAINT `(?:[^`]|``)+` FOREIGN KEY .*/gm))
        this.#add(child, new Tokens(line))
    }
    if (this.#onChange !== undefined) this.#loadedAt = await readLogEnd(control)
    this.isStale = false
  }

  /** Returns the foreign keys along which the current event's deletes are known to cascade. */
  listCertain(parent: string): Action[] {
    if (this.#loadedAt === undefined || hasReached(this.#loadedAt, this.#session.streamed)) return []
    return (this.#actions.get(parent) ?? []).filter(
      ({ child, on, isCascade }) => on === 'DELETE' && isCascade && nameOfTable(child) !== parent,
    )
  }

  /** The caller passes on the deletes of the `handled` actions itself, but not what follows from those. */
  observeDelete(parent: string, handled: readonly Action[] = []): void {
    if (this.#checkedDeletes.has(parent)) {
      // In a cycle, more rows of this table are deleted than the binlog shows, and so are their children.
      if (this.#onChange !== undefined)
        for (const action of this.#actions.get(parent) ?? []) if (action.on === 'DELETE') this.#report(parent, action)
      return
    }
    this.#checkedDeletes.add(parent)
    for (const action of this.#actions.get(parent) ?? []) {
      if (action.on !== 'DELETE') continue
      if (action.isCascade) this.observeDelete(nameOfTable(action.child))
      if (!handled.includes(action)) this.#report(parent, action)
    }
    if (this.#onChange !== undefined) this.#checkedDeletes.delete(parent)
  }

  observeUpdates({ name, definition }: CapturedTable<Cell>, changes: readonly RowChange<Cell>[]): void {
    for (const action of this.#actions.get(name) ?? []) {
      for (const column of action.on === 'UPDATE' ? action.parentColumns : []) {
        const index = definition.columns.findIndex((one) => one.name.toLowerCase() === column)
        if (changes.some(({ before, after }) => !isDeepStrictEqual(before?.[index], after?.[index])))
          this.#report(name, action)
      }
    }
  }

  #add(child: TableId, tokens: Tokens): void {
    while (!tokens.isAt('(')) tokens.next()
    const childColumns: string[] = []
    while (tokens.acceptAny('(', ',')) childColumns.push(tokens.name().toLowerCase())
    while (!tokens.accept('REFERENCES')) tokens.next()
    const first = tokens.name()
    const parent = nameOfTable(tokens.accept('.') ? { schema: first, name: tokens.name() } : { ...child, name: first })
    const parentColumns: string[] = []
    while (tokens.acceptAny('(', ',')) parentColumns.push(tokens.name().toLowerCase())
    const actions = this.#actions.get(parent) ?? []
    this.#actions.set(parent, actions)
    while (!tokens.isAtEnd) {
      const on = tokens.next().key
      if (tokens.isAt('CASCADE', 'SET'))
        actions.push({ child, on, isCascade: tokens.isAt('CASCADE'), childColumns, parentColumns })
    }
  }

  #report(parent: string, { child, on, isCascade }: Action): void {
    const { hasTable, settings, context } = this.#session.capture
    const name = nameOfTable(child)
    if (this.#onChange !== undefined) {
      // The changed columns may be the parents of further keys.
      const changed = new Set([name])
      for (const table of changed) {
        this.#onChange(table)
        for (const next of this.#actions.get(table) ?? [])
          if (next.on === 'UPDATE') changed.add(nameOfTable(next.child))
      }
      return
    }
    const isSkipped = settings['skipped.operations'].includes(on === 'DELETE' && isCascade ? 'd' : 'u')
    if (isSkipped || !hasTable(child) || this.#reported.has(name)) return
    this.#reported.add(name)
    context.reportGap?.({
      code: 'CHANGES_MAYBE_MISSED',
      subject: name,
      detail: `a change of ${parent} may have changed ${name} through ON ${on} ${isCascade ? 'CASCADE' : 'SET NULL'}, which the binlog does not show`,
      remedy: 'Correct those rows in the copies, and let the application change the child rows itself',
    })
  }
}
