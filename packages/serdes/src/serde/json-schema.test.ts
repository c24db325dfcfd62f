import { createServer, type Server } from 'node:http'
import { listenLocally } from '@ottla/platform/testing'
import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { z } from 'zod'
import { jsonSchema, RegistryClient } from './index.ts'

const context = { topic: 'orders', part: 'value' } as const
const customer = { type: 'object', required: ['name'], properties: { name: { type: 'string' } } }
let server: Server
let registry: RegistryClient
const registered: { readonly schema: string }[] = []

/** Starts a fake registry that gives every schema the id 7 and serves one referenced schema. */
beforeAll(async () => {
  server = createServer(async (request, response) => {
    const { url, method } = request
    if (method === 'POST') registered.push(JSON.parse(Buffer.concat(await request.toArray()).toString()))
    const isReferenced = url === '/subjects/customer/versions/1?deleted=true'
    response.end(JSON.stringify(isReferenced ? { id: 1, schema: JSON.stringify(customer) } : { id: 7, schema: '{}' }))
  })
  registry = new RegistryClient({ urls: `http://127.0.0.1:${await listenLocally(server)}` })
})

afterAll(() => {
  registry.close()
  server.close()
})

it.each([
  undefined,
  'http://json-schema.org/draft-04/schema#',
  'http://json-schema.org/draft-06/schema#',
  'http://json-schema.org/draft-07/schema#',
  'https://json-schema.org/draft/2019-09/schema',
  'https://json-schema.org/draft/2020-12/schema',
])('writes valid values and rejects others, with references, in draft %s', async ($schema) => {
  const schema = {
    ...($schema !== undefined && { $schema }),
    [String($schema).includes('draft-04') ? 'id' : '$id']: 'https://example.com/order.json',
    type: 'object',
    properties: { at: { type: 'string' }, customer: { $ref: 'customer.json' } },
  }
  const references = [{ name: 'customer.json', subject: 'customer', version: 1 }]
  const serde = jsonSchema({ registry, schema, references })
  const value = { at: new Date(0), customer: { name: 'ann' } }
  const bytes = (await serde.serialize(value, context, [])) as Uint8Array
  const text = '{"at":"1970-01-01T00:00:00.000Z","customer":{"name":"ann"}}'
  expect(Buffer.from(bytes)).toEqual(Buffer.concat([Buffer.from([0, 0, 0, 0, 7]), Buffer.from(text)]))
  expect(await serde.deserialize(bytes, context, [])).toEqual(JSON.parse(text))
  expect(() => serde.serialize({ customer: { name: 1 } }, context, [])).toThrow('/customer/name must be string')
  const damaged = Buffer.from('\0\0\0\0\x07{"customer":{}}')
  expect(() => serde.deserialize(damaged, context, [])).toThrow("/customer must have required property 'name'")
  expect(await jsonSchema({ registry }).deserialize(damaged, context, [])).toEqual({ customer: {} })
  const header = { key: '__value_schema_id', value: Buffer.alloc(17, 1) }
  expect(await jsonSchema({ registry }).deserialize(damaged.subarray(5), context, [header])).toEqual({ customer: {} })
})

it('validates format only with isFormatChecked', async () => {
  const schema = { type: 'object', properties: { at: { type: 'string', format: 'date-time' } } }
  expect(await jsonSchema({ registry, schema }).serialize({ at: 'today' }, context, [])).toBeDefined()
  const strict = jsonSchema({ registry, schema, isFormatChecked: true })
  await expect(strict.serialize({ at: 'today' }, context, [])).rejects.toThrow('/at must match format "date-time"')
})

it('registers the JSON Schema of a zod schema and infers its types', async () => {
  const serde = jsonSchema({
    registry,
    usesValidator: false,
    schema: z.object({ id: z.int(), note: z.string().default('none') }),
  })
  const value: { id: number; note?: string | undefined } = { id: 7 }
  const bytes = (await serde.serialize(value, context, [])) as Uint8Array
  const read: typeof value = await serde.deserialize(bytes, context, [])
  expect(read).toEqual(value)
  expect(JSON.parse(registered.at(-1)!.schema)).toMatchObject({ type: 'object', required: ['id'] })
  // @ts-expect-error: an id is a number.
  expect(() => serde.serialize({ id: 'x' }, context, [])).toThrow('/id must be integer')
})

it('keeps a long run of small and large values intact, and still validates those with a known layout', async () => {
  const serde = jsonSchema({ registry, schema: customer })
  const values = Array.from({ length: 1200 }, (_, index) => ({
    name: 'é'.repeat(index % 500 < 2 ? 40_000 : index % 70),
  }))
  const written: Uint8Array[] = []
  for (const value of values) written.push((await serde.serialize(value, context, [])) as Uint8Array)
  for (const [index, bytes] of written.entries())
    expect(await serde.deserialize(bytes, context, [])).toEqual(values[index])
  expect(() => serde.serialize({ name: 1 }, context, [])).toThrow('/name must be string')
  expect(() => serde.deserialize(Buffer.from('\0\0\0\0\x07{"name":1}'), context, [])).toThrow('/name must be string')
})

it('gives an old record the defaults of required properties that were added since', async () => {
  const closed = (properties: object) => ({
    type: 'object',
    properties,
    required: Object.keys(properties),
    additionalProperties: false,
  })
  const payments = [
    { allOf: [{ required: ['fee'], properties: { fee: { default: 1 } } }, { required: ['card'] }] },
    closed({ iban: { type: 'string' }, currency: { $ref: '#/definitions/currency' } }),
  ]
  const schema = {
    ...closed({ note: { default: null }, payments: { type: 'array', items: { oneOf: payments } } }),
    definitions: { currency: { type: 'string', default: 'EUR' } },
  }
  const serde = jsonSchema({ registry, schema })
  const read = async (value: object) =>
    serde.deserialize(Buffer.from(`\0\0\0\0\x07${JSON.stringify(value)}`), context, [])
  const old = { payments: [{ iban: 'DE1' }] }
  expect(await read(old)).toEqual({ note: null, payments: [{ iban: 'DE1', currency: 'EUR' }] })
  await expect(read({ note: '' })).rejects.toThrow("required property 'payments'")
  await expect(async () => serde.serialize(old, context, [])).rejects.toThrow('must')
})

it.each([
  ['without a schema', {}],
  ['with a validator', { schema: z.object({ id: z.number() }), defaults: 'safe-v1' as const }],
])('warns once when it rounds an integer, %s', async (_, options) => {
  using warn = vi.spyOn(process, 'emitWarning').mockReturnValue()
  const serde = jsonSchema({ registry, ...options })
  const read = (id: string) => serde.deserialize(Buffer.from(`\0\0\0\0\x07{"id":${id}}`), context, [])
  // Records with the same layout take a faster path.
  for (let count = 0; count < 100; count++) await read('9007199254740991')
  expect(warn).not.toHaveBeenCalled()
  await read('9007199254740993')
  await read('9007199254740995')
  expect(warn.mock.calls).toEqual([[expect.stringContaining('orders'), { code: 'OTTLA_DIGITS_LOST' }]])
})
