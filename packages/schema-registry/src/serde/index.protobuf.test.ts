import { create, type DescFile, type DescMessage, fromBinary, type Message } from '@bufbuild/protobuf'
import { fileDesc, type GenMessage, messageDesc } from '@bufbuild/protobuf/codegenv2'
import { file_google_protobuf_timestamp, type Timestamp, timestampFromMs } from '@bufbuild/protobuf/wkt'
import { type Serde, topic } from '@ottla/client'
import { ProtobufSchema } from '@ottla/serdes/schemas'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { startTestRegistry, type TestRegistry } from '../testing/test-registry.ts'
import { protobuf, RegistryClient } from './index.ts'

let server: TestRegistry
let registry: RegistryClient

beforeAll(async () => {
  server = await startTestRegistry()
  registry = new RegistryClient({ urls: server.url })
})

afterAll(async () => {
  registry?.close()
  await server?.stop()
})

/** Builds the descriptor that protoc-gen-es would generate for a file. */
function generated(name: string, text: string, imports: readonly (readonly [DescFile, string])[] = []): DescFile {
  const references = imports
    .filter(([file]) => file !== file_google_protobuf_timestamp)
    .map(([{ proto }, text]) => ({ name: proto.name, subject: '', version: 1, text }))
  const descriptor = Buffer.from(ProtobufSchema.parse(text, references).formatted('serialized')!, 'base64')
  // Replace the descriptor's first field, the file name, which the registry sets to "default".
  const named = Buffer.concat([Buffer.from([0x0a, name.length]), Buffer.from(name), descriptor.subarray(9)])
  return fileDesc(
    named.toString('base64'),
    imports.map(([file]) => file),
  )
}

const moneyText = 'syntax = "proto3"; package shop; message Money { int64 cents = 1; }'
const money = generated('shop/money.proto', moneyText)
const orderText = `syntax = "proto3"; package shop;
  import "shop/money.proto"; import "google/protobuf/timestamp.proto";
  message Customer { string name = 1; }
  message Order { int64 id = 1; Money total = 2; google.protobuf.Timestamp at = 3; map<string, int32> counts = 4;
    message Line { string product = 1; } repeated Line lines = 5; oneof how { string card = 6; bool cash = 7; } }`
const orders = generated('shop/order.proto', orderText, [
  [money, moneyText],
  [file_google_protobuf_timestamp, ''],
])
type Order = Message<'shop.Order'> & {
  id: bigint
  total?: { cents: bigint }
  at?: Timestamp
  lines: { product: string }[]
}
const CustomerSchema: GenMessage<Message<'shop.Customer'> & { name: string }> = messageDesc(orders, 0)
const OrderSchema: GenMessage<Order> = messageDesc(orders, 1)
const LineSchema: DescMessage = messageDesc(orders, 1, 0)

const contextOf = (topic: string) => ({ topic, part: 'value' }) as const
const write = async <T>(serde: Serde<T>, topic: string, value: T) =>
  (await serde.serialize(value, contextOf(topic), [])) as Uint8Array

it('round-trips generated types through a topic, and registers their file with its imports', async () => {
  const value = protobuf({ registry, schema: OrderSchema })
  const sent = create(OrderSchema, { id: 2n ** 62n + 1n, total: { cents: 5n } as never, at: timestampFromMs(7) })
  const producer = server.client.producer()
  await producer.send(topic('orders', { value }), { value: sent })
  await producer.close()
  for await (const record of server.client.consumer({
    groupId: 'g',
    topics: [topic('orders', { value })],
    autoOffsetReset: 'earliest',
  })) {
    expect(record.value).toEqual(sent)
    break
  }
  const { schema, references } = await registry.latest('orders-value')
  expect(references).toEqual([{ name: 'shop/money.proto', subject: 'shop/money.proto', version: 1 }])
  expect(schema).toContain('.shop.Money total = 2')
  // A serde without generated types reads with the registry's schema.
  const any = protobuf({ registry })
  const read = await any.deserialize(await write(value, 'orders', sent), contextOf('orders'), [])
  expect(read).toMatchObject({ $typeName: 'shop.Order', id: 2n ** 62n + 1n, total: { cents: 5n } })
})

it('writes the message indexes that identify the type within its file', async () => {
  const serde = protobuf({ registry, schema: [CustomerSchema, OrderSchema, LineSchema] })
  const bytes = [
    await write(serde, 'places', create(CustomerSchema, { name: 'ann' })),
    await write(serde, 'places', create(OrderSchema, { id: 3n })),
    await write(serde, 'places', create(LineSchema, { product: 'tea' } as never)),
  ]
  const ends = bytes.map((one) => Buffer.from(one.subarray(5)).toString('hex'))
  expect(ends).toEqual(['000a03616e6e', '02020803', '0402000a03746561'])
  const read = await Promise.all(bytes.map((one) => serde.deserialize(one, contextOf('places'), [])))
  expect(read.map(({ $typeName }) => $typeName)).toEqual(['shop.Customer', 'shop.Order', 'shop.Order.Line'])
  const ordersAlone = protobuf({ registry, schema: OrderSchema })
  await expect((async () => ordersAlone.deserialize(bytes[0]!, contextOf('places'), []))()).rejects.toThrow(
    'a shop.Customer is not among the messages of this serde: shop.Order',
  )
  expect(await write(serde, 'places', { name: 'ann' } as never).catch(String)).toContain('does not say which message')
})

