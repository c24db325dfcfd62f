import { isDeepStrictEqual } from 'node:util'
import { defineTransform, schemas } from '@ottla/connect'
import { z } from 'zod'
import { DEBEZIUM_VERSION } from '../events/capture-settings.ts'
import { fieldSchemaOf, isEnvelope, type Struct, valueAt } from './change-record.ts'

/** A transform that adds headers with the names of the fields that an update changed, and of those that it did not. */
export const extractChangedRecordState = defineTransform({
  name: 'io.debezium.transforms.ExtractChangedRecordState',
  version: DEBEZIUM_VERSION,
  keepsTopic: () => true,
  original: { name: 'Debezium 2.7 to 3.3', settings: {} },
  settings: {
    'header.changed.name': z.string().default('').describe('The header for the names of the changed fields.'),
    'header.unchanged.name': z.string().default('').describe('The header for the names of the unchanged fields.'),
  },
  create: (settings) => {
    const wanted = [
      { key: settings['header.changed.name'], isEqual: false },
      { key: settings['header.unchanged.name'], isEqual: true },
    ]
      .filter(({ key }) => key !== '')
      .map((header) => ({ ...header, schema: schemas.array(schemas.string(), { name: header.key, optional: true }) }))
    return (record) => {
      const { before, after } = isEnvelope(record) ? (record.value as Struct) : ({} as Struct)
      if (!before || !after) return record
      const names = fieldSchemaOf(record.valueSchema, 'after')?.fields?.map(({ name }) => name) ?? Object.keys(after)
      const added = wanted.map(({ key, schema, isEqual }) => ({
        key,
        schema,
        value: names.filter((name) => isDeepStrictEqual(valueAt(before, name), valueAt(after, name)) === isEqual),
      }))
      return { ...record, headers: [...record.headers, ...added] }
    }
  },
})
