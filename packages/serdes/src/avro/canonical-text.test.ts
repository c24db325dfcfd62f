import { expect, it } from 'vitest'
import { canonicalText } from './canonical-text.ts'
import { AvroParser } from './parser.ts'

function canonical(schema: unknown): string {
  return canonicalText(new AvroParser().parse(JSON.stringify(schema)))
}

it('prints Avro attributes in a fixed order, followed by other properties', () => {
  const fields = [
    {
      'x-unit': 'cent',
      default: 0,
      doc: 'What it costs',
      type: 'long',
      name: 'price',
      aliases: ['cost'],
      order: 'IGNORE',
    },
    { name: 'at', type: { logicalType: 'timestamp-millis', type: 'long' } },
    { name: 'ratio', type: 'double', default: '3' },
  ]
  const order = {
    owner: 'shop',
    aliases: ['Sale', 'old.Sale'],
    fields,
    doc: 'An order',
    namespace: 'shop',
    name: 'Order',
  }
  expect(canonical({ ...order, type: 'record' })).toBe(
    '{"type":"record","name":"Order","namespace":"shop","doc":"An order","fields":[' +
      '{"name":"price","type":"long","doc":"What it costs","default":0,"order":"ignore","aliases":["cost"],"x-unit":"cent"},' +
      '{"name":"at","type":{"type":"long","logicalType":"timestamp-millis"}},' +
      '{"name":"ratio","type":"double","default":3.0}],' +
      '"owner":"shop","aliases":["Sale","old.Sale"]}',
  )
})

it('defines a type once and then refers to it by its shortest valid name', () => {
  const colour = { type: 'enum', name: 'Colour', symbols: ['RED'], default: 'RED' }
  const inner = { type: 'record', name: 'other.Inner', fields: [{ name: 'colour', type: 'shop.Colour' }] }
  const bare = { type: 'fixed', name: 'Hash', namespace: '', size: 16 }
  const fields = [colour, 'Colour', inner, 'other.Inner', bare, 'Hash'].map((type, index) => ({
    name: `f${index}`,
    type,
  }))
  expect(canonical({ type: 'record', name: 'shop.Order', fields })).toBe(
    '{"type":"record","name":"Order","namespace":"shop","fields":[' +
      '{"name":"f0","type":{"type":"enum","name":"Colour","symbols":["RED"],"default":"RED"}},' +
      '{"name":"f1","type":"Colour"},' +
      '{"name":"f2","type":{"type":"record","name":"Inner","namespace":"other","fields":[{"name":"colour","type":"shop.Colour"}]}},' +
      '{"name":"f3","type":"other.Inner"},' +
      '{"name":"f4","type":{"type":"fixed","name":"Hash","namespace":"","size":16}},' +
      '{"name":"f5","type":"Hash"}]}',
  )
})

it('refers to referenced types, including nested ones, by name so that the text parses again', () => {
  const parser = new AvroParser()
  parser.parse(
    '{"type":"record","name":"a.User","fields":[{"name":"id","type":{"type":"fixed","name":"Id","size":4}}]}',
  )
  const text = '{"type":"record","name":"Order","fields":[{"name":"id","type":"a.Id"},{"name":"by","type":"a.User"}]}'
  const known = parser.names
  expect(canonicalText(parser.parse(text), known)).toBe(text)
})
