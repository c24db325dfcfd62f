import { type ConnectValue, Decimal } from '@ottla/connect-data'
import { JsonSchemaMapping } from '@ottla/connect-data/json-schema'
import { expect, it } from 'vitest'
import { lineOf } from './line-format.ts'

it.each<[string, ConnectValue]>([
  ['plain text', 'plain text'],
  ['{"id":9007199254740993,"at":"1970-01-01T00:00:00.000Z"}', { id: 2n ** 53n + 1n, at: new Date(0), none: undefined }],
  ['{"counts":{"7":"NaN"}}', { counts: new Map([[7, Number.NaN]]) }],
  ['[{"total":12.50}]', [{ total: Decimal.parse('12.50') }]],
])('writes %s', (line, value) => {
  expect(lineOf({ value, valueSchema: null })).toBe(line)
})

it('writes JSON text as the JSON that it was read from', async () => {
  const config = { 'decimal.format': 'BASE64', 'use.optional.for.nonrequired': false, 'exact.values': true }
  const text = { schemaType: 'JSON', schema: '{"type":"object","properties":{"a":{},"b":{"type":"string"}}}' } as const
  const { read } = await new JsonSchemaMapping(config, { widens: true }).reader(text, undefined, undefined as never)
  const { schema, value } = read(Buffer.from('{"a":[1],"c":true}'))
  expect(lineOf({ value, valueSchema: schema })).toBe('{"a":[1],"c":true}')
})
