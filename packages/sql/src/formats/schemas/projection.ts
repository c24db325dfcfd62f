import { type ConnectSchema, JSON_TEXT, logicalTypeOf } from '@ottla/connect-data'
import type { SqlType } from '../../types/sql-type.ts'
import { findWrappedSchema, isRecord } from './connect-types.ts'
import { findField } from './field-matching.ts'

/**
 * Returns the schema with which Avro or Protobuf data is read into a type, or written from it. A record becomes JSON
 * text if its column is a STRING. `literal` describes the same data without Protobuf's conventions for times and maps,
 * and is used if the column has its shape.
 */
export function projectSchema(type: SqlType, given: ConnectSchema, literal: ConnectSchema = given): ConnectSchema {
  const isLiteral =
    (type.kind === 'STRUCT' && logicalTypeOf(given) !== undefined) || (type.kind === 'ARRAY' && given.type === 'map')
  const schema = isLiteral ? literal : given
  if (type.kind === 'STRING' && isRecord(schema) && findWrappedSchema(schema) === undefined)
    return { ...JSON_TEXT, optional: schema.optional === true, parameters: schema.parameters ?? {} }
  const { valueSchema, fields } = schema
  if (valueSchema && (type.kind === 'ARRAY' || type.kind === 'MAP')) {
    const inner = literal.type === schema.type ? literal.valueSchema : literal.valueSchema?.fields?.[1]?.schema
    const projected = projectSchema(type.kind === 'MAP' ? type.value : type.element, valueSchema, inner!)
    return projected === valueSchema ? schema : copyOf(schema, { valueSchema: projected })
  }
  if (fields === undefined || type.kind !== 'STRUCT') return schema
  const types = new Map(type.fields.map((column) => [findField(schema, column), column.type]))
  const projected = fields.map((field, index) => {
    const inner = types.has(field) && projectSchema(types.get(field)!, field.schema, literal.fields![index]!.schema)
    return inner && inner !== field.schema ? { ...field, schema: inner } : field
  })
  return projected.every((field, index) => field === fields[index]) ? schema : copyOf(schema, { fields: projected })
}

/** Keeps the details of a schema, which spreading would lose. */
function copyOf(schema: ConnectSchema, changes: Partial<ConnectSchema>): ConnectSchema {
  const descriptors = { ...Object.getOwnPropertyDescriptors(schema), ...Object.getOwnPropertyDescriptors(changes) }
  return Object.defineProperties({}, descriptors) as ConnectSchema
}
