import {
  type ConnectSchema,
  type ConnectValue,
  DataError,
  type SinkContext,
  type SinkRecord,
  schemas,
} from '@ottla/connect'
import { lossIn, placeholderBytes, placeholderTest, readRenames } from '@ottla/connect/formats'
import { TableMismatchError } from '@ottla/connect/internal/changes'
import { addDetails, addRemedy } from '@ottla/connect/internal/error-text'
import { pushAll, shorten } from '@ottla/platform'
import {
  type Column,
  type ColumnType,
  type Connection,
  findColumn,
  qualifiedName,
  quoteTable,
  type SqlRow,
  type SqlValue,
  type TableName,
} from '../../sql/database.ts'
import { kindOfField, WHOLE_DOCUMENT } from '../../sql/field-kind.ts'
import { isTransient, SqlError } from '../../sql/sql-error.ts'
import { droppedError } from '../copies/live-table.ts'
import type { JdbcDatabase } from '../jdbc-database.ts'
import { castFor, columnWriter, unsupported } from './column-writer.ts'
import { fieldsOf, type RecordField } from './record-fields.ts'
import type { SinkSettings } from './sink-settings.ts'
import { type NewColumn, type SinkVariant, TRUNCATION } from './sink-variant.ts'
import { listedTimestampWriter } from './time-writer.ts'
import type { ColumnWriter } from './writer-target.ts'

/** Describes how records with one key schema and value schema are written to one table. */
export interface RowPlan {
  readonly table: TableName
  readonly operation: SinkSettings['insert.mode'] | 'delete' | 'truncate'
  /** The target columns, key columns first. */
  readonly columns: readonly Column[]
  /** The fields for the first columns. The other columns are cleared. */
  readonly fieldNames: readonly string[]
  readonly keyCount: number
  /** The SQL to append to the value of each column. Most are empty. */
  readonly casts: readonly string[]
  /** The indexes of the columns that an existing row keeps. */
  readonly kept?: readonly number[]
  /**
   * The table's column count, if the plan clears columns that the record has no field for. Adding a column invalidates
   * such a plan.
   */
  readonly tableWidth: number | undefined
  /** Returns the plan for one record. It differs from this plan if the record has placeholders for unchanged values. */
  planFor(record: SinkRecord): RowPlan
  /** Converts a record to a row. Throws a DataError that names the column at fault. */
  rowOf(record: SinkRecord): SqlRow
  /** Converts the value for one column. */
  cellOf(record: SinkRecord, index: number): SqlValue
}

type CellReader = (record: SinkRecord) => SqlValue

/** The number of plans that are cached for different sets of unchanged columns. */
const VARIANTS_MAX = 64
const NAMES_LENGTH_MAX = 200

/**
 * Creates a `RowPlan`, which describes how records are written to a table. The table is created or altered first, if
 * the settings allow that.
 */
export class RowPlanner {
  readonly #settings: SinkSettings
  readonly #database: JdbcDatabase
  readonly #variant: SinkVariant
  readonly #context: SinkContext

  constructor(settings: SinkSettings, database: JdbcDatabase, variant: SinkVariant, context: SinkContext) {
    this.#context = context
    this.#variant = variant
    this.#settings = settings
    this.#database = database
  }

