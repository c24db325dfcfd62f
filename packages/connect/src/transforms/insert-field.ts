import type { ConnectValue } from '@ottla/connect-data'
import {
  ConfigError,
  type ConnectSchema,
  DataError,
  dateOf,
  type Field,
  int32,
  int64,
  schemas,
} from '@ottla/connect-data'
import type { ConfigDef, ConfigKey } from '../config/config-def.ts'
import type { ConnectRecord, SinkRecord } from '../record.ts'
import {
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

const field = (what: string) =>
  ({
    type: 'STRING',
    default: null,
    importance: 'MEDIUM',
    doc: `The name of the field for ${what}. A trailing ! makes the field required, and a trailing ? makes it optional, which is the default.`,
  }) as const satisfies ConfigKey

const settings = {
  'topic.field': field('the topic'),
  'partition.field': field('the partition'),
  'offset.field': field('the offset (sink connectors only)'),
  'timestamp.field': field('the timestamp of the record'),
  'static.field': field('a static value'),
  'static.value': {
    type: 'STRING',
    default: null,
    importance: 'MEDIUM',
    doc: 'The value for static.field.',
  },
  'replace.null.with.default': replaceNull,
} as const satisfies ConfigDef

interface Insertion {
  readonly field: Field
  /** Returns the value to insert, or null if the record does not have it. */
  readonly valueFor: (record: ConnectRecord, hasSchema: boolean) => ConnectValue
}

/** Inserts record metadata or a static value as fields of the key or value. */
export const insertField = keyAndValueTransforms('InsertField', settings, (config) => {
  const staticValue = config['static.value']
  if (config['static.field'] !== null && staticValue === null) {
    throw new ConfigError('static.field is set, but static.value is not')
  }
  const insertions = [
    insertion(config['topic.field'], schemas.string(), ({ topic }) => topic),
    insertion(config['partition.field'], schemas.int32(), ({ partition }, hasSchema) =>
      partition === null || hasSchema ? partition : int32(partition),
    ),
    insertion(config['offset.field'], schemas.int64(), (record) => int64(offsetOf(record))),
    insertion(config['timestamp.field'], schemas.timestamp(), ({ timestamp }, hasSchema) =>
      timestamp === null || !hasSchema ? timestamp : dateOf(timestamp),
    ),
    insertion(config['static.field'], schemas.string(), () => staticValue),
  ].filter((each) => each !== undefined)
  if (insertions.length === 0)
    throw new ConfigError('no field to insert is configured; set one such as topic.field or static.field')
  const takesDefault = config['replace.null.with.default']
  const schemaWith = memoizeBySchema((schema) =>
    withFields(schema, [...fieldsOf(schema), ...insertions.map((each) => each.field)], false),
  )
  return (schema, value, record, onLoss) => {
    if (value === null) return undefined
    if (schema === null) {
      const map = requireMap(value)
      const entries = insertions.map((each) => [each.field.name, each.valueFor(record, false)] as const)
      return {
        schema,
        value: withEntries(
          map,
          entries.filter(([, inserted]) => inserted !== null),
        ),
      }
    }
    const struct = requireStruct(value)
    const fields = fieldsOf(schema).map((each) => [each, fieldValue(struct, each, takesDefault, onLoss)] as const)
    const inserted = insertions.map((each) => [each.field, each.valueFor(record, true)] as const)
    return { schema: schemaWith(schema), value: newStruct([...fields, ...inserted]) }
  }
})

function insertion(
  setting: string | null,
  schema: ConnectSchema,
  valueFor: Insertion['valueFor'],
): Insertion | undefined {
  if (setting === null) return undefined
  const isRequired = setting.endsWith('!')
  const name = /[!?]$/.test(setting) ? setting.slice(0, -1) : setting
  return { field: { name, schema: isRequired ? schema : { ...schema, optional: true } }, valueFor }
}

function offsetOf(record: ConnectRecord): number {
  if ((record as SinkRecord).kind === 'sink') return (record as SinkRecord).offset
  throw new DataError('offset.field applies only to sink connectors; remove it')
}
