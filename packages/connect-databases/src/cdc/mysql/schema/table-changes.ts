/** Debezium's two descriptions of a changed table: in the schema change topic and in the schema history. */

import { type ConnectSchema, schemas } from '@ottla/connect'
import type { RowValue } from '../../../sql/row-struct.ts'
import type { TableId } from '../../events/table-selection.ts'
import type { SchemaChange } from './ddl-statements.ts'
import type { Table } from './table.ts'

const optional = { optional: true }
const named = (name: string) => ({ name: `io.debezium.connector.schema.${name}`, version: 1 })

const columnSchema = schemas.struct(
  {
    name: schemas.string(),
    jdbcType: schemas.int32(),
    nativeType: schemas.int32(optional),
    typeName: schemas.string(),
    typeExpression: schemas.string(optional),
    charsetName: schemas.string(optional),
    length: schemas.int32(optional),
    scale: schemas.int32(optional),
    position: schemas.int32(),
    optional: schemas.boolean(optional),
    autoIncremented: schemas.boolean(optional),
    generated: schemas.boolean(optional),
    comment: schemas.string(optional),
    defaultValueExpression: schemas.string(optional),
    enumValues: schemas.array(schemas.string(), optional),
  },
  named('Column'),
)

const tableSchema = schemas.struct(
  {
    defaultCharsetName: schemas.string(optional),
    primaryKeyColumnNames: schemas.array(schemas.string(), optional),
    columns: schemas.array(columnSchema),
    comment: schemas.string(optional),
  },
  { ...optional, ...named('Table') },
)

const changeSchema = schemas.struct(
  { type: schemas.string(), id: schemas.string(), table: tableSchema },
  named('Change'),
)

/** Returns the schemas of the schema change topic. `namespace` is the connector's Java package. */
export function schemaChangeSchemas(namespace: string, source: ConnectSchema) {
  const text = schemas.string(optional)
  const fields = { source, ts_ms: schemas.int64(), databaseName: text, schemaName: text, ddl: text }
  return {
    key: schemas.struct({ databaseName: schemas.string() }, { name: `${namespace}.SchemaChangeKey`, version: 1 }),
    value: schemas.struct(
      { ...fields, tableChanges: schemas.array(changeSchema) },
      { name: `${namespace}.SchemaChangeValue`, version: 1 },
    ),
  }
}

/** Describes a change in both forms. `table` is the definition after the whole statement, if the table still exists. */
export function describeChange(
  { type, id, previousId, isRename }: SchemaChange,
  table: Table | undefined,
  hasComments: boolean,
): { readonly forTopic: RowValue[]; readonly forHistory: object[] } {
  if (id !== undefined && type === 'DROP') {
    return { forTopic: [{ type, id: quote(id), table: null }], forHistory: [{ type, id: quote(id) }] }
  }
  if (table === undefined || (type !== 'CREATE' && type !== 'ALTER')) return { forTopic: [], forHistory: [] }
  const commentOf = ({ comment }: { comment?: string | undefined }) => (hasComments ? (comment ?? null) : null)
  const columns = table.columns.map((column, index) => ({
    name: column.name,
    jdbcType: column.jdbcType,
    typeName: column.typeName,
    typeExpression: column.typeName,
    charsetName: column.charsetName ?? null,
    length: column.length,
    scale: column.scale,
    position: index + 1,
    optional: column.isOptional,
    autoIncremented: column.isAutomatic,
    generated: column.isAutomatic,
    comment: commentOf(column),
    hasDefaultValue: column.isOptional || column.defaultExpression !== undefined,
    defaultValueExpression: column.defaultExpression,
    enumValues: column.enumValues ?? [],
  }))
  const topicColumns = columns.map(({ hasDefaultValue: _, ...column }) => ({
    ...column,
    nativeType: null,
    length: column.length ?? null,
    scale: column.scale ?? null,
    defaultValueExpression: column.defaultValueExpression ?? null,
    enumValues: column.enumValues.length > 0 ? column.enumValues : null,
  }))
  const head = { type, id: quote(table) }
  const shared = { defaultCharsetName: table.charsetName, primaryKeyColumnNames: table.keyNames }
  const comment = commentOf(table)
  const renamed = isRename ? { previousId: quote(previousId!) } : {}
  return {
    forTopic: [{ ...head, table: { ...shared, columns: topicColumns, comment } }],
    forHistory: [{ ...head, ...renamed, table: { ...shared, columns, attributes: [] }, comment }],
  }
}

function quote({ schema, name }: TableId): string {
  return `"${schema}"."${name}"`
}
