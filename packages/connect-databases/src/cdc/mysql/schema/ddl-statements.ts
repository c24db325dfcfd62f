/** Applies the statements of the binlog and of the schema history to a catalog. */

import type { SourcePosition } from '@ottla/connect'
import { backQuoted } from '../../../mysql/mysql-text.ts'
import type { TableId } from '../../events/table-selection.ts'
import type { Catalog } from './catalog.ts'
import type { ColumnChanges } from './column-changes.ts'
import { acceptCharset, charsetOfCollation } from './column-definition.ts'
import { DdlError, Tokens } from './ddl-tokens.ts'
import type { SqlMode } from './sql-mode.ts'
import type { Table } from './table.ts'
import { TableEditor } from './table-editor.ts'

/** The effect of a statement on one table or database. It becomes one record in the history and one schema change. */
export interface SchemaChange {
  /** The statement. One that renames or drops several tables is split into a statement for each. */
  readonly ddl: string
  readonly database: string
  readonly id?: TableId
  readonly type?: 'CREATE' | 'ALTER' | 'DROP' | 'TRUNCATE'
  /** The table's name before it was renamed. */
  readonly previousId?: TableId
  /** Whether the statement is RENAME TABLE, for which Debezium's history has the previous name. */
  readonly isRename?: boolean
}

export interface StatementEffect {
  readonly changes: readonly SchemaChange[]
  /** The table whose rows the statement changes, if it was logged as a statement instead of as rows. */
  readonly modified?: TableId
  /** The tables that lose or gain the rows of a partition, for which the binlog has no row events. */
  readonly repartitioned?: readonly TableId[]
  /** The known tables that the statement drops. */
  readonly dropped?: readonly TableId[]
  /** Set for an ALTER TABLE that keeps the table's name, its key, and all values of its rows. */
  readonly rows?: NonNullable<TableEditor['rows']>
  readonly columns?: ColumnChanges
  /** Set if IF EXISTS or IF NOT EXISTS has skipped a clause for a column. */
  readonly hasSkippedColumn?: true
  /** The database of an ALTER DATABASE. */
  readonly alteredDatabase?: string
  /** The definition that an ALTER TABLE has replaced. */
  readonly previous?: Table
  /** Set if the statement cannot be applied. The table's definition is then unknown. */
  readonly failure?: { readonly id: TableId | undefined; readonly error: DdlError }
}

const DML_MODIFIERS = ['LOW_PRIORITY', 'HIGH_PRIORITY', 'DELAYED', 'QUICK', 'IGNORE', 'INTO', 'FROM']
/** Statements about accounts may contain passwords, so they are not recorded. */
const ACCOUNT_VERBS = ['GRANT', 'REVOKE']
const ACCOUNT_OBJECTS = ['USER', 'ROLE', 'PASSWORD', 'SERVER']
const PROGRAM_OBJECTS = ['TRIGGER', 'PROCEDURE', 'FUNCTION', 'EVENT', 'PACKAGE']
/** The tables with which gh-ost and pt-online-schema-change replace a table by an altered copy of its rows. */
const MIGRATION_TABLE = /^_.+_(gho|del|new|old)$/

/** Whether a change renames a table, other than for an online migration. */
export function movesRows(change: SchemaChange): change is SchemaChange & Record<'id' | 'previousId', TableId> {
  const { id, previousId } = change
  if (id === undefined || previousId === undefined || quoteTable(id) === quoteTable(previousId)) return false
  return !MIGRATION_TABLE.test(id.name) && !MIGRATION_TABLE.test(previousId.name)
}

/**
 * Applies one statement, which ran with `database` as its default database. `position` is the one that the schema history
 * stores for it, so that its new columns have the same origin after a restart.
 */
export function applyStatement(
  catalog: Catalog,
  sql: string,
  database: string,
  mode: SqlMode = [],
  position?: SourcePosition,
): StatementEffect {
  const place = position && `${position.ts_sec} ${position.file} ${position.pos}`
  const effect = new Statement(catalog, new Tokens(sql, mode), database, place).apply()
  if (effect.failure !== undefined && sql.includes('\\')) {
    // The server may have parsed the statement with another `sql_mode`: Debezium's history stores no mode, and MariaDB
    // logs the mode from SET STATEMENT.
    const others = mode.filter((flag) => flag !== 'NO_BACKSLASH_ESCAPES')
    const opposite: SqlMode = others.length < mode.length ? others : [...mode, 'NO_BACKSLASH_ESCAPES']
    const retried = new Statement(catalog, new Tokens(sql, opposite), database, place).apply()
    if (retried.failure === undefined) return retried
  }
  if (effect.failure?.id !== undefined) catalog.invalidate(effect.failure.id, effect.failure.error.message)
  return effect
}

