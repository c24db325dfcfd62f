import { type SinkRecord, schemas } from '@ottla/connect'
import type { Change, CompactRows } from '@ottla/connect/internal/changes'
import { pushAll } from '@ottla/platform'
import { qualifiedName, type TableName } from '../../sql/database.ts'
import { findCompactCopy } from './compact-copy.ts'
import type { RowPlan } from './row-plan.ts'
import type { PlannedRow } from './statements.ts'
import type { TargetCopies, TargetCopy } from './target-copies.ts'

interface Parts {
  /** Returns a promise only if the plan is not cached. With `existing`, the row goes to that table, which must exist. */
  findPlan(row: SinkRecord, existing?: TableName): RowPlan | Promise<RowPlan | undefined>
  readonly copies: TargetCopies | undefined
  /** Whether the rows of a read may be written with PostgreSQL's COPY. */
  readonly usesCopy: boolean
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
  readonly #rows: Tables = new Map()
  /** The keys of the rows that are merged into their tables. */
  readonly #keys: Tables = new Map()

  constructor(parts: Parts) {
    this.#parts = parts
  }

  /** `row` is the unwrapped record. */
  add(record: SinkRecord, row: SinkRecord, change: Change): void | Promise<void> {
    const copy = this.#parts.copies?.admit(row, change)
    if (copy === undefined)
      return this.#buffer(this.#rows, record, { row, existing: undefined, wasEmpty: false }, change)
    if (copy instanceof Promise) return copy.then((loaded) => this.#route(record, row, change, loaded))
    return this.#route(record, row, change, copy)
  }

  /** Returns false if the rows have to be added one by one. `first` is the first one's unwrapped record. */
  async addRead(rows: CompactRows, first: SinkRecord, change: Change): Promise<boolean> {
    const { row, existing, wasEmpty } = findDestination(first, await this.#parts.copies!.admit(first, change))
    const plan = wasEmpty ? await this.#parts.findPlan(row, existing) : undefined
    const copy = plan && findCompactCopy(plan, rows.layout)
    if (copy === undefined) return false
    this.plan = plan
    this.#push(this.#rows, {
      record: rows.record,
      plan: copy.plan,
      values: [],
      isNew: true,
      lines: copy.convert(rows, row),
    })
    return true
  }

  take(): Record<'rows' | 'keys', PlannedRow[]> {
    return { rows: drain(this.#rows), keys: drain(this.#keys) }
  }

  #route(record: SinkRecord, row: SinkRecord, change: Change, copy: TargetCopy): void | Promise<void> {
    const pending = this.#buffer(this.#rows, record, findDestination(row, copy), change)
    if (copy.read?.mode !== 'merge' || change.kind !== 'upsert') return pending
    const key = { ...row, topic: workTopicOf(row), valueSchema: NO_FIELDS }
    const addKey = () =>
      this.#buffer(this.#keys, record, { row: key, existing: copy.table.work, wasEmpty: true }, change)
    return pending ? pending.then(addKey) : addKey()
  }

  #buffer(into: Tables, record: SinkRecord, { row, existing, wasEmpty }: Destination, { cause }: Change) {
    const isNew = wasEmpty && cause === 'snapshot' && this.#parts.usesCopy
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
