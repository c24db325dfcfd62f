import { expect, it } from 'vitest'
import { Masks, masked } from './masks.ts'

const fields = new Masks(['Card', 'last_name', 'other.*:id']).fieldsOf('orders')
const place = {
  topic: 'orders',
  partition: 0,
  offset: 0,
  timestampMs: 0,
  timestampType: 'create',
  key: null,
  headers: [],
} as const
const shown = (value: string | Buffer) => String(masked({ ...place, value: Buffer.from(value) }, fields).value)

it.each([
  ['{"id":9007199254740993,"CARD" : 41.10}', '{"id":9007199254740993,"CARD" : "****"}'],
  ['[{"a":{"card":{"n":["}\\"",1]},"b":"card"}}]', '[{"a":{"card":"****","b":"card"}}]'],
  ['{"c\\u0061rd":"4111","card":null}', '{"c\\u0061rd":"****","card":"****"}'],
  ['{"body":"{\\"card\\":4111}"}', '{"body":"****"}'],
  ['{"@type":"x/Card","@bytes":"CAE="}', '{"@type":"x/Card","@bytes":"****"}'],
  ['{"card":"4111"', '"****"'],
  ['<card>4111</card>', '"****"'],
  [Buffer.from([0, 0, 0, 0, 1, 52, 49]), '****'],
  ['{"lastName":"x"}', '{"lastName":"****"}'],
  ['{"[shop.last_name]":"x","[card.id]":1}', '{"[shop.last_name]":"****","[card.id]":1}'],
  ['plain text', 'plain text'],
])('shows %s as %s', (value, expected) => expect(shown(value)).toBe(expected))

it('keeps none of the bytes of a value that a schema has decoded', () => {
  const record = masked({ ...place, value: Buffer.from('\0 4111'), valueJson: '{"card":"4111"}' }, fields)
  expect([String(record.value), record.valueJson, record.isMasked]).toEqual(['{"card":"****"}', undefined, true])
})

it('rejects an invalid rule', () => {
  expect(() => new Masks(['a:b:c'])).toThrow('neither FIELD nor TOPIC:FIELD')
})

it("hides the same fields in Avro's JSON encoding, which searches see", () => {
  const place = { topic: 't', partition: 0, offset: 0, timestampMs: 0, timestampType: 'create' } as const
  const avro = { branches: ['string'], standardJson: () => '{"email":{"string":"a@b.example"},"id":1}' }
  const parts = { key: null, value: Buffer.of(0), valueJson: '{"email":"a@b.example","id":1}', headers: [] }
  const shown = masked({ ...place, ...parts, avro }, new Set(['email']))
  expect(shown.avro?.standardJson('value')).toBe('{"email":"****","id":1}')
})

it("hides a database copy's compact record, unless its rows have been decoded", () => {
  const headers = [{ key: '__ottla.rows', value: Buffer.from('v1') }]
  const record = { ...place, headers, value: Buffer.from('{"payload":{"rows":"7\\t4111\\n"}}') }
  expect(String(masked(record, fields).value)).toBe('****')
  const decoded = { ...record, valueJson: '{"id":"7","card":"4111"}', valueFormat: 'json' } as const
  expect(String(masked(decoded, fields).value)).toBe('{"id":"7","card":"****"}')
})
