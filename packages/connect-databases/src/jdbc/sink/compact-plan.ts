/** Writes the rows of compact records without their events. Only the cells that a column does not take as they are get parsed. */
import { type ConnectValue, DataError, type SinkRecord } from '@ottla/connect'
import { ROW_NUMBER } from '@ottla/connect/formats'
import { type CompactLayout, type CompactRows, NULL_CELL } from '@ottla/connect/internal/changes'
import { formatCopyCell } from '../../postgres/postgres-text.ts'
import type { Column, Dialect, SqlRow } from '../../sql/database.ts'
import type { RowPlan } from './row-plan.ts'

const PLAIN_STRING = /^io\.debezium\.data\.(Json|Uuid|Enum|EnumSet|Xml|Ltree)$/
/**
 * The kinds of cells that are a statement's parameter as they are. None has escapes, or a placeholder for unchanged values.
 * A float can have one, because `decimal.handling.mode=double` makes it from a `numeric` of any size.
 */
const PARAMETER = /^(integer|boolean|date|timestamp|instant)$/

const known = new WeakMap<RowPlan, CompactPlan>()

export function findCompactPlan(plan: RowPlan, layout: CompactLayout, dialect: Dialect): CompactPlan {
  if (known.get(plan)?.layout !== layout) known.set(plan, new CompactPlan(plan, layout, dialect))
  return known.get(plan)!
}

export function splitLines({ value }: CompactRows): string[] {
  return value.rows.split('\n', value.ops.length)
}

/** A `RowPlan` for the lines of one layout. Its methods take the unwrapped record of any row as their `sample`. */
export class CompactPlan {
  readonly layout: CompactLayout
  /** The plan with its columns in the order of the cells, if COPY can write it. */
  readonly copyPlan: RowPlan | undefined
  readonly #plan: RowPlan
  /** For each cell, the index of its column or -1, and whether that column takes it as it is. */
  readonly #cells: readonly { readonly index: number; readonly isTaken: boolean }[]

  constructor(plan: RowPlan, layout: CompactLayout, dialect: Dialect) {
    const isPlain = dialect.name === 'PostgreSQL' && !plan.casts.some(Boolean)
    this.layout = layout
    this.#plan = plan
    this.#cells = layout.fields.map((field) => {
      const index = plan.fieldNames.indexOf(field.name)
      return { index, isTaken: isPlain && index >= 0 && takesCell(plan.columns[index]!, field) }
    })
    const indexes = this.#cells.map(({ index }) => index)
    if (layout.isNumbered) indexes.push(plan.fieldNames.indexOf(ROW_NUMBER))
    const isCopied =
      isPlain && plan.operation === 'upsert' && !indexes.includes(-1) && indexes.length === plan.columns.length
    this.copyPlan = isCopied ? { ...plan, columns: indexes.map((index) => plan.columns[index]!) } : undefined
  }

  /** Returns the input for COPY. */
  convertAll(rows: CompactRows, sample: SinkRecord): string {
    const { fields, isNumbered } = this.layout
    const parsed = [...fields.keys()].filter((at) => !this.#cells[at]!.isTaken)
    if (parsed.length === 0 && !isNumbered) return rows.value.rows
    const { row, record } = this.#begin(sample)
    const lines = splitLines(rows).map((line, count) => {
      const cells = this.#split(line)
      for (const at of parsed) {
        const { name, form } = fields[at]!
        row[name] = cells[at] === NULL_CELL ? null : form.parse(cells[at]!)
        cells[at] = formatCopyCell(this.#plan.cellOf(record, this.#cells[at]!.index))
      }
      if (isNumbered) cells.push(String(Number(rows.value.key[ROW_NUMBER]) + count))
      return cells.join('\t')
    })
    return `${lines.join('\n')}\n`
  }

  /** Returns a function that converts a line to the plan's values, or to undefined if it lacks an unchanged value. */
  compileValues(sample: SinkRecord): (line: string) => SqlRow | undefined {
    const plan = this.#plan
    const { row, record } = this.#begin(sample)
    // A key has one spelling, whichever form its record has.
    const steps = this.layout.fields.map(({ name, form }, at) => {
      const { index, isTaken } = this.#cells[at]!
      return { name, form, at, index, isKept: isTaken && index >= plan.keyCount && PARAMETER.test(form.kind) }
    })
    const parsed = steps.filter(({ index, isKept }) => index >= 0 && !isKept)
    const keptAt = plan.columns.map((_, index) => steps.find((step) => step.index === index && step.isKept)?.at ?? -1)
    return (line) => {
      const cells = this.#split(line)
      for (const { name, form, at } of parsed) row[name] = cells[at] === NULL_CELL ? null : form.parse(cells[at]!)
      if (plan.planFor(record).kept !== undefined) return undefined
      return keptAt.map((at, index) =>
        at < 0 ? plan.cellOf(record, index) : cells[at] === NULL_CELL ? null : cells[at]!,
      )
    }
  }

  /** Returns a record whose key and value are one object, which is filled again for each line. */
  #begin(sample: SinkRecord) {
    const row: Record<string, ConnectValue> = { ...this.layout.nulls }
    return { row, record: { ...sample, key: row, value: row } }
  }

  #split(line: string): string[] {
    const cells = line.split('\t')
    if (cells.length !== this.#cells.length) throw new DataError('a row of the compact record has other fields')
    return cells
  }
}

/** Whether PostgreSQL stores the same value for a cell as for what `columnWriter` makes of it. */
function takesCell({ kind, typeName, scale }: Column, { schema, form }: CompactLayout['fields'][number]): boolean {
  switch (form.kind) {
    case 'string':
      return (
        kind === 'string' && (schema.name === undefined || (PLAIN_STRING.test(schema.name) && typeName !== 'hstore'))
      )
    case 'integer':
      return schema.name === undefined && kind.startsWith('int')
    case 'float':
      return kind === schema.type
    case 'decimal':
      return kind === 'decimal' && (scale === undefined || Number(schema.parameters?.scale) <= scale)
    case 'bytes':
      return schema.name === undefined && kind === 'bytes'
    case 'boolean':
      return typeName === 'bool'
    case 'instant':
      return typeName === 'timestamptz'
    case 'date':
    case 'timestamp':
      return typeName === form.kind
    case 'json':
      return false
  }
}
