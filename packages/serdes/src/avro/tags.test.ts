import { expect, it } from 'vitest'
import type { SchemaEntity } from '../schema-tags.ts'
import { AvroSchema } from './avro-schema.ts'

const text = JSON.stringify([
  'null',
  {
    type: 'record',
    name: 'Order',
    namespace: 'shop',
    fields: [
      { name: 'id', type: 'long', 'confluent:tags': ['KEY'] },
      { name: 'lines', type: { type: 'array', items: { type: 'record', name: 'Line', fields: [] } } },
      { name: 'by', type: { type: 'map', values: { type: 'record', name: 'User', namespace: 'people', fields: [] } } },
    ],
  },
])

it('finds records and fields by their full names, and leaves the rest of the schema unchanged', () => {
  const schema = AvroSchema.parse(text)
  const seen: [SchemaEntity['entityType'], string, readonly string[]][] = []
  const same = schema.retagged(({ entityType, entityPath }, tags) => {
    seen.push([entityType, entityPath, tags])
    return tags
  })
  expect(same).toBe(schema.text)
  expect(seen).toEqual([
    ['sr_field', 'shop.Order.id', ['KEY']],
    ['sr_record', 'shop.Line', []],
    ['sr_field', 'shop.Order.lines', []],
    ['sr_record', 'people.User', []],
    ['sr_field', 'shop.Order.by', []],
    ['sr_record', 'shop.Order', []],
  ])
})

it('writes tags after the Avro attributes, and removes an empty tag list', () => {
  const schema = AvroSchema.parse('{"type":"record","name":"A","fields":[{"name":"b","type":"int"}]}')
  const tagged = schema.retagged(({ entityPath }) => (entityPath === 'A.b' ? ['PII', 'KEY'] : []))
  expect(tagged).toBe(
    '{"type":"record","name":"A","fields":[{"name":"b","type":"int","confluent:tags":["PII","KEY"]}]}',
  )
  expect(AvroSchema.parse(tagged).text).toBe(tagged)
  expect(AvroSchema.parse(tagged).retagged(() => [])).toBe(schema.text)
})
