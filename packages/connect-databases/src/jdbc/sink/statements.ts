import type { SinkRecord } from '@ottla/connect'
import { assert } from '@ottla/platform'
import { formatCopyCell } from '../../postgres/postgres-text.ts'
import {
  type Column,
  type Dialect,
  quoteTable,
  type SqlRow,
  type SqlValue,
  type Statement,
} from '../../sql/database.ts'
import { hexOf } from '../../sql/standard-sql.ts'
import type { RowPlan } from './row-plan.ts'

export interface PlannedRow {
  readonly record: SinkRecord
  readonly plan: RowPlan
  readonly values: SqlRow
  /** Whether the table is unlikely to have the row's key, so that PostgreSQL's COPY is worth an attempt. */
  readonly isNew?: boolean
  /** The rows of a compact record as input for COPY, in place of `values`. */
  readonly lines?: string
}

/**
 * The size limit of a statement that writes several rows. It is well below MySQL's smallest default max_allowed_packet,
 * even after escaping. A larger row gets its own statement.
 */
const STATEMENT_LENGTH_MAX = 1_000_000
/** The maximum number of rows in one DELETE. Its conditions nest, and SQLite limits the expression depth to 1,000. */
const DELETED_MAX = 500

/** Builds the statements that write these rows in order, with as many rows per statement as the limits allow. */
export function statementsOf(
  rows: readonly PlannedRow[],
  dialect: Dialect,
  batchSize: number,
  onMissingRow: (row: PlannedRow) => void,
  checksKey?: (plan: RowPlan) => boolean,
): Statement[] {
  const statements: Statement[] = []
  for (let start = 0; start < rows.length;) {
    const first = rows[start]!
    const { plan } = first
    const end = runEnd(rows, start, dialect, batchSize)
    const run = rows.slice(start, end).map(({ values }) => values)
    if (isCopied(first)) statements.push(copyStatement(rows.slice(start, end), dialect))
    // Skip an UPDATE that has no column to set.
    else if (plan.operation !== 'update' || changedColumns(plan).length > 0) {
      const statement = statementOf(plan, run, dialect, checksKey?.(plan) ? dialect.keyCheck : undefined)
      statements.push(plan.kept === undefined ? statement : { ...statement, onNoRows: () => onMissingRow(first) })
    }
    start = end
  }
  return statements
}

function isCopied({ isNew, plan }: PlannedRow): boolean {
  return isNew === true && plan.operation === 'upsert' && !plan.casts.some(Boolean)
}

function copyStatement(rows: readonly PlannedRow[], dialect: Dialect): Statement {
  const { table, columns } = rows[0]!.plan
  const names = columns.map(({ name }) => dialect.quote(name))
  const input = rows.map(({ lines, values }) => lines ?? `${values.map(formatCopyCell).join('\t')}\n`).join('')
  return { sql: `COPY ${quoteTable(dialect, table)} (${names}) FROM STDIN`, input }
}

function runEnd(rows: readonly PlannedRow[], start: number, dialect: Dialect, batchSize: number): number {
  const { plan } = rows[start]!
  if (plan.operation === 'update') return start + 1
  const copies = isCopied(rows[start]!)
  const rowsMax = copies
    ? Infinity
    : Math.min(batchSize, dialect.valuesMax / plan.columns.length, plan.operation === 'delete' ? DELETED_MAX : Infinity)
  // PostgreSQL rejects a statement that upserts the same row twice.
  const keys = plan.operation === 'upsert' && dialect.name === 'PostgreSQL' && !copies ? new Set<unknown>() : undefined
  let length = 0
  for (let end = start; ; end += 1) {
    const row = rows[end]
    if (row?.plan !== plan || isCopied(row) !== copies) return end
    length += row.lines?.length ?? lengthOf(row.values)
    const isRepeated = keys !== undefined && keys.size === keys.add(keyOf(row.values, plan.keyCount)).size
    if (end > start && (isRepeated || length > STATEMENT_LENGTH_MAX || end - start + 1 > rowsMax)) return end
  }
}

function lengthOf(values: SqlRow): number {
  let length = 0
  for (const value of values) length += typeof value === 'string' || value instanceof Uint8Array ? value.length + 4 : 20
  return length
}

export function keyOf(values: SqlRow, keyCount: number): unknown {
  const part = (value: SqlValue) => (value instanceof Uint8Array ? hexOf(value) : value)
  return keyCount === 1 ? part(values[0]!) : values.slice(0, keyCount).map(part).join('\0')
}

/** Returns the indexes of the columns that an update or an upsert changes in an existing row. */
function changedColumns({ columns, keyCount, kept }: RowPlan): number[] {
  return [...columns.keys()].filter((index) => index >= keyCount && !kept?.includes(index))
}

/** Returns the column for a bind parameter of a single-row statement. An UPDATE binds its keys last. */
export function columnOfValue(plan: RowPlan, valueIndex: number): Column | undefined {
  if (plan.operation !== 'update') return plan.columns[valueIndex]
  const changed = changedColumns(plan)
  return plan.columns[changed[valueIndex] ?? valueIndex - changed.length]
}

function statementOf(
  plan: RowPlan,
  rows: readonly SqlRow[],
  dialect: Dialect,
  keyCheck: Dialect['keyCheck'],
): Statement {
  const { table, operation, columns, keyCount, casts } = plan
  for (const row of rows) assert(row.length === columns.length, 'a row does not have one value for each column')
  const target = quoteTable(dialect, table)
  // MySQL's TRUNCATE would commit the transaction, and SQLite has no such statement.
  if (operation === 'truncate')
    return { sql: `${dialect.name === 'PostgreSQL' ? 'TRUNCATE' : 'DELETE FROM'} ${target}` }
  const values: SqlValue[] = []
  const bind = (value: SqlValue, index: number) => dialect.bind(value, values) + casts[index]
  const names = columns.map(({ name }) => dialect.quote(name))
  const keys = [...columns.keys()].slice(0, keyCount)
  const assignments = (row: SqlRow, indexes: readonly number[]) =>
    indexes.map((index) => `${names[index]}=${bind(row[index]!, index)}`)
  if (operation === 'delete') {
    const where =
      keyCount === 1
        ? `${names[0]} IN (${rows.map(([key]) => bind(key!, 0))})`
        : rows.map((row) => `(${assignments(row, keys).join(' AND ')})`).join(' OR ')
    return { sql: `DELETE FROM ${target} WHERE ${where}`, values }
  }
  if (operation === 'update') {
    assert(rows.length === 1, 'an UPDATE would write only the first of its rows')
    const changes = assignments(rows[0]!, changedColumns(plan))
    return { sql: `UPDATE ${target} SET ${changes} WHERE ${assignments(rows[0]!, keys).join(' AND ')}`, values }
  }
  const insert = `INSERT INTO ${target} (${names}) VALUES ${rows.map((row) => `(${row.map(bind)})`)}`
  if (operation === 'insert') return { sql: insert, values }
  const changed = changedColumns(plan).map((index) => names[index]!)
  const check = keyCheck?.clause(columns.slice(0, keyCount)) ?? ''
  return { sql: `${insert} ${dialect.onConflict(names.slice(0, keyCount), changed)}${check}`, values }
}
