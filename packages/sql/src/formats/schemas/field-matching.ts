import { type Field as ConnectField, type ConnectSchema, type ConnectValue, detailsOf } from '@ottla/connect-data'
import type { Field, SqlType } from '../../types/sql-type.ts'
import { toSchemaFieldName } from '../formats.ts'

/** The schemas that one value has in the versions of its subject, newest first. */
export type Versions = readonly (ConnectSchema | null | undefined)[]

export function findField<F extends Pick<ConnectField, 'name'>>(
  { fields = [] }: { readonly fields?: readonly F[] | undefined },
  { name }: Field,
): F | undefined {
  const valid = toSchemaFieldName(name)
  return (
    fields.find((field) => field.name === name) ??
    fields.find((field) => field.name.toUpperCase() === name) ??
    fields.find((field) => field.name === valid || field.name.toUpperCase() === valid)
  )
}

/** Returns the field of a column in each of some structs, following Avro's aliases through any number of renames. */
export function traceField(structs: Versions, column: Field): (ConnectField | undefined)[] {
  const renames = structs
    .flatMap((struct) => struct?.fields ?? [])
    .flatMap(({ name, schema }) => detailsOf(schema)?.aliases?.map((alias) => [name, alias]) ?? [])
  const first = findField({ fields: renames.flat().map((name) => ({ name })) }, column)
  const names = new Set(first && [first.name])
  // Iterating over a set also visits the entries that the loop adds.
  for (const name of names) for (const pair of renames) if (pair.includes(name)) for (const one of pair) names.add(one)
  return structs.map((struct) =>
    struct ? (findField(struct, column) ?? struct.fields?.find(({ name }) => names.has(name))) : undefined,
  )
}

export function defaultOf({ schema }: ConnectField): ConnectValue {
  return schema.default ?? (detailsOf(schema)?.fieldDefault as ConnectValue)
}

/** Returns whether a type has a field, at any depth, that the schema lacks under that name. */
export function lacksField(type: SqlType, schema: ConnectSchema | null | undefined): boolean {
  if (type.kind === 'ARRAY' || type.kind === 'MAP')
    return lacksField(type.kind === 'MAP' ? type.value : type.element, schema?.valueSchema)
  if (type.kind !== 'STRUCT' || !schema) return false
  return type.fields.some((column) => {
    const field = findField(schema, column)
    return field === undefined || lacksField(column.type, field.schema)
  })
}