it('writes plain objects with a schema string, and rejects unknown fields', async () => {
  const schema = 'syntax = "proto3"; message Point { int32 x_axis = 1; repeated Point more = 2; } message Other {}'
  const serde = protobuf<object>({ registry, schema })
  const bytes = await write(serde, 'points', { xAxis: 1, more: [{ xAxis: 2 }] })
  expect(Buffer.from(bytes.subarray(5)).toString('hex')).toBe('00080112020802')
  expect(serde.serialize({ xAxis: 1, more: [{ xAxis: 2 }] }, contextOf('points'), [])).toEqual(bytes)
  expect(await serde.deserialize(bytes, contextOf('points'), [])).toMatchObject({ xAxis: 1, more: [{ xAxis: 2 }] })
  const wrong = (value: object) => () => serde.serialize(value, contextOf('points'), [])
  expect(wrong({ x_axis: 1 })).toThrow('Point has no field x_axis; it has xAxis, more')
  expect(wrong({ more: [{ y: 1 }] })).toThrow('Point has no field y')
  expect(wrong({ xAxis: 'one' })).toThrow('Point.x_axis')
  const other = protobuf<object>({ registry, schema, message: 'Other' })
  expect(Buffer.from((await write(other, 'points', {})).subarray(5)).toString('hex')).toBe('0202')
  const none = protobuf<object>({ registry, schema, message: 'None' })
  await expect(write(none, 'points', {})).rejects.toThrow('has no message None; it has Point, Other')
})

it("writes with the subject's latest schema if the serde has none", async () => {
  await registry.register('newest-value', { schemaType: 'PROTOBUF', schema: 'message A { optional int32 b = 1; }' })
  const bytes = await write(protobuf<object>({ registry }), 'newest', { b: 3 })
  expect(Buffer.from(bytes.subarray(5)).toString('hex')).toBe('000803')
})

it('puts the schema GUID and the message indexes in a header', async () => {
  const serde = protobuf({ registry, schema: OrderSchema, schemaIdIn: 'header' })
  const headers = [{ key: '__value_schema_id', value: Buffer.from('of another record') }]
  const bytes = (await serde.serialize(create(OrderSchema, { id: 3n }), contextOf('headers'), headers)) as Uint8Array
  expect(fromBinary(OrderSchema, bytes).id).toBe(3n)
  const guid = (await registry.latest('headers-value')).guid!.replaceAll('-', '')
  expect(headers.map(({ key, value }) => [key, value.toString('hex')])).toEqual([
    ['__value_schema_id', `01${guid}0202`],
  ])
  expect(await serde.deserialize(bytes, contextOf('headers'), headers)).toMatchObject({ id: 3n })
})

it('rejects corrupt data and unknown message indexes', async () => {
  const serde = protobuf({ registry, schema: OrderSchema })
  const prefix = Buffer.from((await write(serde, 'damaged', create(OrderSchema))).subarray(0, 5)).toString('hex')
  const read = async (hex: string) => serde.deserialize(Buffer.from(hex, 'hex'), contextOf('damaged'), [])
  await expect(read(`${prefix}0212`)).rejects.toThrow('message 9')
  await expect(read(`${prefix}01`)).rejects.toThrow('no valid Protobuf message index')
  await expect(read(`${prefix}02022a7f`)).rejects.toThrow()
})

it.each([false, true])(
  'writes the index that a nested message has in the registry (normalize: %s)',
  async (normalize) => {
    const entry = 'message MEntry { option map_entry = true; string key = 1; string value = 2; }'
    const text = `syntax = "proto3"; message A { repeated MEntry m = 1; ${entry} message B { int32 b = 1; } message C {} }`
    const schema = ProtobufSchema.parse(text).descriptor().messages[0]!.nestedMessages[0]!
    const context = { topic: `nested-${normalize}`, part: 'value' } as const
    const serde = protobuf({ registry, schema, normalize })
    const bytes = (await serde.serialize(create(schema, { b: 1 }), context, [])) as Uint8Array
    expect([...bytes.subarray(5, 8)]).toEqual([4, 0, normalize ? 0 : 2])
    expect(await protobuf({ registry }).deserialize(bytes, context, [])).toEqual({ $typeName: 'A.B', b: 1 })
  },
)
