import { randomBytes } from 'node:crypto'
import type { FieldDef } from 'pg'
import type {
  Column,
  ColumnKind,
  ColumnType,
  Connection,
  ConnectionOptions,
  Cursor,
  KeyColumn,
  ListedTable,
  SqlRow,
  Statement,
  TableName,
} from '../sql/database.ts'
import { ignoreRejection, SqlError } from '../sql/sql-error.ts'
import { doubleQuoted } from '../sql/standard-sql.ts'
import { keyNumbersOf } from './key-columns.ts'
import { type CatalogColumn, numericLimits, PostgresCatalog, type PostgresType } from './postgres-catalog.ts'
import { formatSettings, PostgresClient, type TextRow } from './postgres-client.ts'
import { formatBytes } from './postgres-text.ts'

const TABLES = `SELECT n.nspname, c.relname, current_database(), CASE c.relkind WHEN 'r' THEN 'TABLE' WHEN 'v' THEN 'VIEW'
    WHEN 'p' THEN 'PARTITIONED TABLE' WHEN 'm' THEN 'MATERIALIZED VIEW' ELSE 'FOREIGN TABLE' END
  FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
  WHERE c.relkind IN ('r', 'v', 'p', 'm', 'f') AND n.nspname !~ '^pg_' AND n.nspname <> 'information_schema'
  ORDER BY 1, 2`

const DECLARED_TYPES = `SELECT attname, format_type(atttypid, atttypmod) FROM pg_attribute
  WHERE attrelid = to_regclass($1) AND attnum > 0`

const REQUIRED_COLUMNS = `SELECT attname FROM pg_attribute
  WHERE attrelid = to_regclass($1) AND attnum > 0 AND attnotnull AND NOT atthasdef AND attidentity = ''
    AND NOT EXISTS (SELECT FROM pg_index WHERE indrelid = attrelid AND indisprimary AND attnum = ANY (${keyNumbersOf('pg_index')}))`

const SOLE_KEY = `SELECT attname, atttypid IN (25, 1043) AND NOT EXISTS (SELECT FROM pg_collation o
    WHERE (o.oid = attcollation OR o.oid = ANY (indcollation::oid[])) AND to_jsonb(o)->>'collisdeterministic' = 'false')
  FROM pg_class c JOIN pg_index i ON indrelid = c.oid AND indisunique AND indexprs IS NULL AND indpred IS NULL
  JOIN pg_attribute ON attrelid = c.oid AND attnum = ANY (${keyNumbersOf('i')})
  WHERE c.oid = to_regclass($1) AND relkind = 'r' AND NOT (relhasrules OR relhassubclass OR relrowsecurity)
    AND NOT EXISTS (SELECT FROM pg_index o WHERE indrelid = c.oid AND (indisunique OR indisexclusion) AND o.indexrelid <> i.indexrelid)
    AND NOT EXISTS (SELECT FROM pg_trigger WHERE tgrelid = c.oid AND NOT tgisinternal)
    AND NOT EXISTS (SELECT FROM pg_constraint WHERE conrelid = c.oid AND contype = 'f')`

/**
 * The maximum number of prepared statements per connection. Each one holds memory in the server until the connection
 * ends.
 */
const PREPARED_MAX = 32
const COUNTED_MAX = 64
const UNKNOWN_STATEMENT = '26000'

/** It relies on no state of the session, because a pooler may run each transaction on another connection. */
export class PostgresConnection implements Connection {
  readonly #client: PostgresClient
  readonly #catalog: PostgresCatalog
  readonly #isolation: string
  /**
   * The number of uses after which a statement is prepared, as in the JDBC driver. 0 disables this.
   */
  #prepareThreshold: number
  /** Another client of a pooler must not have a statement of the same name. */
  readonly #namePrefix = `ottla_${randomBytes(8).toString('hex')}_`
  readonly #settings: string
  readonly #hasSearchPath: boolean
  readonly #uses = new Map<string, number>()
  readonly #prepared = new Map<string, string>()

