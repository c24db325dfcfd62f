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

/** Returns the field of a column in each of some structs, following Avro's aliases and Protobuf's numbers through any number of renames. */
export function traceField(structs: Versions, column: Field): (ConnectField | undefined)[] {
  const renames = structs
    .flatMap((struct) => struct?.fields ?? [])
    .flatMap(({ name, schema }) => detailsOf(schema)?.aliases?.map((alias) => [name, alias]) ?? [])
    .concat(findProtobufRenames(structs))
  const first = findField({ fields: renames.flat().map((name) => ({ name })) }, column)
  const names = new Set(first && [first.name])
  // Iterating over a set also visits the entries that the loop adds.
  for (const name of names) for (const pair of renames) if (pair.includes(name)) for (const one of pair) names.add(one)
  return structs.map((struct) =>
    struct ? (findField(struct, column) ?? struct.fields?.find(({ name }) => names.has(name))) : undefined,
  )
}

/** Pairs the fields of the first message with those that have the same number and another name in its other versions. */
function findProtobufRenames([message, ...versions]: Versions): string[][] {
  // A generated schema numbers its fields by position, so a number can pass to an unrelated field.
  if (!message?.fields || message.name?.includes('ConnectDefault')) return []
  const numberOf = ({ schema }: ConnectField) => schema.parameters?.['io.confluent.connect.protobuf.Tag']
  return versions.flatMap((version) => {
    const listOnlyIn = (own: Versions[number], other: Versions[number]) => {
      const names = new Set(other?.fields?.map(({ name }) => name))
      return own?.fields?.filter((field) => numberOf(field) !== undefined && !names.has(field.name)) ?? []
    }
    const others = new Map(listOnlyIn(version, message).map((field) => [numberOf(field), field.name]))
    return listOnlyIn(message, version)
      .filter((field) => others.has(numberOf(field)))
      .map((field) => [field.name, others.get(numberOf(field))!])
  })
}

export function defaultOf({ schema }: ConnectField): ConnectValue {
  return schema.default ?? (detailsOf(schema)?.fieldDefault as ConnectValue)
}

/** Returns whether a type has a field, at any depth, that the schema lacks under that name. */
export function lacksField(type: SqlType, schema: ConnectSchema | null | undefined): boolean {
  return hasMatch(
    type,
    schema,
    (inner, struct) => inner.kind === 'STRUCT' && inner.fields.some((column) => !findField(struct, column)),
  )
}

/** Returns whether a type or one inside it passes a test together with its schema. */
export function hasMatch(
  type: SqlType,
  schema: ConnectSchema | null | undefined,
  test: (type: SqlType, schema: ConnectSchema) => unknown,
): boolean {
  if (!schema) return false
  if (test(type, schema)) return true
  if (type.kind === 'ARRAY' || type.kind === 'MAP')
    return hasMatch(type.kind === 'MAP' ? type.value : type.element, schema.valueSchema, test)
  return type.kind === 'STRUCT' && type.fields.some((one) => hasMatch(one.type, findField(schema, one)?.schema, test))
}
