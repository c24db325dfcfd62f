// @module-tag slow
import { SchemaRegistryServer } from '@ottla/schema-registry'
import { RegistryClient } from '@ottla/serdes'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { EventReader } from '../testing/event-reader.ts'
import { ofFormat, startKafka, storedIn, type TestKafka, TestProxy } from '../testing/test-proxy.ts'

let kafka: TestKafka
let server: SchemaRegistryServer
let registry: RegistryClient
let proxy: TestProxy

beforeAll(async () => {
  kafka = await startKafka()
  const { clock, logger } = kafka.platform
  server = await SchemaRegistryServer.start({
    client: kafka.client,
    listeners: [{ host: '127.0.0.1', port: 0 }],
    clock,
    logger,
  })
  registry = new RegistryClient({ urls: `http://127.0.0.1:${server.listeners[0]!.port}`, timeoutMs: 60_000 })
  proxy = await TestProxy.start(kafka, { registry })
})

afterAll(async () => {
  await proxy?.stop()
  registry?.close()
  await server?.stop()
  await kafka?.stop()
})

const fields = [
  { name: 'id', type: 'long' },
  { name: 'note', type: ['null', 'string'] },
]
const order = JSON.stringify({ type: 'record', name: 'Order', namespace: 'shop', fields })

it.each([
  ['avro', order, '{"id":9223372036854775807,"note":{"string":"é"}}'],
  ['protobuf', 'syntax = "proto3"; message Order { int64 id = 1; }', '{"id":"9223372036854775807"}'],
  ['jsonschema', '{"type":"object","properties":{"id":{"type":"integer"}}}', '{"id":9223372036854775807}'],
])('writes and reads %s with a schema that it registers', async (format, schema, value) => {
  const produce = (named: string, text: string) =>
    proxy.ask(`POST /topics/${format}`, { body: `{${named},"records":[{"value":${text}}]}`, headers: ofFormat(format) })
  const { value_schema_id: id } = (await produce(`"value_schema":${JSON.stringify(schema)}`, value)).json
  expect((await registry.latest(`${format}-value`)).id).toBe(id)
  expect((await produce(`"value_schema_id":${id}`, value)).json.offsets[0].offset).toBe(1)
  expect((await produce(`"value_schema_id":${id}`, '{"id":"x"}')).json.error_code).toBe(42203)
  expect((await produce('"value_schema":"{"', value)).json.error_code).toBe(42205)
  expect((await storedIn(kafka, format))[0]![1]).toMatch(/^\0\0\0\0/)

  const { base_uri: uri } = (
    await proxy.ask('POST /consumers/g', { body: { format, 'auto.offset.reset': 'smallest' } })
  ).json
  await proxy.ask(`POST ${uri}/assignments`, { body: { partitions: [{ topic: format, partition: 0 }] } })
  expect((await proxy.ask(`GET ${uri}/records?timeout=60000`)).text).toContain(`"value":${value},`)
  const stream = await EventReader.open(`${proxy.url}/topics/${format}/stream?until=end`)
  expect((await stream.recordsUntil('end'))[0]!.text).toContain(`"value":${value},"value_type":"JSON"`)
})

it('returns readable Avro on request, and always filters on the readable form', async () => {
  const amount = { name: 'amount', type: { type: 'bytes', logicalType: 'decimal', precision: 9, scale: 2 } }
  const schema = JSON.stringify({ type: 'record', name: 'Payment', fields: [amount, fields[1]] })
  const records = [9.99, 249.3].map((one) => ({ value: { amount: one, note: 'gift' } }))
  await proxy.ask('POST /topics/payments', { body: { value_schema: schema, records }, headers: ofFormat('avro') })
  const streamed = async (query: Record<string, string>) => {
    const stream = await EventReader.open(`${proxy.url}/topics/payments/stream?until=end&${new URLSearchParams(query)}`)
    return (await stream.recordsUntil('end')).map(({ text }) => /"value":(.*),"value_type"/.exec(text)![1])
  }
  const [filter, readable] = ['value.amount > 100 && value.note.string == "gift"', '{"amount":249.30,"note":"gift"}']
  expect(await streamed({ filter })).toEqual(['{"amount":"ab","note":{"string":"gift"}}'])
  expect(await streamed({ filter, readable: 'true' })).toEqual([readable])
  const body = { format: 'avro', readable: true, 'auto.offset.reset': 'earliest' }
  const { base_uri: uri } = (await proxy.ask('POST /consumers/readable', { body })).json
  await proxy.ask(`POST ${uri}/assignments`, { body: { partitions: [{ topic: 'payments', partition: 0 }] } })
  expect((await proxy.ask(`GET ${uri}/records?timeout=60000`)).text).toContain('{"amount":9.99,"note":"gift"}')
})

it('finds the schema of a v3 record by text, id, version or as the latest', async () => {
  const {
    data: [{ metadata }],
  } = (await proxy.ask('GET /v3/clusters')).json
  const produce = async (value: object) =>
    (
      await proxy.ask(`POST ${metadata.self}/topics/v3/records`, {
        body: { value: { data: { id: 1, note: null }, ...value } },
      })
    ).json
  const first = await produce({ type: 'AVRO', schema: order })
  const expected = { type: 'AVRO', subject: 'v3-value', schema_id: expect.any(Number), schema_version: 1, size: 7 }
  expect(first.value).toEqual(expected)
  expect((await produce({})).value).toEqual(expected)
  expect((await produce({ schema_version: 1 })).value).toEqual(expected)
  expect((await produce({ schema_id: first.value.schema_id })).value).toMatchObject({
    schema_id: first.value.schema_id,
  })
  const byRecord = await produce({ type: 'AVRO', schema: order, subject_name_strategy: 'RECORD_NAME' })
  expect(byRecord.value.subject).toBe('shop.Order')
  expect(await produce({ schema_version: 2 })).toMatchObject({ error_code: 42205 })
  expect(await produce({ type: 'JSON', schema_version: 1 })).toMatchObject({ error_code: 400 })
})

it('writes the Protobuf message type that a request names', async () => {
  const schema =
    'syntax = "proto3"; package shop; message Created { string id = 1; } message Cancelled { string id = 1; }'
  const v2 = (type: string, format = 'protobuf') =>
    proxy.ask('POST /topics/events', {
      body: { value_schema: schema, value_message_type: type, records: [{ value: { id: 'x' } }] },
      headers: ofFormat(format),
    })
  expect((await v2('shop.Cancelled')).status).toBe(200)
  expect((await v2('Paid')).json.message).toContain('no message Paid; it has shop.Created, shop.Cancelled')
  expect((await v2('Cancelled', 'json')).json.message).toContain('value_message_type applies to the protobuf format')

  const cluster = (await proxy.ask('GET /v3/clusters')).json.data[0].cluster_id
  const value = { type: 'PROTOBUF', schema, message_type: 'Cancelled', subject_name_strategy: 'RECORD_NAME' }
  const { json } = await proxy.ask(`POST /v3/clusters/${cluster}/topics/events/records`, {
    body: { value: { ...value, data: { id: 'x' } } },
  })
  expect(json.value.subject).toBe('shop.Cancelled')
  const cancelled = '\x02\x02\n\x01x'
  expect((await storedIn(kafka, 'events')).map(([, stored]) => String(stored).slice(-5))).toEqual([
    cancelled,
    cancelled,
  ])
})