  static async open(options: ConnectionOptions): Promise<Connection> {
    return new PostgresConnection(await PostgresClient.open(options, { hasSession: false }), options)
  }

  private constructor(client: PostgresClient, { isolation, parameters }: ConnectionOptions) {
    this.#client = client
    this.#catalog = new PostgresCatalog(client)
    this.#isolation = isolation === undefined ? '' : ` ISOLATION LEVEL ${isolation}`
    this.#settings = formatSettings(parameters, 'LOCAL')
    this.#hasSearchPath = Boolean(parameters.get('currentschema'))
    this.#prepareThreshold = Number(parameters.get('preparethreshold') ?? 5)
  }

  async listTables(): Promise<ListedTable[]> {
    const rows = await this.#client.rows(TABLES)
    return rows.map(([schema, name, catalog, type]) => ({
      schema: schema!,
      name: name!,
      catalog: catalog!,
      type: type!,
    }))
  }

  async describe(table: TableName): Promise<Column[] | undefined> {
    const oid = (await this.#lookUp('SELECT to_regclass($1)::oid', quoteName(table)))[0]![0]
    if (oid === null) return undefined
    const columns: Column[] = []
    for (const { name, typeOid, modifier, isNullable, isAutoIncrement } of await this.#catalog.columns(Number(oid))) {
      columns.push({ ...columnType(await this.#catalog.type(typeOid, modifier)), name, isNullable, isAutoIncrement })
    }
    return columns
  }

  async write(statements: readonly Statement[]): Promise<void> {
    try {
      await this.#atomically(async () => {
        for (const statement of statements) await this.#run(statement)
      }, statements.length)
    } catch (error) {
      if (!(error instanceof SqlError && error.code === UNKNOWN_STATEMENT) || this.#prepared.size === 0) throw error
      // A pooler has chosen another connection to the server. Nothing was written.
      this.#prepareThreshold = 0
      this.#prepared.clear()
      await this.write(statements)
    }
  }

  async findRejectedValue(table: TableName, columns: readonly Column[], values: SqlRow): Promise<number | undefined> {
    const types = new Map((await this.#lookUp(DECLARED_TYPES, quoteName(table))) as [string, string][])
    for (const [index, { name }] of columns.entries()) {
      const value = values[index] ?? null
      const text = value instanceof Uint8Array ? formatBytes(value) : value === null ? null : String(value)
      // Unlike a cast, json_to_record rejects a value that is too long for its type, as an INSERT does.
      const probe = `SELECT 1 FROM json_to_record($1) AS probe(value ${types.get(name) ?? 'text'})`
      try {
        await this.#lookUp(probe, JSON.stringify({ value: text }))
      } catch (error) {
        if (error instanceof SqlError && error.kind === 'row') return index
        throw error
      }
    }
    return undefined
  }

  async planNullableColumns(table: TableName): Promise<Map<string, string>> {
    const rows = await this.#lookUp(REQUIRED_COLUMNS, quoteName(table))
    return new Map(
      rows.map(([name]) => [name!, `ALTER TABLE ${quoteName(table)} ALTER ${doubleQuoted(name!)} DROP NOT NULL`]),
    )
  }

  async findSoleKey(table: TableName): Promise<KeyColumn[] | undefined> {
    const rows = await this.#lookUp(SOLE_KEY, quoteName(table)).catch(ignoreRejection)
    return rows?.length ? rows.map(([name, isExact]) => ({ name: name!, isExactText: isExact === 't' })) : undefined
  }

  async openCursor(sql: string): Promise<Cursor> {
    await this.#client.query(`BEGIN${this.#isolation}; ${this.#settings}`)
    // The cursor is read to the end, so ask the planner to optimize for all rows.
    await this.#client.query('SET LOCAL cursor_tuple_fraction = 1')
    await this.#client.query(`DECLARE ottla NO SCROLL CURSOR FOR ${sql}`)
    const { fields } = await this.#client.query('FETCH 0 FROM ottla')
    return {
      columns: await this.#columnsOf(fields),
      read: async (count) => {
        const rows = await this.#client.rows(`FETCH ${count} FROM ottla`)
        if (rows.length < count) await this.#client.query('COMMIT')
        return rows
      },
    }
  }

  async nowMs(): Promise<number> {
    return Number((await this.#client.rows('SELECT floor(extract(epoch FROM now()) * 1000)'))[0]![0])
  }

  close(): Promise<void> {
    return this.#client.close()
  }

  /** Runs statements that name tables. A single one needs no transaction, unless it needs the search path. */
  async #atomically<T>(work: () => Promise<T>, statementCount = 1): Promise<T> {
    if (statementCount === 1 && !this.#hasSearchPath) return work()
    try {
      await this.#client.query(this.#hasSearchPath ? `BEGIN; ${this.#settings}` : 'BEGIN')
      const result = await work()
      await this.#client.query('COMMIT')
      return result
    } catch (error) {
      await this.#client.query('ROLLBACK').catch(() => this.close())
      throw error
    }
  }

  #lookUp(sql: string, value: string): Promise<TextRow[]> {
    return this.#atomically(() => this.#client.rows(sql, [value]))
  }

  async #run({ sql, values, input, onNoRows }: Statement): Promise<void> {
    if (input !== undefined) return this.#client.copy(sql, input)
    const { rowCount } = await this.#client.query(sql, values, values && this.#preparedName(sql))
    if (rowCount === 0) onNoRows?.()
  }

  /**
   * Returns the name under which to prepare a frequently used statement. Parsing and planning a multi-row statement
   * costs the server about as much as running it.
   */
  #preparedName(sql: string): string | undefined {
    const name = this.#prepared.get(sql)
    if (name !== undefined || this.#prepareThreshold === 0 || this.#prepared.size >= PREPARED_MAX) return name
    const uses = (this.#uses.get(sql) ?? 0) + 1
    if (this.#uses.size >= COUNTED_MAX) this.#uses.clear()
    if (uses < this.#prepareThreshold) this.#uses.set(sql, uses)
    else this.#prepared.set(sql, `${this.#namePrefix}${this.#prepared.size}`)
    return this.#prepared.get(sql)
  }

  async #columnsOf(fields: readonly FieldDef[]): Promise<Column[]> {
    const tables = new Map<number, CatalogColumn[]>([[0, []]])
    const columns: Column[] = []
    for (const { name, tableID, columnID, dataTypeID, dataTypeModifier } of fields) {
      if (!tables.has(tableID)) tables.set(tableID, await this.#catalog.columns(tableID))
      const { isNullable = true, isAutoIncrement = false } =
        tables.get(tableID)!.find(({ number }) => number === columnID) ?? {}
      const type = columnType(await this.#catalog.type(dataTypeID, dataTypeModifier))
      columns.push({ ...type, name, isNullable, isAutoIncrement })
    }
    return columns
  }
}

const kinds: ReadonlyMap<string, ColumnKind> = new Map([
  ['bool', 'boolean'],
  ['int2', 'int16'],
  ['int4', 'int32'],
  ['int8', 'int64'],
  ['oid', 'int64'],
  ['float4', 'float32'],
  ['float8', 'float64'],
  ['bytea', 'bytes'],
  ['date', 'date'],
  ['time', 'time'],
  ['timetz', 'time'],
  ['timestamp', 'timestamp'],
  ['timestamptz', 'timestamp'],
])

function columnType({ name, modifier, item }: PostgresType): ColumnType {
  if (item !== undefined) return { kind: 'array', item: columnType(item) }
  if (name === 'numeric') return { kind: 'decimal', isNumeric: true, ...numericLimits(modifier) }
  if (name === 'bit') return { kind: modifier === 1 ? 'boolean' : 'string', typeName: name, bitCount: modifier }
  if ((name === 'varchar' || name === 'bpchar') && modifier >= 4) return { kind: 'string', precision: modifier - 4 }
  return { kind: kinds.get(name) ?? 'string', typeName: name }
}

function quoteName({ schema, name }: TableName): string {
  return (schema === undefined ? [name] : [schema, name]).map(doubleQuoted).join('.')
}
