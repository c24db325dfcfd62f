import type { Column } from '../../catalog/source.ts'
import type { Field, SqlType } from '../../types/sql-type.ts'

/** The result of one statement in the response of `POST /ksql`. */
export interface Entity {
  readonly '@type': string
  readonly [field: string]: unknown
}

/** Describes a column as ksqlDB's API does. */
export function toFieldInfo({ name, type, role, headerKey }: Field & Partial<Column>): object {
  return {
    name,
    schema: toSchemaInfo(type),
    ...(role === 'key' || role === 'header' ? { type: role.toUpperCase(), headerKey } : {}),
  }
}

/** Describes a type as ksqlDB's API does. A map shows only the type of its values. */
export function toSchemaInfo(type: SqlType): object {
  const member = type.kind === 'ARRAY' ? type.element : type.kind === 'MAP' ? type.value : undefined
  return {
    type: type.kind,
    fields: type.kind === 'STRUCT' ? type.fields.map(toFieldInfo) : null,
    memberSchema: member === undefined ? null : toSchemaInfo(member),
    ...(type.kind === 'DECIMAL' && { parameters: { precision: type.precision, scale: type.scale } }),
  }
}
