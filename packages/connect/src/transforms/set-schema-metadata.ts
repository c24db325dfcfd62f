import { ConfigError, DataError } from '@ottla/connect-data'
import type { ConfigDef } from '../config/config-def.ts'
import { fieldsOf, fieldValue, memoizeBySchema, newStruct, replaceNull, requireStruct } from './fields.ts'
import { keyAndValueTransforms } from './side.ts'

const settings = {
  'schema.name': { type: 'STRING', default: null, importance: 'HIGH', doc: 'The new name of the schema.' },
  'schema.version': { type: 'INT', default: null, importance: 'HIGH', doc: 'The new version of the schema.' },
  'replace.null.with.default': replaceNull,
} as const satisfies ConfigDef

/** Sets a schema's name or version. As in Java, it works only for structs. */
export const setSchemaMetadata = keyAndValueTransforms('SetSchemaMetadata', settings, (config) => {
  const { 'schema.name': name, 'schema.version': version, 'replace.null.with.default': takesDefault } = config
  if (name === null && version === null) throw new ConfigError('neither schema.name nor schema.version is set')
  const schemaWith = memoizeBySchema((schema) => ({
    ...schema,
    fields: fieldsOf(schema),
    ...(name !== null && { name }),
    ...(version !== null && { version }),
  }))
  return (schema, value, _record, onLoss) => {
    if (schema === null) {
      if (value === null) return undefined
      throw new DataError('cannot set a schema name or version, because the data have no schema')
    }
    const updated = schemaWith(schema)
    if (value === null) return { schema: updated, value }
    const struct = requireStruct(value)
    return {
      schema: updated,
      value: newStruct(updated.fields.map((field) => [field, fieldValue(struct, field, takesDefault, onLoss)])),
    }
  }
})
