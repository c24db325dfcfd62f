import { expect, test } from 'vitest'
import { converters, Decimal, formatValueAsJson, schemas } from '../index.ts'

test.each([
  '{"id":1234567890123456789}',
  '{"id":18446744073709551615,"share":0.1234567890123456789}',
  '{"name":"Zoë \\"Z\\"","items":[{"price":1.0},null],"paid":true}',
])('returns %s as it was produced', async (json) => {
  const converter = converters
    .get('org.apache.kafka.connect.json.JsonConverter')!
    .create({ 'schemas.enable': 'false', 'exact.values': 'true' })
  const { schema: valueSchema, value } = await converter.toConnectData('items', Buffer.from(json))
  expect(formatValueAsJson({ value, valueSchema })).toBe(json)
})

test('writes a decimal with a schema as a number, and a tombstone as null', () => {
  const valueSchema = schemas.decimal(2)
  expect(formatValueAsJson({ value: Decimal.parse('19.90'), valueSchema })).toBe('19.90')
  expect(formatValueAsJson({ value: null, valueSchema })).toBe('null')
})
