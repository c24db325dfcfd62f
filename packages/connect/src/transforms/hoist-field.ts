import { structOf } from '@ottla/connect-data'
import type { ConfigDef } from '../config/config-def.ts'
import { memoizeBySchema } from './fields.ts'
import { keyAndValueTransforms } from './side.ts'

const settings = {
  field: {
    type: 'STRING',
    importance: 'MEDIUM',
    doc: 'The name of the single field of the struct or map that wraps the key or value.',
  },
} as const satisfies ConfigDef

/** Wraps the key or value in a struct with one field, or in a map if it has no schema. */
export const hoistField = keyAndValueTransforms('HoistField', settings, ({ field }) => {
  const schemaAround = memoizeBySchema((schema) => structOf([{ name: field, schema }]))
  return (schema, value) => ({ schema: schema === null ? null : schemaAround(schema), value: { [field]: value } })
})
