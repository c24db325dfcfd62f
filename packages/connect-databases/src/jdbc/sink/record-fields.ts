import {
  type ConnectSchema,
  type ConnectValue,
  DataError,
  type SinkRecord,
  schemas,
  uniqueTopicOf,
} from '@ottla/connect'
import { kindOfField } from '../../sql/field-kind.ts'
import type { SinkSettings } from './sink-settings.ts'

/** The part of a record that is written to one column. */
export interface RecordField {
  readonly name: string
  readonly schema: ConnectSchema
  readonly isKey: boolean
  readonly read: (record: SinkRecord) => ConnectValue
}

type Struct = Readonly<Record<string, ConnectValue>>

const KAFKA_COLUMNS = ['__connect_topic', '__connect_partition', '__connect_offset']
const SCHEMA_HINT = 'Use Avro, Protobuf, JSON Schema, or JsonConverter with schemas.enable=true or schema.content'

/**
 * Returns the fields to write for records with this record's schemas, key fields first. A tombstone has only key
 * fields.
 */
export function fieldsOf(record: SinkRecord, settings: SinkSettings): RecordField[] {
  if (record.value === null || record.value === undefined) {
    if (settings['delete.enabled']) return keyFields(record, settings)
    throw new DataError('the record has no value. Set delete.enabled=true, or drop tombstones with a Filter transform')
  }
  const { valueSchema } = record
  if (valueSchema === null) throw new DataError(`the value has no schema. ${SCHEMA_HINT}`)
  if (valueSchema.type !== 'struct')
    throw new DataError(`the value is of type ${valueSchema.type}, but it has to be a struct`)
  const keys = keyFields(record, settings)
  const wanted = settings['fields.whitelist']
  const hasDocumentKey = settings['pk.mode'] === 'record_key' && isUnwrappedDocument(record)
  const others = structFields(valueSchema, 'value')
    .filter(({ name }) => wanted.length === 0 || wanted.includes(name))
    .map((field) => (hasDocumentKey && field.name === 'id' ? { ...field, name: 'id_' } : field))
    .filter(({ name }) => !keys.some((key) => key.name === name))
  if (keys.length + others.length === 0) throw new DataError('the value has no field to write; check fields.whitelist')
  return [...keys, ...others]
}

/** ExtractNewDocumentState puts a document's `_id` into the key as `id`, which is unrelated to a field of that name. */
function isUnwrappedDocument({ keySchema, valueSchema }: SinkRecord): boolean {
  const [id, other] = keySchema?.fields ?? []
  if (id?.name !== 'id' || !id.schema.optional || other !== undefined) return false
  return valueSchema!.fields!.some(({ name }) => name === '_id' || name.startsWith('_id_'))
}

function keyFields(record: SinkRecord, { 'pk.mode': mode, 'pk.fields': names }: SinkSettings): RecordField[] {
  switch (mode) {
    case 'none':
      return []
    case 'kafka': {
      const [topic, partition, offset] = names.length === 0 ? KAFKA_COLUMNS : names
      return [
        { name: topic!, schema: schemas.string(), isKey: true, read: (one) => uniqueTopicOf(one, one.topic) },
        { name: partition!, schema: schemas.int32(), isKey: true, read: (one) => one.partition },
        { name: offset!, schema: schemas.int64(), isKey: true, read: (one) => one.offset },
      ]
    }
    case 'record_value':
      return chosenKeys(record.valueSchema!, 'value', names)
    case 'record_key':
      return recordKeyFields(record, names)
  }
}

function recordKeyFields({ key, keySchema: schema }: SinkRecord, names: readonly string[]): RecordField[] {
  if (key === null || key === undefined) throw new DataError('the record has no key, but pk.mode is record_key')
  if (schema === null) throw new DataError(`the key has no schema, but pk.mode is record_key. ${SCHEMA_HINT}`)
  if (kindOfField(schema) === undefined) return chosenKeys(schema, 'key', names)
  if (names.length !== 1)
    throw new DataError(`the key is of type ${schema.type}, so pk.fields has to name exactly one column for it`)
  return [{ name: names[0]!, schema, isKey: true, read: (record) => record.key }]
}

function chosenKeys(schema: ConnectSchema, side: 'key' | 'value', names: readonly string[]): RecordField[] {
  const all = structFields(schema, side).map((field) => ({ ...field, isKey: true }))
  if (all.length === 0) throw new DataError(`the ${side} has no fields for the primary key`)
  if (names.length === 0) return all
  return names.map((name) => {
    const field = all.find((one) => one.name === name)
    if (field !== undefined) return field
    throw new DataError(`pk.fields names ${name}, but the ${side} has only ${all.map((one) => one.name).join(', ')}`)
  })
}

function structFields({ fields = [] }: ConnectSchema, side: 'key' | 'value'): RecordField[] {
  return fields.map(({ name, schema }) => ({
    name,
    schema,
    isKey: false,
    read: (record) => {
      const struct = record[side] as Struct | null
      return struct && Object.hasOwn(struct, name) ? struct[name] : null
    },
  }))
}
