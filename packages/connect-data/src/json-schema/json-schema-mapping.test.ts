import { expect, it } from 'vitest'
import { Decimal } from '../values/decimal.ts'
import { DECIMAL, TIMESTAMP } from '../values/schema.ts'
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

async function readWatched(type: object, json: string) {
  const mapping = new JsonSchemaMapping({ 'decimal.format': 'BASE64', 'use.optional.for.nonrequired': true })
  mapping.watchLosses((problem) => expect.fail(JSON.stringify(problem)), true)
  const { read } = await mapping.reader(
    { schemaType: 'JSON', schema: JSON.stringify(type) },
    undefined,
    undefined as never,
  )
  return read(Buffer.from(json)).value
}

it.each<[object, string, unknown]>([
  [{ type: 'number', title: DECIMAL }, '12.50', Decimal.parse('12.50')],
  [{ type: 'integer', title: TIMESTAMP }, '1.7e12', new Date(1.7e12)],
  [{ type: 'integer' }, '1e3', 1000],
  [{ type: 'number' }, '-0.0', expect.closeTo(0)],
  [{ type: 'object' }, '{"hash":18446744073709551615}', { hash: Decimal.parse('18446744073709551615') }],
])('reads a valid value of %j without a loss', async (type, json, value) => {
  expect(await readWatched(type, json)).toEqual(value)
})

const object = (value: object) => ({ type: 'object', properties: { value } })
const [integer, number, string] = [{ type: 'integer' }, { type: 'number' }, { type: 'string' }]

it.each<[object, object, unknown, unknown]>([
  [object(number), object(string), { value: 1.5 }, { value: 'open' }],
  [object(object(integer)), object(object(number)), { value: { value: 1 } }, { value: { value: 1.5 } }],
  [object({ oneOf: [integer, string] }), object(number), { value: null }, { value: 1.5 }],
  [{ ...object(string), required: ['value'] }, object(number), { value: 'a' }, { value: null }],
  [{ type: 'array', items: integer }, { type: 'array', items: string }, [1], ['a']],
  [{ type: 'object', additionalProperties: integer }, object(string), { value: 1 }, { value: 'a' }],
  [{ type: 'object' }, { type: 'array' }, { a: 1 }, [1]],
  [{ ...integer, 'connect.type': 'int32' }, integer, 1, 2 ** 40],
])('chooses between %j and %j by the whole value', async (one, other, first, second) => {
  const read = async (value: unknown) =>
    Object.values(Object(await readWatched({ anyOf: [one, other] }, JSON.stringify(value))))
  expect(await read(first)).toEqual([first, null])
  expect(await read(second)).toEqual([null, second])
})
