/** The renames that the order of a change event's fields does not show. */
import type { SinkRecord } from '@ottla/connect'
import { RENAME_HEADER } from '@ottla/connect/formats'
import type { TableSchema } from '../format/metadata.ts'
import { listFieldNames, type RowChange } from './change-events.ts'
import { avoidReservedName, renameColumn } from './column-match.ts'

/** Applies the renames that the source has announced. `names` are the fields of the record's row. */
export function applyRenameHeaders(
  schema: TableSchema,
  { headers }: SinkRecord,
  names: readonly string[],
): TableSchema {
  const fields = [...schema.fields]
  for (const { key, value } of headers) {
    const [field, former] = [key.slice(RENAME_HEADER.length), String(value)]
    if (!key.startsWith(RENAME_HEADER) || !names.includes(field) || names.includes(former)) continue
    const name = avoidReservedName(field)
    if (fields.some((column) => column.name === name)) continue
    const index = fields.findIndex((column) => column.name === avoidReservedName(former))
    if (index >= 0) renameColumn(fields, index, name, new Set(names))
  }
  return { ...schema, fields }
}

/** Describes a new column beside one of its type that has lost its field, which a rename and a drop both cause. */
export function describePossibleRename(before: TableSchema, after: TableSchema, change: RowChange): string | undefined {
  if (change.connector === undefined || change.connector === 'mongodb') return undefined
  const names = listFieldNames(change).map(avoidReservedName)
  for (const { id, name, type } of after.fields) {
    if (!names.includes(name) || before.fields.some((old) => old.id === id)) continue
    const lost = after.fields.findLast((old) => old.type === type && !names.includes(old.name))
    if (lost !== undefined)
      return `the source has a new column ${name}, and no longer ${lost.name}. If that was a rename, unchanged rows keep their value in ${lost.name} until the source takes another snapshot`
  }
  return undefined
}