  /**
   * Returns undefined for a tombstone whose table has not been auto-created yet, because a table created from it would
   * have only key columns.
   */
  async plan(table: TableName, record: SinkRecord, { mustExist = false } = {}): Promise<RowPlan | undefined> {
    const isTruncation = record.valueSchema === TRUNCATION
    const fields = isTruncation ? [] : fieldsOf(record, this.#settings)
    const connection = await this.#database.connection()
    if (mustExist && (await connection.describe(table)) === undefined) throw droppedError(table)
    const isTombstone = record.value === null || record.value === undefined
    const isRemoval = isTombstone || isTruncation
    if (isRemoval && this.#settings['auto.create'] && (await connection.describe(table)) === undefined) return undefined
    const { columns, others } = await this.#ensureColumns(connection, table, fields, record)
    const cells = fields.map((field, index) => this.#cellReader(field, columns[index]!))
    const clears = !isRemoval && this.#clearsColumns(record)
    const wanted = this.#settings['fields.whitelist']
    const cleared = others.filter(
      ({ name, isNullable }) => clears && isNullable && (wanted.length === 0 || wanted.includes(name)),
    )
    pushAll(
      cells,
      cleared.map(() => () => null),
    )
    const plan: RowPlan = {
      table,
      operation: isTruncation ? 'truncate' : isTombstone ? 'delete' : this.#settings['insert.mode'],
      columns: [...columns, ...cleared],
      fieldNames: fields.map(({ name }) => name),
      tableWidth: clears ? columns.length + others.length : undefined,
      keyCount: fields.filter(({ isKey }) => isKey).length,
      casts: [...fields.map(({ schema }, index) => castFor(schema, columns[index]!)), ...cleared.map(() => '')],
      planFor: () => plan,
      rowOf: (one) => cells.map((cell) => cell(one)),
      cellOf: (one, index) => cells[index]!(one),
    }
    if (plan.operation === 'upsert' && (await connection.lacksUniqueIndex?.(table, columns)))
      this.#context.reportGap?.({
        code: 'KEY_NOT_UNIQUE',
        subject: qualifiedName(table),
        detail: `${qualifiedName(table)} has no unique index for the key, so each upsert adds a row`,
        remedy: "Empty the table, add the index, and reset the sink's offsets",
      })
    return isRemoval ? plan : this.#withPlaceholders(plan, fields, cells)
  }

  #clearsColumns({ valueSchema }: SinkRecord): boolean {
    const mode = this.#settings['missing.field.mode']
    return mode === 'null' || (mode === 'auto' && valueSchema?.parameters?.[WHOLE_DOCUMENT] !== undefined)
  }

  /** Extends a plan, so that the placeholder for an unchanged value is neither converted nor stored as that value. */
  #withPlaceholders(plan: RowPlan, fields: readonly RecordField[], cells: readonly CellReader[]): RowPlan {
    const bytes = placeholderBytes(this.#settings['unavailable.value.placeholder'])
    const tests = fields.flatMap(({ schema, isKey, read }, index) => {
      const test = isKey ? undefined : placeholderTest(schema, bytes)
      return test === undefined ? [] : [{ index, read, test }]
    })
    const variants = new Map<string, RowPlan>()
    const planFor = (record: SinkRecord): RowPlan => {
      let kept: number[] | undefined
      for (const { index, read, test } of tests) if (test(read(record))) kept = [...(kept ?? []), index]
      if (kept === undefined) return plan
      if (plan.operation !== 'insert' && record.headers.some(({ key }) => key === '__debezium.oldkey')) {
        throw new DataError(
          `column ${plan.columns[kept[0]!]!.name}: the row's key changed, and the event has only the placeholder for its unchanged large (TOAST) value. In the source, set REPLICA IDENTITY FULL or add ReselectColumnsPostProcessor`,
        )
      }
      const variant = variants.get(String(kept)) ?? this.#variantOf(plan, kept, cells)
      if (variants.size < VARIANTS_MAX) variants.set(String(kept), variant)
      return variant
    }
    return { ...plan, planFor }
  }

