import { DataError, structOf } from '@ottla/connect-data'
import { type ConfigDef, parseConfig } from '../config/config-def.ts'
import type { Plugin, Transformation } from '../plugin.ts'
import { fieldPath, pathSettings } from './field-path.ts'
import { mapOf, memoizeBySchema, newStruct, replaceNull, requireMap, requireStruct } from './fields.ts'
import { watchedTransform } from './side.ts'

const settings = {
  fields: {
    type: 'LIST',
    importance: 'HIGH',
    doc: 'The fields of the value that become the key.',
    check: (fields: readonly string[]) =>
      fields.length > 0 && !fields.includes('')
        ? undefined
        : 'it has to name at least one field, and no name may be empty',
  },
  ...pathSettings,
  'replace.null.with.default': replaceNull,
} as const satisfies ConfigDef

/** Builds a record's key from fields of its value. */
export const valueToKey: Plugin<Transformation> = {
  className: 'org.apache.kafka.connect.transforms.ValueToKey',
  config: settings,
  create: (properties) => {
    const {
      fields: listed,
      'replace.null.with.default': takesDefault,
      'field.syntax.version': version,
    } = parseConfig(settings, properties)
    const fields = [...new Set(listed)]
    const paths = fields.map((name) => fieldPath(name, version))
    const keySchemaOf = memoizeBySchema((schema) =>
      structOf(
        fields.map((name, index) => {
          const field = paths[index]!.fieldOf(schema)
          if (field !== undefined) return { ...field, name }
          throw new DataError(`the value has no field ${JSON.stringify(name)}`)
        }),
      ),
    )
    return watchedTransform((record, onLoss) => {
      const { valueSchema, value } = record
      if (valueSchema === null) {
        const map = requireMap(value)
        return {
          ...record,
          keySchema: null,
          key: mapOf(fields.map((name, index) => [name, paths[index]!.valueInMap(map)])),
        }
      }
      const struct = requireStruct(value)
      const keySchema = keySchemaOf(valueSchema)
      const key = newStruct(
        keySchema.fields!.map((field, index) => [
          field,
          paths[index]!.valueInStruct(valueSchema, struct, takesDefault, onLoss),
        ]),
      )
      return { ...record, keySchema, key }
    })
  },
}
