/** Reduces the changes of a batch to one delete and one upsert for each key, so that a table needs few statements. */
import { pushAll } from '@ottla/platform'
import { type Column, type Connection, type KeyColumn, qualifiedName, type SqlValue } from '../../sql/database.ts'
import type { RowPlan } from './row-plan.ts'
import { keyOf, type PlannedRow } from './statements.ts'

/** The catalog is queried for each batch, because a trigger can be added at any time. That costs a few statements. */
const STATEMENTS_MIN = 8
const INTEGER = /^(?:0|-?[1-9]\d*)$/
const UUID = /^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/

/** Returns rows that leave their tables as the given ones would. The rows of one table have to be adjacent. */
export async function reduceRows(rows: readonly PlannedRow[], connection: Connection): Promise<readonly PlannedRow[]> {
  const reduced: PlannedRow[] = []
  for (const part of splitByTable(rows)) {
    const key = isFragmented(part) ? await connection.findSoleKey?.(part[0]!.plan.table) : undefined
    pushAll(reduced, key === undefined ? part : reduceTable(part, key))
  }
  return reduced
}

function* splitByTable(rows: readonly PlannedRow[]): Generator<readonly PlannedRow[]> {
  let start = 0
  for (let end = 1; end <= rows.length; end += 1) {
    const [plan, next] = [rows[end - 1]!.plan, rows[end]?.plan]
    if (next === plan || (next !== undefined && qualifiedName(next.table) === qualifiedName(plan.table))) continue
    yield rows.slice(start, end)
    start = end
  }
}

/** Whether the rows alternate between operations or repeat keys, each of which can begin another statement. */
function isFragmented(rows: readonly PlannedRow[]): boolean {
  const keys = new Set<unknown>()
  let [count, previous] = [0, undefined as RowPlan | undefined]
  for (const { plan, values, isNew } of rows) {
    if (plan.operation === 'insert') return false
    const isRepeated = !isNew && keys.size === keys.add(keyOf(values, plan.keyCount)).size
    if (isRepeated || plan !== previous) count += 1
    if (count >= STATEMENTS_MIN) return true
    previous = plan
  }
  return false
}

/**
 * A key keeps its delete even if an upsert follows, which resets the columns that the records lack. A change that may
 * concern the row of an earlier one in any other way stays after it.
 */
function reduceTable(rows: readonly PlannedRow[], key: readonly KeyColumn[]): PlannedRow[] {
  const reduced: PlannedRow[] = []
  const pending = new Map<string, { readonly spelling: string; delete?: PlannedRow; upsert?: PlannedRow | undefined }>()
  let plans: { delete?: RowPlan; upsert?: RowPlan } = {}
  const flush = () => {
    for (const operation of ['delete', 'upsert'] as const)
      for (const { [operation]: row } of pending.values()) if (row !== undefined) reduced.push(row)
    pending.clear()
    plans = {}
  }
  const identifiers = new Map<RowPlan, ReturnType<typeof compileIdentifier>>()
  for (const row of rows) {
    const { plan } = row
    const { operation } = plan
    if (!identifiers.has(plan)) identifiers.set(plan, compileIdentifier(plan, key))
    const identity = row.lines === undefined ? identifiers.get(plan)?.(row) : undefined
    if (identity === undefined || (operation !== 'delete' && operation !== 'upsert')) {
      if (identity === undefined || pending.has(identity.id)) flush()
      reduced.push(row)
      continue
    }
    const { id, spelling } = identity
    if ((plans[operation] ?? plan) !== plan || (pending.get(id)?.spelling ?? spelling) !== spelling) flush()
    plans[operation] = plan
    const change = pending.get(id) ?? { spelling }
    if (operation === 'delete') change.delete = row
    change.upsert = operation === 'upsert' ? row : undefined
    pending.set(id, change)
  }
  flush()
  return reduced
}

/**
 * Only the database knows whether `a` and `A`, or `1.0` and `1.00`, are one key. Rows with different `id`s are certainly
 * different, and those that also have the same `spelling` are certainly the same.
 */
function compileIdentifier({ columns, keyCount }: RowPlan, key: readonly KeyColumn[]) {
  const indexes = key.map(({ name }) => columns.findIndex((column) => column.name === name))
  if (keyCount !== key.length || indexes.some((index) => index < 0 || index >= keyCount)) return undefined
  const parts = indexes.map((index, at) => ({ index, isCanonical: findCanonicalTest(columns[index]!, key[at]!) }))
  return ({ values }: PlannedRow) => {
    let [id, spelling] = ['', '']
    for (const { index, isCanonical } of parts) {
      const value = values[index] as SqlValue
      const text = value instanceof Uint8Array ? `\\${keyOf([value], 1)}` : String(value)
      if (isCanonical === undefined) spelling += `${typeof value} ${text.length} ${text}`
      else if (!(value instanceof Uint8Array) && isCanonical(text)) id += `${text.length} ${text}`
      else return undefined
    }
    return { id, spelling }
  }
}

/** Returns a test for the one spelling of each value, if the column has such a spelling. */
function findCanonicalTest({ kind, typeName, isAutoIncrement }: Column, { isExactText }: KeyColumn) {
  // A database may ignore trailing spaces or cut them off, and MySQL may replace a 0 with a new ID.
  if (isExactText) return (text: string) => !text.endsWith(' ')
  if (kind.startsWith('int')) return (text: string) => INTEGER.test(text) && !(isAutoIncrement && text === '0')
  return typeName === 'uuid' ? (text: string) => UUID.test(text) : undefined
}
