import type { ConnectValue } from '@ottla/connect-data'
import { ConfigError, ConnectError, type ConnectSchema, fieldOf, type SchemaAndValue } from '@ottla/connect-data'
import { type ConfigDef, type ConfigOf, parseConfig } from '../config/config-def.ts'
import type { Plugin, Transformation } from '../plugin.ts'
import type { ConnectHeader, ConnectRecord } from '../record.ts'
import {
  entriesOf,
  entryOf,
  fieldsOf,
  fieldValue,
  mapOf,
  memoizeBySchema,
  newStruct,
  replaceNull,
  requireMap,
  requireStruct,
  withFields,
} from './fields.ts'
import { type OnLoss, watchedTransform } from './side.ts'

const settings = {
  fields: { type: 'LIST', importance: 'HIGH', doc: 'The fields that become headers.', check: notEmpty },
  headers: {
    type: 'LIST',
    importance: 'HIGH',
    doc: 'The names of the headers, in the order of the fields.',
    check: notEmpty,
  },
  operation: {
    type: 'STRING',
    importance: 'HIGH',
    doc: 'Either move, which removes the fields from the key or value, or copy, which keeps them.',
    check: (value: string) => (value === 'move' || value === 'copy' ? undefined : 'it has to be move or copy'),
    recommended: ['move', 'copy'],
  },
  'replace.null.with.default': replaceNull,
} as const satisfies ConfigDef

function notEmpty(list: readonly string[]): string | undefined {
  return list.length > 0 ? undefined : 'it cannot be empty'
}

/** Copies or moves fields of the key or value to headers. */
export const headerFrom: readonly Plugin<Transformation>[] = [
  {
    className: 'org.apache.kafka.connect.transforms.HeaderFrom$Key',
    config: settings,
    create: (properties) => {
      const split = splitterFor(parseConfig(settings, properties))
      return watchedTransform((record, onLoss) => {
        const { headers, rest } = split(record.keySchema, record.key, onLoss)
        return { ...withHeaders(record, headers), keySchema: rest.schema, key: rest.value }
      })
    },
  },
  {
    className: 'org.apache.kafka.connect.transforms.HeaderFrom$Value',
    config: settings,
    create: (properties) => {
      const split = splitterFor(parseConfig(settings, properties))
      return watchedTransform((record, onLoss) => {
        const { headers, rest } = split(record.valueSchema, record.value, onLoss)
        return { ...withHeaders(record, headers), valueSchema: rest.schema, value: rest.value }
      })
    },
  },
]

function withHeaders<R extends ConnectRecord>(record: R, headers: readonly ConnectHeader[]): R {
  return { ...record, headers: [...record.headers, ...headers] }
}

type Split = (
  schema: ConnectSchema | null,
  value: ConnectValue,
  onLoss: OnLoss | undefined,
) => { readonly headers: readonly ConnectHeader[]; readonly rest: SchemaAndValue }

function splitterFor(config: ConfigOf<typeof settings>): Split {
  const { fields, headers, operation, 'replace.null.with.default': takesDefault } = config
  if (fields.length !== headers.length) {
    throw new ConfigError(
      `there are ${fields.length} fields and ${headers.length} headers; each field needs its header`,
    )
  }
  const moved = new Set(operation === 'move' ? fields : [])
  const restOf = memoizeBySchema((schema) =>
    withFields(
      schema,
      fieldsOf(schema).filter(({ name }) => !moved.has(name)),
      false,
    ),
  )
  return (schema, value, onLoss) => {
    if (schema === null) {
      const map = requireMap(value)
      const made = fields.map((name, index) => ({ key: headers[index]!, schema: null, value: entryOf(map, name) }))
      const rest = moved.size === 0 ? map : mapOf(entriesOf(map).filter(([name]) => !moved.has(name as string)))
      return { headers: made, rest: { schema, value: rest } }
    }
    const struct = requireStruct(value)
    const made = fields.map((name, index) => {
      const field = fieldOf(schema, name)
      if (field !== undefined) {
        return { key: headers[index]!, schema: field.schema, value: fieldValue(struct, field, takesDefault, onLoss) }
      }
      const message = `there is no field ${JSON.stringify(name)} in the schema of the data`
      throw new ConnectError(message, { javaClass: 'java.lang.NullPointerException' })
    })
    if (moved.size === 0) return { headers: made, rest: { schema, value } }
    const rest = restOf(schema)
    const values = rest.fields!.map((field) => [field, fieldValue(struct, field, takesDefault, onLoss)] as const)
    return { headers: made, rest: { schema: rest, value: newStruct(values) } }
  }
}
