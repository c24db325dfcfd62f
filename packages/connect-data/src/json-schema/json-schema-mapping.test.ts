import { expect, it } from 'vitest'
import { JsonSchemaMapping } from './json-schema-mapping.ts'

it('reads a timestamp of 1.0, which is an integer in JSON Schema, whatever else the record holds', async () => {
  const mapping = new JsonSchemaMapping({ 'decimal.format': 'BASE64', 'use.optional.for.nonrequired': false })
  const at = { type: 'integer', title: 'org.apache.kafka.connect.data.Timestamp', 'connect.type': 'int64' }
  const schema = JSON.stringify({ type: 'object', properties: { at } })
  const { read } = await mapping.reader({ schemaType: 'JSON', schema }, undefined, undefined as never)
  for (const text of ['{"at":1.0}', '{"at":1.0,"id":12345678901234567}']) {
    expect(read(Buffer.from(text)).value).toEqual({ at: new Date(1) })
  }
  expect(() => read(Buffer.from('{"at":1.5}'))).toThrow('has to be an integer')
})
