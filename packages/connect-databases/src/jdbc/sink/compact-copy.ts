/** Passes the rows of compact records to PostgreSQL's COPY. Only the cells that a column does not take as they are get parsed. */
import { type ConnectValue, DataError, type SinkRecord } from '@ottla/connect'
import { ROW_NUMBER } from '@ottla/connect/formats'
import { type CompactLayout, type CompactRows, NULL_CELL } from '@ottla/connect/internal/changes'
import { formatCopyCell } from '../../postgres/postgres-text.ts'
import type { Column } from '../../sql/database.ts'
import type { RowPlan } from './row-plan.ts'

export interface CompactCopy {
  /** The plan with its columns in the order of the cells. */
  readonly plan: RowPlan
  /** Returns the input for COPY. `first` is the first row, as the plan reads it. */
  convert(rows: CompactRows, first: SinkRecord): string
}

const PLAIN_STRING = /^io\.debezium\.data\.(Json|Uuid|Enum|EnumSet|Xml|Ltree)$/
const known = new WeakMap<RowPlan, { readonly layout: CompactLayout; readonly copy: CompactCopy | undefined }>()

/** Returns undefined unless the plan writes each field to one column, and nothing else. */
export function findCompactCopy(plan: RowPlan, layout: CompactLayout): CompactCopy | undefined {
  if (known.get(plan)?.layout !== layout) known.set(plan, { layout, copy: compile(plan, layout) })
  return known.get(plan)!.copy
}

function compile(plan: RowPlan, { fields, isNumbered }: CompactLayout): CompactCopy | undefined {
  const names = [...fields.map(({ name }) => name), ...(isNumbered ? [ROW_NUMBER] : [])]
  const indexes = names.map((name) => plan.fieldNames.indexOf(name))
  if (plan.operation !== 'upsert' || plan.casts.some(Boolean)) return undefined
  if (indexes.includes(-1) || names.length !== plan.columns.length) return undefined
  const columns = indexes.map((index) => plan.columns[index]!)
  const parsed = [...fields.keys()].filter((at) => !takesCell(columns[at]!, fields[at]!))
  const convert = ({ value }: CompactRows, first: SinkRecord) => {
    if (parsed.length === 0 && !isNumbered) return value.rows
    const row: Record<string, ConnectValue> = { ...(first.value as object) }
    const record = { ...first, key: row, value: row }
    const lines = value.rows.split('\n', value.ops.length).map((line, count) => {
      const cells = line.split('\t')
      if (cells.length !== fields.length) throw new DataError('a row of the compact record has other fields')
      for (const at of parsed) {
        const { name, form } = fields[at]!
        row[name] = cells[at] === NULL_CELL ? null : form.parse(cells[at]!)
        cells[at] = formatCopyCell(plan.cellOf(record, indexes[at]!))
      }
      if (isNumbered) cells.push(String(Number(value.key[ROW_NUMBER]) + count))
      return cells.join('\t')
    })
    return `${lines.join('\n')}\n`
  }
  return { plan: { ...plan, columns }, convert }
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