class Statement {
  readonly #catalog: Catalog
  readonly #tokens: Tokens
  readonly #database: string
  readonly #place: string | undefined
  /** The first table that the statement names. */
  #subject: TableId | undefined
  #repartitioned: TableId[] | undefined
  #dropped: TableId[] = []
  #rows: TableEditor['rows']
  #columns: ColumnChanges | undefined
  #previous: Table | undefined
  #hasSkippedColumn = false
  #alteredDatabase: string | undefined

  constructor(catalog: Catalog, tokens: Tokens, database: string, place: string | undefined) {
    this.#place = place
    this.#catalog = catalog
    this.#tokens = tokens
    this.#database = database
  }

  apply(): StatementEffect {
    const tokens = this.#tokens
    try {
      if (tokens.accept('SET', 'STATEMENT')) while (!tokens.accept('FOR')) tokens.skip()
      if (!tokens.acceptAny('INSERT', 'REPLACE', 'UPDATE', 'DELETE', 'LOAD'))
        return {
          changes: this.#applyDdl(),
          ...(this.#repartitioned && { repartitioned: this.#repartitioned }),
          ...(this.#columns && { columns: this.#columns }),
          ...(this.#previous && { previous: this.#previous }),
          ...(this.#hasSkippedColumn && { hasSkippedColumn: true }),
          ...(this.#alteredDatabase && { alteredDatabase: this.#alteredDatabase }),
          ...(this.#rows && { rows: this.#rows }),
          ...(this.#dropped.length > 0 && { dropped: this.#dropped }),
        }
      if (tokens.acceptAny('DATA', 'XML')) while (!tokens.accept('TABLE')) tokens.next()
      while (tokens.isAt(...DML_MODIFIERS)) tokens.next()
      return { changes: [], modified: this.#tableId() }
    } catch (error) {
      if (!(error instanceof DdlError)) throw error
      return { changes: [], failure: { id: this.#subject, error } }
    }
  }

  #applyDdl(): SchemaChange[] {
    const tokens = this.#tokens
    if (tokens.isAtEnd || tokens.isAt(...ACCOUNT_VERBS) || tokens.accept('FLUSH', 'PRIVILEGES')) return []
    const verb = tokens.next().key
    const replaces = tokens.accept('OR', 'REPLACE')
    // With IGNORE, a new unique key deletes the rows that violate it.
    let mayDeleteRows = false
    while (tokens.isAt('ONLINE', 'OFFLINE', 'IGNORE')) mayDeleteRows = tokens.next().key === 'IGNORE' || mayDeleteRows
    if (verb === 'USE') return this.#ofDatabase(tokens.name())
    if (verb === 'TRUNCATE') {
      tokens.accept('TABLE')
      return this.#ofTable(this.#tableId(), 'TRUNCATE')
    }
    if (tokens.isAt(...ACCOUNT_OBJECTS, 'TEMPORARY')) return []
    if (verb === 'SET' && tokens.accept('CHARACTER_SET_SERVER', '=')) this.#catalog.serverCharset = tokens.name()
    if (!['CREATE', 'ALTER', 'DROP', 'RENAME'].includes(verb)) return this.#ofDatabase(this.#database)
    if (tokens.acceptAny('DATABASE', 'SCHEMA')) return this.#changeDatabase(verb, replaces)
    if (tokens.acceptAny('TABLE', 'TABLES')) {
      if (verb === 'CREATE') return this.#createTable(replaces)
      if (verb === 'ALTER') return this.#alterTable(mayDeleteRows)
      return verb === 'DROP' ? this.#dropTables() : this.#renameTables()
    }
    if (verb === 'CREATE' && tokens.accept('UNIQUE', 'INDEX')) return this.#createUniqueIndex()
    if (verb === 'DROP') return tokens.accept('INDEX') ? this.#dropIndex() : this.#ofDatabase(this.#database)
    while (!tokens.isAtEnd && !tokens.isAt('VIEW', ...PROGRAM_OBJECTS)) tokens.next()
    if (tokens.accept('VIEW')) {
      tokens.accept('IF', 'NOT', 'EXISTS')
      return this.#ofTable(this.#tableId())
    }
    return tokens.isAtEnd ? this.#ofDatabase(this.#database) : [{ ddl: tokens.sql, database: this.#database }]
  }

  #changeDatabase(verb: string, replaces: boolean): SchemaChange[] {
    const tokens = this.#tokens
    const catalog = this.#catalog
    const isConditional = tokens.accept('IF', 'NOT', 'EXISTS')
    tokens.accept('IF', 'EXISTS')
    const hasName = verb !== 'ALTER' || !tokens.isAt('DEFAULT', 'CHARACTER', 'CHARSET', 'COLLATE')
    const database = hasName ? catalog.storedName(tokens.name()) : this.#database
    if (verb === 'ALTER') this.#alteredDatabase = database
    let charset: string | undefined
    while (!tokens.isAtEnd) {
      const isCharset = acceptCharset(tokens)
      if (isCharset || tokens.accept('COLLATE')) {
        tokens.accept('=')
        const name = tokens.accept('DEFAULT') ? catalog.serverCharset : tokens.name()
        charset = isCharset ? name : (charset ?? charsetOfCollation(name))
      } else {
        tokens.skip()
      }
    }
    if (verb === 'DROP' || replaces) {
      this.#dropped = catalog.listTables(database)
      catalog.removeDatabase(database)
    }
    if (verb !== 'DROP' && !(isConditional && catalog.hasDatabase(database)))
      catalog.putDatabase(database, charset ?? catalog.charsetOf(database))
    return this.#ofDatabase(database)
  }

  #createTable(replaces: boolean): SchemaChange[] {
    const tokens = this.#tokens
    const isConditional = tokens.accept('IF', 'NOT', 'EXISTS')
    const id = this.#tableId()
    if (isConditional && this.#catalog.find(id) !== undefined) return this.#ofDatabase(id.schema)
    if (replaces && this.#catalog.find(id) !== undefined) this.#dropped = [id]
    if (tokens.accept('LIKE') || tokens.accept('(', 'LIKE')) {
      const model = this.#catalog.find(this.#tableId())
      if (model === undefined) throw new DdlError('the table after LIKE is not in the schema history')
      this.#catalog.put({ ...model, ...id })
      return this.#ofTable(id, 'CREATE')
    }
    const charsetName = this.#catalog.charsetOf(id.schema)
    const empty = { ...id, columns: [], keyNames: [], mayHaveHashColumns: false, charsetName }
    const editor = this.#edit(empty)
    tokens.expect('(')
    editor.readDefinitions()
    while (!tokens.isAtEnd) {
      if (tokens.isAt('SELECT')) throw new DdlError('the columns of a SELECT are unknown; log with binlog_format=ROW')
      editor.readOption()
    }
    this.#catalog.put(editor.finish(id))
    // MySQL logs CREATE TABLE ... SELECT as the table's definition with this suffix, followed by the rows.
    return [{ ddl: tokens.statement().replace(/\s*START TRANSACTION$/, ''), database: id.schema, id, type: 'CREATE' }]
  }

  #alterTable(mayDeleteRows: boolean): SchemaChange[] {
    const tokens = this.#tokens
    tokens.accept('IF', 'EXISTS')
    const previousId = this.#tableId()
    const table = this.#catalog.find(previousId)
    if (table === undefined) return this.#ofTable(previousId)
    this.#skipLockWait()
    const editor = this.#edit(table)
    let id = previousId
    do {
      if (tokens.isAt('RENAME') && !['COLUMN', 'INDEX', 'KEY'].includes(tokens.peek(1).key)) {
        tokens.next()
        tokens.acceptAny('TO', 'AS', '=')
        id = this.#tableId()
      } else if (tokens.isAt('TRUNCATE', 'DROP', 'EXCHANGE', 'CONVERT') && tokens.peek(1).key === 'PARTITION') {
        this.#repartitioned = [previousId]
        while (!tokens.isAtEnd) {
          if (tokens.accept('TABLE')) this.#repartitioned.push(this.#tableId())
          else tokens.skip()
        }
      } else if (tokens.accept('ORDER', 'BY')) {
        break
      } else {
        editor.readAlteration()
      }
    } while (tokens.accept(','))
    const altered = editor.finish(id)
    const ddl = tokens.statement()
    this.#catalog.remove(previousId)
    this.#catalog.put(altered)
    this.#previous = table
    this.#hasSkippedColumn = editor.hasSkippedColumn
    if (id === previousId && !mayDeleteRows) [this.#rows, this.#columns] = [editor.rows, editor.columnChanges]
    return [{ ddl, database: id.schema, id, type: 'ALTER', previousId }]
  }

  #dropTables(): SchemaChange[] {
    const tokens = this.#tokens
    const prefix = tokens.accept('IF', 'EXISTS') ? 'DROP TABLE IF EXISTS' : 'DROP TABLE'
    const ids = [this.#tableId()]
    while (tokens.accept(',')) ids.push(this.#tableId())
    this.#dropped = ids.filter((id) => this.#catalog.find(id) !== undefined)
    return ids.map((id) => {
      this.#catalog.remove(id)
      return { ddl: `${prefix} ${quoteTable(id)}`, database: id.schema, id, type: 'DROP' }
    })
  }

  #renameTables(): SchemaChange[] {
    const tokens = this.#tokens
    tokens.accept('IF', 'EXISTS')
    const prefix = /\S+\s+TABLES?\s+(?=[^/])/iy
    prefix.lastIndex = new Tokens(tokens.sql).peek().start
    const verb = prefix.exec(tokens.sql)?.[0] ?? 'RENAME TABLE '
    const changes: SchemaChange[] = []
    do {
      const first = tokens.peek()
      const previousId = this.#tableId()
      this.#skipLockWait()
      tokens.expect('TO')
      const id = this.#tableId()
      const table = this.#catalog.find(previousId)
      this.#catalog.remove(previousId)
      if (table !== undefined) this.#catalog.put({ ...table, ...id })
      const ddl = verb + tokens.textFrom(first)
      changes.push({ ddl, database: id.schema, id, type: 'ALTER', previousId, isRename: true })
    } while (tokens.accept(','))
    return changes
  }

  #createUniqueIndex(): SchemaChange[] {
    while (!this.#tokens.accept('ON')) this.#tokens.next()
    const id = this.#tableId()
    const table = this.#catalog.find(id)
    if (table === undefined) return this.#ofDatabase(id.schema)
    const editor = this.#edit(table)
    editor.readKey('unique')
    this.#catalog.put(editor.finish(id))
    return table.keyNames.length === 0 ? this.#ofTable(id, 'ALTER') : this.#ofDatabase(this.#database)
  }

  #dropIndex(): SchemaChange[] {
    const tokens = this.#tokens
    tokens.accept('IF', 'EXISTS')
    const isPrimary = tokens.name().toUpperCase() === 'PRIMARY'
    const table = isPrimary && tokens.accept('ON') ? this.#catalog.find(this.#tableId()) : undefined
    if (table === undefined) return this.#ofDatabase(this.#database)
    this.#catalog.put({ ...table, keyNames: [] })
    return this.#ofTable(table, 'ALTER')
  }

  #skipLockWait(): void {
    if (this.#tokens.accept('WAIT')) this.#tokens.next()
    else this.#tokens.accept('NOWAIT')
  }

  #edit(table: Table): TableEditor {
    return new TableEditor(table, this.#tokens, this.#catalog.charsetOf(table.schema), this.#place)
  }

  #tableId(): TableId {
    const name = () => this.#catalog.storedName(this.#tokens.name())
    const first = name()
    const id = this.#tokens.accept('.') ? { schema: first, name: name() } : { schema: this.#database, name: first }
    this.#subject ??= id
    return id
  }

  #ofTable(id: TableId, type?: SchemaChange['type']): SchemaChange[] {
    return [{ ddl: this.#tokens.statement(), database: id.schema, id, ...(type && { type }) }]
  }

  #ofDatabase(database: string): SchemaChange[] {
    return [{ ddl: this.#tokens.statement(), database }]
  }
}

export function quoteTable({ schema, name }: TableId): string {
  return `${backQuoted(schema)}.${backQuoted(name)}`
}
