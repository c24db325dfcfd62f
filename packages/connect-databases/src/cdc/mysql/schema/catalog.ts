import type { TableId } from '../../events/table-selection.ts'
import type { Table } from './table.ts'

/** The definitions of all known tables at one position of the binlog. */
export class Catalog {
  serverCharset: string
  /** The server's `lower_case_table_names`: 1 if names are stored in lower case, 2 if they are only compared so. */
  readonly #caseRule: number
  /** The tables of each database. A string is the reason why a table's definition is no longer known. */
  readonly #tables = new Map<string, Map<string, Table | string>>()
  readonly #charsets = new Map<string, string>()

  constructor(serverCharset: string, caseRule: number) {
    this.serverCharset = serverCharset
    this.#caseRule = caseRule
  }

  /** Returns the name of a table or database in the form that the server stores. */
  storedName(name: string): string {
    return this.#caseRule === 1 ? name.toLowerCase() : name
  }

  find(id: TableId): Table | undefined {
    const entry = this.#entry(id)
    return typeof entry === 'string' ? undefined : entry
  }

  /** Returns the reason that was given to `invalidate`, unless the table has been defined again since then. */
  problemOf(id: TableId): string | undefined {
    const entry = this.#entry(id)
    return typeof entry === 'string' ? entry : undefined
  }

  put(table: Table): void {
    this.#tablesOf(table.schema).set(this.#key(table.name), table)
  }

  invalidate({ schema, name }: TableId, reason: string): void {
    this.#tablesOf(schema).set(this.#key(name), reason)
  }

  remove({ schema, name }: TableId): void {
    this.#tables.get(this.#key(schema))?.delete(this.#key(name))
  }

  listTables(database: string): Table[] {
    return [...(this.#tables.get(this.#key(database))?.values() ?? [])].filter((entry) => typeof entry !== 'string')
  }

  hasDatabase(database: string): boolean {
    return this.#charsets.has(this.#key(database))
  }

  charsetOf(database: string): string {
    return this.#charsets.get(this.#key(database)) ?? this.serverCharset
  }

  putDatabase(database: string, charset: string): void {
    this.#charsets.set(this.#key(database), charset)
  }

  removeDatabase(database: string): void {
    this.#tables.delete(this.#key(database))
    this.#charsets.delete(this.#key(database))
  }

  #entry({ schema, name }: TableId): Table | string | undefined {
    return this.#tables.get(this.#key(schema))?.get(this.#key(name))
  }

  #tablesOf(database: string): Map<string, Table | string> {
    const tables = this.#tables.get(this.#key(database)) ?? new Map()
    this.#tables.set(this.#key(database), tables)
    return tables
  }

  #key(name: string): string {
    return this.#caseRule === 0 ? name : name.toLowerCase()
  }
}
