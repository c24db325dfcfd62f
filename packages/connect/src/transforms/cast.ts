import {
  ConfigError,
  type ConnectSchema,
  type Field,
  javaTrim,
  logicalTypeOf,
  type SchemaOptions,
  TypedNumber,
} from '@ottla/connect-data'
import type { ConfigDef } from '../config/config-def.ts'
import { type CastType, castTypes, castValue } from './cast-value.ts'
import {
  entryOf,
  fieldsOf,
  fieldValue,
  memoizeBySchema,
  newStruct,
  replaceNull,
  requireMap,
  requireStruct,
  withEntries,
  withFields,
} from './fields.ts'
import { keyAndValueTransforms } from './side.ts'

const settings = {
  spec: {
    type: 'LIST',
    importance: 'HIGH',
    doc: 'The fields to cast, as a list of field:type, or a single type for the whole key or value. The types are int8, int16, int32, int64, float32, float64, boolean and string.',
    check: (spec: readonly string[]) => (spec.length > 0 ? undefined : 'it has to name at least one type'),
  },
  'replace.null.with.default': replaceNull,
} as const satisfies ConfigDef

/** Casts fields, or the whole key or value, to another type. */
export const cast = keyAndValueTransforms('Cast', settings, ({ spec, 'replace.null.with.default': takesDefault }) => {
  const { whole, fields: types } = parseSpec(spec)
  const schemaWith = memoizeBySchema((schema) => {
    if (whole !== undefined) return { ...withoutType(schema), ...recast(schema, whole) }
    const fields = fieldsOf(schema).map(({ name, schema: field }): Field => {
      const type = types.get(name)
      return { name, schema: type === undefined ? field : recast(field, type) }
    })
    return withFields(schema, fields, true)
  })
  return (schema, value, _record, onLoss) => {
    if (value === null) return undefined
    if (whole !== undefined) {
      const result = castValue(value, schema, whole, onLoss)
      // As in Java, the schema keeps its name after the cast. If the name is that of a date or decimal logical type,
      // wrap the result in a TypedNumber, so that it is treated as a plain number.
      const isMisnamed = schema !== null && logicalTypeOf(schema) !== undefined && typeof result === 'number'
      return {
        schema: schema === null ? null : schemaWith(schema),
        value: isMisnamed && whole !== 'int64' ? new TypedNumber(whole as 'int8', result) : result,
      }
    }
    if (schema === null) {
      const map = requireMap(value)
      const entries = [...types].map(
        ([name, type]) => [name, castValue(entryOf(map, name), null, type, onLoss, name)] as const,
      )
      return { schema, value: withEntries(map, entries) }
    }
    const struct = requireStruct(value)
    const newSchema = schemaWith(schema)
    const fields = fieldsOf(schema).map((field, index) => {
      const before = fieldValue(struct, field, takesDefault, onLoss)
      const type = types.get(field.name)
      return [
        newSchema.fields![index]!,
        type === undefined ? before : castValue(before, field.schema, type, onLoss, field.name),
      ] as const
    })
    return { schema: newSchema, value: newStruct(fields) }
  }
})

function withoutType({ name, version, doc, parameters }: ConnectSchema): SchemaOptions {
  return {
    ...(name !== undefined && { name }),
    ...(version !== undefined && { version }),
    ...(doc !== undefined && { doc }),
    ...(parameters !== undefined && { parameters }),
  }
}

function recast(schema: ConnectSchema, type: CastType): ConnectSchema {
  const { optional, default: defaultValue = null } = schema
  const cast = { type, ...(optional && { optional }) }
  return defaultValue === null ? cast : { ...cast, default: castValue(defaultValue, schema, type) }
}

function parseSpec(spec: readonly string[]): { whole: CastType | undefined; fields: ReadonlyMap<string, CastType> } {
  const fields = new Map<string, CastType>()
  let whole: CastType | undefined
  for (const entry of spec) {
    const parts = entry.split(':')
    if (parts.length > 2) throw new ConfigError(`spec has the entry ${JSON.stringify(entry)}, which is not field:type`)
    const text = javaTrim(parts.at(-1)!).toLowerCase()
    const type = castTypes.find((each) => each === text)
    if (type === undefined)
      throw new ConfigError(`spec has the type ${JSON.stringify(text)}, which is not one of ${castTypes.join(', ')}`)
    if (parts.length === 2) fields.set(javaTrim(parts[0]!), type)
    else whole = type
  }
  if (whole !== undefined && spec.length > 1)
    throw new ConfigError('spec casts the whole key or value, so it cannot have other entries')
  return { whole, fields }
}