  #variantOf(plan: RowPlan, kept: readonly number[], cells: readonly CellReader[]): RowPlan {
    const isInsert = plan.operation === 'insert'
    // An inserted row has no value to keep. It shows the placeholder in the columns that can hold any string or bytes.
    const isWritten = plan.columns.map(
      ({ kind, typeName = 'text' }, index) =>
        !kept.includes(index) ||
        (isInsert && (kind === 'bytes' || (kind === 'string' && /^(text|varchar)$/.test(typeName)))),
    )
    const rowOf = (record: SinkRecord) => cells.map((cell, index) => (isWritten[index] ? cell(record) : null))
    if (!isInsert) return { ...plan, operation: 'update', kept, rowOf }
    const fields = { table: qualifiedName(plan.table), columns: kept.map((index) => plan.columns[index]!.name) }
    this.#context.logger.warn(
      fields,
      'inserting rows without their unchanged large values; set REPLICA IDENTITY FULL in the source',
    )
    return { ...plan, rowOf }
  }

  /**
   * Makes the columns nullable that a plan's records no longer have, if the sink manages the table. Returns whether it
   * changed a column.
   */
  async allowMissingColumns({ table, columns }: RowPlan): Promise<boolean> {
    if (!this.#settings['auto.create'] || !this.#settings['auto.evolve']) return false
    const connection = await this.#database.connection()
    const statements = await connection.planNullableColumns(table)
    for (const { name } of columns) statements.delete(name)
    for (const [column, sql] of statements) {
      await connection.write([{ sql }])
      this.#context.logger.warn(
        { table: qualifiedName(table), column },
        'removed NOT NULL from a column that records lack',
      )
    }
    return statements.size > 0
  }

  #cellReader(field: RecordField, column: Column): CellReader {
    const write = inColumn(column.name, () => this.#writer(field, column))
    const fallback = this.#settings['replace.null.with.default'] ? (field.schema.default ?? null) : null
    // An upsert or delete with a null key would match no row, or make the database generate a key.
    const needsValue = field.isKey && this.#settings['insert.mode'] !== 'insert'
    // `keepsZero` is meant only for keys, but applies to the whole session. A null still gets a generated value.
    const zeroIsUnset =
      column.isAutoIncrement &&
      !field.isKey &&
      this.#database.dialect.name === 'MySQL' &&
      this.#settings['insert.mode'] === 'upsert'
    return (record) => {
      const value: ConnectValue = field.read(record) ?? fallback
      if (value === null && needsValue) throw new DataError(`column ${column.name}: a key must not be null`)
      try {
        return value === null || (zeroIsUnset && Number(value) === 0) ? null : write(value)
      } catch (error) {
        throw named(column.name, error)
      }
    }
  }

  #writer(field: RecordField, column: ColumnType): ColumnWriter {
    const { dialect, zone } = this.#database
    const onCut = (value: string) =>
      this.#context.reportGap?.(lossIn(field.name, 'PRECISION_LOST', `${value} has finer digits than its column holds`))
    const target = { dialect, zone, column, onCut, allowsRounding: this.#settings['numeric.rounding'] === 'allow' }
    if (!this.#isListedTimestamp(field)) return columnWriter(field.schema, target)
    const unit = this.#settings['timestamp.precision.mode'] === 'microseconds' ? 'microseconds' : 'nanoseconds'
    return listedTimestampWriter(field.schema, unit, target)
  }

  #isListedTimestamp({ name, schema }: RecordField): boolean {
    const kind = kindOfField(schema)
    return (kind === 'int64' || kind === 'string') && this.#settings['timestamp.fields.list'].includes(name)
  }

  /**
   * Returns each field's column and the other columns, creating or altering the table if needed. After a failed DDL
   * statement the table is checked again, because another task may have changed it concurrently.
   */
  async #ensureColumns(
    connection: Connection,
    table: TableName,
    fields: readonly RecordField[],
    { headers }: SinkRecord,
  ) {
    const renames = readRenames(
      headers,
      fields.map(({ name }) => name),
    )
    const failures = new Map<string, unknown>()
    for (;;) {
      const existing = await connection.describe(table)
      const columns = this.#match(fields, existing ?? [])
      const missing = fields.filter((_, index) => columns[index] === undefined)
      if (missing.length === 0)
        return { columns: columns as Column[], others: existing?.filter((one) => !columns.includes(one)) ?? [] }
      const sql =
        existing === undefined
          ? this.createTable(table, fields)
          : (this.#renameColumn(table, existing, missing, renames) ?? this.#addColumn(table, missing))
      if (failures.has(sql)) throw failures.get(sql)
      const remedy = `Fix that, or ${existing === undefined ? 'create' : 'alter'} the table ${qualifiedName(table)} yourself`
      const explain = (cause: string) => addDetails(addRemedy(cause, remedy), sql)
      failures.set(
        sql,
        new TableMismatchError(explain(`the column ${missing[0]!.name} is still missing after the sink has added it`)),
      )
      await connection.write([{ sql }]).catch((error: unknown) => {
        if (isTransient(error)) throw error
        failures.set(sql, new SqlError(explain((error as Error).message), { kind: 'other' }))
      })
    }
  }

  /**
   * Matches fields to columns. A field can match a column whose name differs in case, unless another field has exactly
   * that name.
   */
  #match(fields: readonly RecordField[], existing: readonly Column[]): (Column | undefined)[] {
    const names = fields.map(({ name }) => this.#database.storedName(name))
    const twice = names.find((name, index) => names.indexOf(name) !== index)
    if (twice !== undefined) throw new DataError(`two fields would be written to the column ${twice}`)
    const free = new Set(existing.filter(({ name }) => !names.includes(name)))
    return names.map((name) => {
      const column = existing.find((one) => one.name === name) ?? findColumn([...free], name)
      if (column !== undefined) free.delete(column)
      return column
    })
  }

  /** `typeOf` overrides the usual type of a column. */
  createTable(
    table: TableName,
    fields: readonly RecordField[],
    typeOf?: (field: RecordField) => string | undefined,
  ): string {
    if (!this.#settings['auto.create'])
      throw new TableMismatchError(
        `the table ${qualifiedName(table)} does not exist. Create it, or set ${this.#variant.evolution ?? 'auto.create=true'}`,
      )
    const parts = fields.map((field) => this.#definition(field, field.isKey || !field.schema.optional, typeOf?.(field)))
    const keys = fields.filter(({ isKey }) => isKey).map(({ name }) => this.#quoted(name))
    if (keys.length > 0) parts.push(`PRIMARY KEY (${keys.join(', ')})`)
    return `CREATE TABLE ${quoteTable(this.#database.dialect, table)} (${parts.join(', ')})`
  }

  /** Builds the statement that gives a column the name that the source has given it, if one is missing for that reason. */
  #renameColumn(
    table: TableName,
    existing: readonly Column[],
    missing: readonly RecordField[],
    renames: ReadonlyMap<string, string>,
  ): string | undefined {
    const { dialect } = this.#database
    for (const { name } of this.#settings['auto.evolve'] ? missing : []) {
      const column = renames.has(name) ? findColumn(existing, this.#database.storedName(renames.get(name)!)) : undefined
      if (column !== undefined)
        return `ALTER TABLE ${quoteTable(dialect, table)} RENAME COLUMN ${dialect.quote(column.name)} TO ${this.#quoted(name)}`
    }
    return undefined
  }

  /**
   * Builds the statement that adds the first missing column. The column is nullable, because existing rows have no
   * value for it.
   */
  #addColumn(table: TableName, missing: readonly RecordField[]): string {
    const problem = `the table has no column for ${shorten(missing.map(({ name }) => name).join(', '), NAMES_LENGTH_MAX)}`
    if (missing.some(({ isKey }) => isKey))
      throw new TableMismatchError(
        `${problem}, and a column of the primary key cannot be added. Change the table's key, or drop the table`,
      )
    if (!this.#settings['auto.evolve'])
      throw new TableMismatchError(
        `${problem}. Alter the table, or set ${this.#variant.evolution ?? 'auto.evolve=true'}`,
      )
    return `ALTER TABLE ${quoteTable(this.#database.dialect, table)} ADD ${this.#definition(missing[0]!, false)}`
  }

  #definition(field: RecordField, isRequired: boolean, ownType?: string): string {
    const { dialect } = this.#database
    const schema = this.#isListedTimestamp(field) ? schemas.timestamp() : field.schema
    return inColumn(field.name, () => {
      const { type, column } = this.#variant.columnFor?.(schema, field.isKey, dialect) ?? this.#columnFor(schema, field)
      const definition = `${this.#quoted(field.name)} ${ownType ?? type}${isRequired ? ' NOT NULL' : ''}`
      return definition + this.defaultClause(field, { type, column }, field.schema.default)
    })
  }

  defaultClause(field: RecordField, { type, column }: NewColumn, fallback: ConnectValue | undefined): string {
    const { dialect } = this.#database
    if (fallback === null || fallback === undefined) return ''
    const value = this.#writer(field, column)(fallback)
    if (dialect.name !== 'MySQL' || !/^(\w*(TEXT|BLOB)|JSON|GEOMETRY|POINT)/i.test(type))
      return ` DEFAULT ${dialect.literal(value)}${castFor(field.schema, column)}`
    // MySQL accepts a default for such a column only as an expression, which it parses again in each session's SQL
    // mode. A string that needs escaping is therefore written as bytes.
    const needsEscapes = typeof value === 'string' && /[^ -~]|['\\]/.test(value)
    const text = dialect.literal(needsEscapes ? Buffer.from(value) : value)
    return ` DEFAULT (${needsEscapes && /^JSON$/i.test(type) ? `CONVERT(${text} USING utf8mb4)` : text})`
  }

  #columnFor(schema: ConnectSchema, { isKey }: RecordField): { type: string; column: ColumnType } {
    const { dialect } = this.#database
    const type = dialect.typeFor(schema, isKey)
    if (type === undefined) throw unsupported(schema, dialect)
    return { type, column: { kind: kindOfField(schema)! } }
  }

  #quoted(name: string): string {
    return this.#database.dialect.quote(this.#database.storedName(name))
  }
}

function inColumn<T>(name: string, work: () => T): T {
  try {
    return work()
  } catch (error) {
    throw named(name, error)
  }
}

function named(column: string, error: unknown): unknown {
  return error instanceof DataError ? new DataError(`column ${column}: ${error.message}`) : error
}
