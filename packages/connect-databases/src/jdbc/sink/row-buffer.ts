import { DataError, type SinkRecord, schemas } from '@ottla/connect'
import type { Change, CompactRows } from '@ottla/connect/internal/changes'
import { pushAll } from '@ottla/platform'
import { type Dialect, qualifiedName, type TableName } from '../../sql/database.ts'
import { findCompactPlan, splitLines } from './compact-plan.ts'
import type { RowPlan } from './row-plan.ts'
import type { PlannedRow } from './statements.ts'
import type { TargetCopies, TargetCopy } from './target-copies.ts'

interface Parts {
  /** Returns a promise only if the plan is not cached. With `existing`, the row goes to that table, which must exist. */
  findPlan(row: SinkRecord, existing?: TableName): RowPlan | Promise<RowPlan | undefined>
  readonly copies: TargetCopies | undefined
  readonly dialect: Dialect
  /** Whether rows may be written in ways whose failures do not name a record. */
  readonly isBulk: boolean
}

/** The table that gets a row, as a record and the table's name if that must exist. */
interface Destination {
  readonly row: SinkRecord
  readonly existing: TableName | undefined
  /** Whether the table was empty when the read began. */
  readonly wasEmpty: boolean
}

type Tables = Map<string, PlannedRow[]>

const NO_FIELDS = schemas.struct({})
/** The plans of a work table are cached under this name. */
const workTopicOf = ({ topic, originalTopic }: SinkRecord) => `${topic}\0${originalTopic}`

function findDestination(row: SinkRecord, { read, table, mustExist }: TargetCopy): Destination {
  if (read?.mode === 'swap') return { row: { ...row, topic: workTopicOf(row) }, existing: table.work, wasEmpty: true }
  return { row, existing: mustExist ? table.name : undefined, wasEmpty: mustExist && read === undefined }
}

function findKeyDestination(row: SinkRecord, { table }: TargetCopy): Destination {
  return { row: { ...row, topic: workTopicOf(row), valueSchema: NO_FIELDS }, existing: table.work, wasEmpty: true }
}

function drain(tables: Tables): PlannedRow[] {
  const all: PlannedRow[] = []
  for (const rows of tables.values()) pushAll(all, rows)
  tables.clear()
  return all
}

/** The rows of a batch. They keep their order within a table, and tables are ordered by their first record. */
export class RowBuffer {
  /** The plan of the row that is being converted, which names the table if that fails. */
  plan: RowPlan | undefined
  readonly #parts: Parts
  readonly #usesCopy: boolean
  readonly #rows: Tables = new Map()
  /** The keys of the rows that are merged into their tables. */
  readonly #keys: Tables = new Map()

  constructor(parts: Parts) {
    this.#parts = parts
    this.#usesCopy = parts.isBulk && parts.dialect.name === 'PostgreSQL'
  }

  /** `row` is the unwrapped record. */
  add(record: SinkRecord, row: SinkRecord, change: Change): void | Promise<void> {
    const copy = this.#parts.copies?.admit(row, change)
    if (copy === undefined)
      return this.#buffer(this.#rows, record, { row, existing: undefined, wasEmpty: false }, change)
    if (copy instanceof Promise) return copy.then((loaded) => this.#route(record, row, change, loaded))
    return this.#route(record, row, change, copy)
  }

  /** Returns false if the rows have to be added one by one. `unwrap` returns the first row's record as an upsert or a delete. */
  async addRows(
    rows: CompactRows,
    change: Change,
    unwrap: (kind: 'upsert' | 'delete') => SinkRecord,
  ): Promise<boolean> {
    const first = unwrap('upsert')
    const copy = await this.#parts.copies!.admit(first, change)
    try {
      const destination = findDestination(first, copy)
      if (rows.isRead && destination.wasEmpty && (await this.#addLines(rows, destination))) return true
      return !rows.layout.isNumbered && (await this.#addValues(rows, copy, first, unwrap('delete')))
    } catch (error) {
      // The event of the row that is at fault gets the error again, and names that row.
      if (error instanceof DataError) return false
      throw error
    }
  }

  take(): Record<'rows' | 'keys', PlannedRow[]> {
    return { rows: drain(this.#rows), keys: drain(this.#keys) }
  }

  async #findPlans({ layout }: CompactRows, { row, existing }: Destination) {
    const plan = await this.#parts.findPlan(row, existing)
    return plan && { plan, row, compact: findCompactPlan(plan, layout, this.#parts.dialect) }
  }

  async #addLines(rows: CompactRows, destination: Destination): Promise<boolean> {
    const compact = (await this.#findPlans(rows, destination))?.compact
    if (compact?.copyPlan === undefined) return false
    const lines = compact.convertAll(rows, destination.row)
    this.#push(this.#rows, { record: rows.record, plan: compact.copyPlan, values: [], isNew: true, lines })
    return true
  }

  async #addValues(rows: CompactRows, copy: TargetCopy, upsert: SinkRecord, removal: SinkRecord): Promise<boolean> {
    const { record, value } = rows
    const compile = async (destination: Destination, isNeeded: boolean) => {
      const found = isNeeded ? await this.#findPlans(rows, destination) : undefined
      return found && { plan: found.plan, convert: found.compact.compileValues(found.row) }
    }
    const hasUpserts = /[^d]/.test(value.ops)
    const upserts = await compile(findDestination(upsert, copy), hasUpserts)
    const deletes = await compile(findDestination(removal, copy), value.ops.includes('d'))
    const keys = await compile(findKeyDestination(upsert, copy), hasUpserts && copy.read?.mode === 'merge')
    const isNew = rows.isRead && this.#usesCopy
    const planned: PlannedRow[] = []
    const plannedKeys: PlannedRow[] = []
    for (const [at, line] of splitLines(rows).entries()) {
      const writer = value.ops[at] === 'd' ? deletes : upserts
      const values = writer?.convert(line)
      if (values === undefined) return false
      planned.push({ record, plan: writer!.plan, values })
      if (keys === undefined || writer === deletes) continue
      plannedKeys.push({ record, plan: keys.plan, values: keys.convert(line)!, isNew })
    }
    for (const row of planned) this.#push(this.#rows, row)
    for (const row of plannedKeys) this.#push(this.#keys, row)
    return true
  }

  #route(record: SinkRecord, row: SinkRecord, change: Change, copy: TargetCopy): void | Promise<void> {
    const pending = this.#buffer(this.#rows, record, findDestination(row, copy), change)
    if (copy.read?.mode !== 'merge' || change.kind !== 'upsert') return pending
    const addKey = () => this.#buffer(this.#keys, record, findKeyDestination(row, copy), change)
    return pending ? pending.then(addKey) : addKey()
  }

  #buffer(into: Tables, record: SinkRecord, { row, existing, wasEmpty }: Destination, { cause }: Change) {
    const isNew = wasEmpty && cause === 'snapshot' && this.#usesCopy
    const found = this.#parts.findPlan(row, existing)
    if (found instanceof Promise) return found.then((base) => this.#convert(into, record, row, base, isNew))
    return this.#convert(into, record, row, found, isNew)
  }

  #convert(into: Tables, record: SinkRecord, row: SinkRecord, base: RowPlan | undefined, isNew: boolean): void {
    const plan = base?.planFor(row)
    this.plan = plan
    if (plan !== undefined) this.#push(into, { record, plan, values: plan.rowOf(row), isNew })
  }

  #push(into: Tables, row: PlannedRow): void {
    const name = qualifiedName(row.plan.table)
    if (!into.has(name)) into.set(name, [])
    into.get(name)!.push(row)
    this.plan = undefined
  }
}
