import { expect, it } from 'vitest'
import { AvroSchema } from './avro-schema.ts'

function normalizedText(schema: unknown, references: unknown[] = []): string {
  const referenced = references.map((one) => ({ name: '', subject: '', version: 1, text: JSON.stringify(one) }))
  const once = AvroSchema.parse(JSON.stringify(schema), referenced).normalizedText()
  // Normalization is idempotent, so a schema that clients fetch and register again keeps its id.
  const again = AvroSchema.parse(once, referenced)
  expect([again.text, again.normalizedText()]).toEqual([once, once])
  return once
}

it('sorts aliases and properties recursively, and keeps the order of fields and symbols', () => {
  const colour = { type: 'enum', name: 'Colour', symbols: ['RED', 'BLUE'], doc: '', default: 'RED' }
  const fields = [
    { name: 'z', type: colour, aliases: ['y', 'x'], unit: { b: 1, a: [{ d: 1, c: 2 }] }, doc: '' },
    { name: 'a', type: ['null', 'Colour', 'Order'], default: null, order: 'ascending' },
  ]
  expect(
    normalizedText({ type: 'error', name: 'shop.Order', aliases: ['Sale', 'Buy'], team: 1, owner: 2, fields }),
  ).toBe(
    '{"type":"record","name":"Order","namespace":"shop","fields":[' +
      '{"name":"z","type":{"type":"enum","name":"Colour","symbols":["RED","BLUE"],"default":"RED"},"doc":"","aliases":["x","y"],' +
      '"unit":{"a":[{"c":2,"d":1}],"b":1}},' +
      '{"name":"a","type":["null","Colour","Order"],"default":null}],"owner":2,"team":1,"aliases":["Buy","Sale"]}',
  )
})

it.each([
  [
    'decimal',
    { type: 'bytes', scale: 2, 'connect.name': 'Price', precision: 9, logicalType: 'decimal' },
    '{"type":"bytes","logicalType":"decimal","precision":9,"scale":2,"connect.name":"Price"}',
  ],
  [
    'decimal that is not valid',
    { type: 'bytes', scale: 2, 'connect.name': 'Price', precision: 1, logicalType: 'decimal' },
    '{"type":"bytes","connect.name":"Price","logicalType":"decimal","precision":1,"scale":2}',
  ],
  [
    'date',
    { type: 'int', 'connect.version': 1, logicalType: 'date' },
    '{"type":"int","logicalType":"date","connect.version":1}',
  ],
  [
    'date of another type',
    { type: 'long', logicalType: 'date', 'connect.version': 1 },
    '{"type":"long","connect.version":1,"logicalType":"date"}',
  ],
])('puts a logical type first if it is valid for its type: %s', (_name, schema, text) => {
  expect(normalizedText(schema)).toBe(text)
})

it.each([
  ['double', 3, '3.0'],
  ['float', 0.123456789, '0.12345679'],
  ['long', 3, '3'],
  [['double', 'null'], 0, '0.0'],
  [{ type: 'map', values: { type: 'array', items: 'double' } }, { b: [1], a: [] }, '{"a":[],"b":[1.0]}'],
  [{ type: 'record', name: 'Inner', fields: [{ name: 'ratio', type: 'double' }] }, { ratio: 1 }, '{"ratio":1.0}'],
])('formats a default of type %j according to that type', (type, value, text) => {
  const schema = { type: 'record', name: 'Order', fields: [{ name: 'a', type, default: value }] }
  expect(normalizedText(schema)).toContain(`"default":${text}}`)
})

it('keeps referring to referenced types by name', () => {
  const id = { type: 'fixed', name: 'Id', size: 4, b: 1, a: 2 }
  const user = { type: 'record', name: 'shop.User', fields: [{ name: 'id', type: id }] }
  const fields = [
    { name: 'id', type: 'shop.Id' },
    { name: 'by', type: 'shop.User' },
  ]
  expect(normalizedText({ name: 'Order', type: 'record', fields }, [user])).toBe(
    '{"type":"record","name":"Order","fields":[{"name":"id","type":"shop.Id"},{"name":"by","type":"shop.User"}]}',
  )
})
