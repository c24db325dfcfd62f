import { createServer } from 'node:http'
import type { Serde } from '@ottla/client'
import { listenLocally } from '@ottla/platform/testing'
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { avro, jsonSchema, protobuf, RegistryClient } from './index.ts'

const schemas: { readonly id: number; readonly schema: string; readonly subject: string | undefined }[] = []
/** A fake registry. A subject's latest version is its first, as for an application that started before the others. */
const server = createServer(async (request, response) => {
  const [, , subject, id] = request.url!.split(/[/?]/)
  let found = schemas.find((one) => (subject === 'ids' ? one.id === Number(id) : one.subject === subject))
  if (request.method === 'POST') {
    const body = JSON.parse(Buffer.concat(await request.toArray()).toString()) as { schema: string }
    found = schemas.find((one) => one.schema === body.schema) ?? { ...body, subject, id: schemas.length + 1 }
    schemas.push(found)
  }
  response.end(JSON.stringify(found))
})
let options: { readonly registry: RegistryClient; readonly subjects: 'TopicName' }

beforeAll(async () => {
  const registry = new RegistryClient({ urls: `http://127.0.0.1:${await listenLocally(server)}` })
  options = { registry, subjects: 'TopicName' }
})

afterAll(() => {
  options.registry.close()
  server.close()
})

async function roundTrip(writer: Serde<unknown>, value: unknown, topic = 'orders', reader = writer) {
  const context = { topic, part: 'value', isInternal: true } as const
  return (await reader.deserialize((await writer.serialize(value, context, [])) as Uint8Array, context, [])) as object
}

const record = (name: string, ...fields: object[]) => ({ type: 'record', name, fields })
const proto = (text: string) => protobuf<unknown>({ ...options, schema: `syntax = "proto3"; ${text}` })

it('writes a value as it was before the schema was fetched', async () => {
  for (const serde of [
    avro({ ...options, schema: record('Order', { name: 'id', type: 'int' }) }),
    jsonSchema({ ...options, schema: { type: 'object' } }),
    proto('message Order { int32 id = 1; }'),
  ]) {
    const value = { id: 1 }
    const [written, copy] = [roundTrip(serde, value), serde.copyValue?.(value)]
    value.id = 2
    expect([await written, copy]).toMatchObject([{ id: 1 }, { id: 1 }])
  }
})

describe('a Protobuf value', () => {
  let serde: Serde<unknown>
  let empty: object
  beforeAll(async () => {
    serde = proto(`import "google/protobuf/timestamp.proto"; import "google/protobuf/struct.proto";
      message Order {
        string note = 1; optional string coupon = 2; double total = 3; bool paid = 4; bytes hash = 5; Card backup = 6;
        repeated string tags = 7; map<string, int32> counts = 8; oneof payment { Card card = 9; string gift_code = 10; }
        google.protobuf.Timestamp at = 11; google.protobuf.Struct extra = 12;
      }
      message Card { string last_four = 1; }`)
    empty = await roundTrip(serde, {})
  })

  it.each([
    [{ note: undefined, coupon: null, total: undefined, backup: null }, {}],
    [{ at: new Date(1_500) }, { at: { $typeName: 'google.protobuf.Timestamp', seconds: 1n, nanos: 5e8 } }],
    [{ counts: new Map([['pen', 2]]) }, { counts: { pen: 2 } }],
    [{ tags: new Set(['gift']) }, { tags: ['gift'] }],
    [{ extra: { at: [new Date(0)] } }, { extra: { at: ['1970-01-01T00:00:00.000Z'] } }],
    [{ backup: { lastFour: '4242' } }, { backup: { $typeName: 'Card', lastFour: '4242' } }],
    [
      { note: 5, total: '1.5', paid: 1 },
      { note: '5', total: 1.5, paid: true },
    ],
  ])('keeps the meaning of %o', async (fields, expected) => {
    for (const base of [{}, empty, { $typeName: 'Order' }]) {
      expect(await roundTrip(serde, { ...base, ...fields })).toEqual({ ...empty, ...expected })
    }
  })

  it.each([
    [{ payment: { giftCode: 'x' } }, 'cases card, giftCode'],
    [{ payment: { case: 'gift_code', value: 'x' } }, 'cases card, giftCode'],
    [{ payment: { case: 'card', value: { last_four: '4242' } } }, 'no field last_four'],
    [{ at: { second: 5 } }, 'no field second'],
    [{ backup: Promise.resolve({}) }, 'Promise'],
    [{ tags: 'gift' }, 'Order.tags'],
    [{ tags: [null] }, 'Order.tags'],
    [{ note: {} }, 'Order.note'],
    [{ paid: 'false' }, 'Order.paid'],
    [{ total: '1,5' }, 'Order.total'],
    [{ hash: Float32Array.of(0.5) }, 'Order.hash'],
    [{ extra: { id: 7n } }, 'Order.extra'],
  ])('is rejected with %o', async (fields, message) => {
    for (const base of [{}, empty]) await expect(roundTrip(serde, { ...base, ...fields })).rejects.toThrow(message)
  })

  it('is rejected if it was read before a field was renamed', async () => {
    const old = await roundTrip(proto('message Order { string remark = 1; }'), { remark: 'fragile' })
    await expect(roundTrip(serde, old)).rejects.toThrow('no field remark')
  })
})

