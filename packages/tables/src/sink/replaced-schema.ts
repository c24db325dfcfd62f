import { isDeepStrictEqual } from 'node:util'
import { childrenOf } from '../format/columns.ts'
import { currentSchemaOf, type IcebergType, type TableMetadata } from '../format/metadata.ts'
import { avoidReservedName } from '../rows/column-match.ts'
import type { SchemaState } from '../rows/row-mapper.ts'

/**
 * Returns the schema of a table whose source has replaced it. `design` returns the wanted columns with IDs after the
 * given one. A column keeps its ID if its name and type stay, and the columns that the table's layout needs are kept.
 */
export function replaceSchema(metadata: TableMetadata, design: (empty: SchemaState) => SchemaState): SchemaState {
  const old = currentSchemaOf(metadata)
  const wanted = design({
    schema: { type: 'struct', 'schema-id': 0, fields: [] },
    lastColumnId: metadata['last-column-id'],
  })
  const needed = new Set([
    ...(old['identifier-field-ids'] ?? []),
    ...metadata['partition-specs'].flatMap(({ fields }) => fields.map((field) => field['source-id'])),
  ])
  const hasNeeded = ({ id, type }: { id: number; type: IcebergType }): boolean =>
    needed.has(id) || childrenOf(type).some(hasNeeded)
  const fields = wanted.schema.fields.map(
    (field) =>
      old.fields.find(
        (one) =>
          one.name === field.name && (hasNeeded(one) || isDeepStrictEqual(outline(one.type), outline(field.type))),
      ) ?? field,
  )
  const schema = { ...old, fields: [...fields, ...old.fields.filter((one) => hasNeeded(one) && !fields.includes(one))] }
  const hasNewIds = fields.some((field) => !old.fields.includes(field))
  return { schema, lastColumnId: hasNewIds ? wanted.lastColumnId : metadata['last-column-id'] }
}

/** Returns the schema of a table that keeps its rows. A column therefore keeps its ID, also under a new name. */
export function alterSchema(
  metadata: TableMetadata,
  renames: ReadonlyMap<string, string> | undefined,
  design: (empty: SchemaState) => SchemaState,
): SchemaState {
  const current = currentSchemaOf(metadata)
  const names = new Map(
    Array.from(renames ?? [], ([name, former]) => [avoidReservedName(former), avoidReservedName(name)]),
  )
  const old = current.fields.map((field) => ({ ...field, name: names.get(field.name) ?? field.name }))
  const { schema, lastColumnId } = replaceSchema({ ...metadata, schemas: [{ ...current, fields: old }] }, design)
  const fields = schema.fields.map((field) => old.find(({ name }) => name === field.name) ?? field)
  return { schema: { ...schema, fields }, lastColumnId }
}

/** A type without its IDs. */
function outline(type: IcebergType): unknown {
  return typeof type === 'string'
    ? type
    : [type.type, childrenOf(type).map((child) => [child.name, outline(child.type)])]
}
