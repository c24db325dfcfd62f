import { expect, it } from 'vitest'
import { JsonRecords } from '../json-records/json-records.ts'
import { RegistryClient, type SchemaText } from '../serde/registry-client.ts'
import { createSamples } from './samples.ts'

// The schemas in these tests have no references, so this client never sends a request.
const registry = new RegistryClient({ urls: 'http://127.0.0.1:1' })

async function writableSamples(schema: SchemaText) {
  const samples = await createSamples(schema, registry)
  for (const { messageType, text } of samples) {
    const write = await new JsonRecords(registry).writer({ ...schema, id: 1 }, messageType)
    expect(write(text).length).toBeGreaterThan(5)
  }
  return samples.map(({ messageType, text }) => ({ messageType, value: JSON.parse(text) }))
}

it('creates a valid Avro record for a recursive schema with logical types', async () => {
  const fields = Object.entries({
    id: { type: 'string', logicalType: 'uuid' },
    at: { type: 'long', logicalType: 'timestamp-micros' },
    amount: { type: 'bytes', logicalType: 'decimal', precision: 9, scale: 2 },
    state: { type: 'enum', name: 'State', symbols: ['OPEN', 'PAID'] },
    hash: { type: 'fixed', name: 'Hash', size: 4 },
    note: ['null', 'string'],
    day: { type: 'int', logicalType: 'date' },
    opens: { type: 'int', logicalType: 'time-millis' },
    local: { type: 'long', logicalType: 'local-timestamp-nanos' },
    payer: ['null', 'long', 'string'],
    parent: ['null', 'Order'],
    parts: { type: 'array', items: 'Order' },
    counts: { type: 'map', values: 'long' },
  }).map(([name, type]) => ({ name, type }))
  const [sample] = await writableSamples({ schema: JSON.stringify({ type: 'record', name: 'Order', fields }) })
  expect(sample!.value).toMatchObject({
    state: 'OPEN',
    amount: 0,
    at: expect.stringMatching(/^20.*Z$/),
    note: '',
    payer: { long: 0 },
    parent: null,
    parts: [],
    counts: { key: 0 },
  })
})

it('creates a sample of each Protobuf message', async () => {
  const schema = `syntax = "proto3"; package shop;
    import "google/protobuf/timestamp.proto"; import "google/protobuf/wrappers.proto";
    message Order { int64 order_id = 1; google.protobuf.Timestamp at = 2; google.protobuf.StringValue note = 3; Order parent = 4;
      map<int32, Refund> refunds = 5; oneof payment { string card = 6; bool cash = 7; } }
    message Refund { enum Reason { OTHER = 0; } repeated Reason reasons = 1; }`
  const [order, refund] = await writableSamples({ schema, schemaType: 'PROTOBUF' })
  expect(order!.value).toEqual({
    orderId: 0,
    at: expect.any(String),
    note: '',
    refunds: { 0: refund!.value },
    card: '',
  })
  expect(refund).toEqual({ messageType: 'shop.Refund', value: { reasons: ['OTHER'] } })
})

it('creates a value that is valid for a JSON Schema with references and limits', async () => {
  const schema = {
    type: 'object',
    required: ['id', 'total', 'customer'],
    properties: {
      id: { type: 'string', minLength: 2 },
      total: { type: 'number', exclusiveMinimum: 0 },
      note: { oneOf: [{ type: 'null' }, { type: 'string' }] },
      customer: { $ref: '#/definitions/customer' },
      parts: { type: 'array', items: { $ref: '#' } },
    },
    definitions: { customer: { allOf: [{ properties: { tier: { enum: ['gold'] } } }] } },
  }
  const [sample] = await writableSamples({ schema: JSON.stringify(schema), schemaType: 'JSON' })
  expect(sample!.value).toEqual({ id: 'xx', total: 1, note: '', customer: { tier: 'gold' }, parts: [] })
})

it('stays small for a schema that expands exponentially', async () => {
  let type: unknown = { type: 'record', name: 'R0', fields: [] }
  for (let level = 1; level <= 28; level += 1) {
    type = {
      type: 'record',
      name: `R${level}`,
      fields: [
        { name: 'a', type },
        { name: 'b', type: `R${level - 1}` },
      ],
    }
  }
  const [sample] = await createSamples({ schema: JSON.stringify(type) }, registry)
  expect(sample!.text.length).toBeLessThan(1_000_000)
})