it('does not replace an Avro record by the defaults of its fields', async () => {
  const address = record('shop.Address', { name: 'city', type: ['null', 'string'], default: null })
  const schema = record('Order', { name: 'to', type: ['null', 'string', address] })
  const serde = avro({ ...options, schema, unknownProperties: 'ignore' })
  const to = { city: 'Oslo' }
  expect(await roundTrip(serde, { to: { 'shop.Address': to } })).toEqual({ to })
  expect(await roundTrip(serde, { to: { string: 'Oslo' } })).toEqual({ to: 'Oslo' })
  expect(await roundTrip(serde, { to: { ...to, string: 'ignored' } })).toEqual({ to })
  await expect(roundTrip(serde, { to: Promise.resolve(to) })).rejects.toThrow('not a valid shop.Address')
})

describe('a serde without a schema keeps a newer field in an internal topic', () => {
  it('if another field is rounded', async () => {
    const version = (...more: object[]) =>
      avro({ ...options, schema: record('Sale', { name: 'total', type: 'float' }, ...more) })
    const serde = avro(options)
    await roundTrip(version(), { total: 1 }, 'sales', serde)
    const sale = await roundTrip(version({ name: 'shop', type: 'string' }), { total: 1, shop: 'web' }, 'sales', serde)
    expect(await roundTrip(serde, { ...sale, total: 0.1 }, 'sales')).toEqual({ total: Math.fround(0.1), shop: 'web' })
  })

  it('and warns only of a property that no version has', async () => {
    const warn = vi.spyOn(process, 'emitWarning').mockReturnValue()
    onTestFinished(() => warn.mockRestore())
    const version = (...names: string[]) =>
      avro({ ...options, schema: record('Visit', ...names.map((name) => ({ name, type: 'string' }))) })
    const serde = avro(options)
    await roundTrip(version('page'), { page: 'a' }, 'visits', serde)
    const visit = await roundTrip(version('page', 'user'), { page: 'a', user: 'ann' }, 'visits', serde)
    expect(await roundTrip(serde, visit, 'visits')).toEqual(visit)
    expect(warn).not.toHaveBeenCalled()
    expect(await roundTrip(serde, { ...visit, city: 'Oslo' }, 'visits')).toEqual(visit)
    expect(warn.mock.calls).toEqual([[expect.stringContaining('Visit has no field city'), expect.anything()]])
  })

  it('for each message of a Protobuf schema', async () => {
    const version = (fields: string) => proto(`message Paid { ${fields} } message Sent { ${fields} }`)
    const serde = protobuf<unknown>(options)
    await roundTrip(version('int32 id = 1;'), {}, 'events', serde)
    const newer = version('int32 id = 1; string shop = 2;')
    for (const $typeName of ['Paid', 'Sent']) {
      const event = await roundTrip(newer, { $typeName, id: 1, shop: 'web' }, 'events', serde)
      expect(await roundTrip(serde, event, 'events')).toEqual(event)
    }
  })
})
