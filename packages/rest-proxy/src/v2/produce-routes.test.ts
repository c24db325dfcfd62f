import { afterAll, beforeAll, expect, it } from 'vitest'
import { ofFormat, startKafka, storedIn, type TestKafka, TestProxy } from '../testing/test-proxy.ts'

let kafka: TestKafka
let proxy: TestProxy

beforeAll(async () => {
  kafka = await startKafka()
  proxy = await TestProxy.start(kafka, { limits: { bodyBytes: 2_000_000 } })
})

afterAll(async () => {
  await proxy?.stop()
  await kafka?.stop()
})

const produce = (path: string, format: string, body: unknown) =>
  proxy.ask(`POST /topics/${path}`, { body, headers: ofFormat(format) })

it('writes binary records to an auto-created topic, and returns their offsets', async () => {
  const records = [{ key: 'a2V5', value: 'dmFsdWU=' }, { value: '' }, { key: 'a2V5', value: null }]
  const answer = await produce('binary', 'binary', { records })
  expect(answer.headers['content-type']).toBe('application/vnd.kafka.v2+json')
  expect(answer.json).toEqual({
    offsets: [0, 1, 2].map((offset) => ({ partition: 0, offset, error_code: null, error: null })),
    key_schema_id: null,
    value_schema_id: null,
  })
  expect(await storedIn(kafka, 'binary')).toEqual([
    ['key', 'value'],
    [null, ''],
    ['key', null],
  ])
})

it('keeps all digits of numbers, and normalizes equal JSON to equal bytes', async () => {
  const body =
    '\uFEFF{ "records": [ {"key": { "a": "\\u00e9 \\/" }, "value": {"id": 9223372036854775807, "n": 1.0, "t": "é\\n"}} ] }'
  expect((await produce('json', 'json', body)).status).toBe(200)
  expect(await storedIn(kafka, 'json')).toEqual([['{"a":"é /"}', '{"id":9223372036854775807,"n":1.0,"t":"é\\n"}']])
})

it('writes to the partition of the path or of the record', async () => {
  await kafka.client.admin.createTopic({ name: 'placed', partitions: 3 })
  await produce('placed/partitions/2', 'text', { records: [{ value: 'by path' }] })
  await produce('placed', 'text', { records: [{ value: 'by record', partition: 1 }] })
  expect(await storedIn(kafka, 'placed', 2)).toEqual([[null, 'by path']])
  expect(await storedIn(kafka, 'placed', 1)).toEqual([[null, 'by record']])
  expect((await proxy.ask('GET /topics/placed/partitions/2/offsets')).json).toEqual({
    beginning_offset: 0,
    end_offset: 1,
  })
})

it('writes nothing of a request with one bad record, and names that record', async () => {
  await kafka.client.admin.createTopic({ name: 'checked' })
  const toHttpError = async (format: string, second: object) =>
    (await produce('checked', format, { records: [{ value: null }, second] })).json
  expect(await toHttpError('binary', { value: 'not base64!' })).toEqual({
    error_code: 422,
    message: 'records[1].value is not valid base64',
  })
  expect(await toHttpError('json', { vaule: 1 })).toEqual({
    error_code: 422,
    message: 'records[1]: Unrecognized key: "vaule"',
  })
  expect(await toHttpError('json', { value: 1, partition: 5 })).toMatchObject({ error_code: 40402 })
  expect(await toHttpError('avro', { value: 1 })).toMatchObject({ error_code: 42202 })
  expect(await storedIn(kafka, 'checked')).toEqual([])
})

it('rejects unreadable bodies and explains why', async () => {
  const statusOf = async (body: unknown, format = 'json') => {
    const { status, json } = await produce('checked', format, body)
    return `${status} ${json.message}`
  }
  expect(await statusOf('{"records": [')).toMatch(/^400 the body is not valid JSON/)
  expect(await statusOf(Buffer.from('{"records":[]}', 'utf16le'))).toBe('400 the body is not encoded in UTF-8')
  expect(await statusOf({ records: [] })).toMatch(/^422 records: /)
  expect(await statusOf({ records: [{ headers: Array(200_000).fill(0) }] })).toMatch(/^413 .* entries in its lists/)
  expect(await statusOf({ records: [{}] }, 'xml')).toMatch(/^415 Content-Type has to name the format/)
  expect(await statusOf({ records: [{ value: 'x'.repeat(2_000_000) }] })).toBe(
    '413 the body is larger than 2000000 bytes',
  )
})

it("reports the broker's error for each rejected record", async () => {
  await kafka.client.admin.createTopic({ name: 'small', partitions: 2, configs: { 'max.message.bytes': '1000' } })
  const records = [
    { value: 'fits', partition: 0 },
    { value: 'x'.repeat(2_000), partition: 1 },
  ]
  expect((await produce('small', 'text', { records })).json.offsets).toMatchObject([
    { partition: 0, offset: 0, error_code: null },
    { partition: null, offset: null, error_code: 50002, error: expect.any(String) },
  ])
})

it("accepts a request that offers an HTTP/2 upgrade, as Java's client does", async () => {
  const headers = { ...ofFormat('text'), connection: 'Upgrade, HTTP2-Settings', upgrade: 'h2c', 'http2-settings': '' }
  await proxy.ask('POST /topics/java', { body: { records: [{ value: 'hello' }] }, headers })
  expect(await storedIn(kafka, 'java')).toEqual([[null, 'hello']])
})

it('describes topics, partitions and brokers', async () => {
  await kafka.client.admin.createTopic({ name: 'described', configs: { 'retention.ms': '5000' } })
  const { brokers } = (await proxy.ask('GET /brokers')).json
  const partition = {
    partition: 0,
    leader: brokers[0],
    replicas: [{ broker: brokers[0], leader: true, in_sync: true }],
  }
  expect((await proxy.ask('GET /topics/')).json).toContain('described')
  expect((await proxy.ask('GET /topics/described')).json).toMatchObject({
    name: 'described',
    configs: { 'retention.ms': '5000' },
    partitions: [partition],
  })
  expect((await proxy.ask('GET /topics/described/partitions/0')).json).toEqual(partition)
  expect((await proxy.ask('GET /topics/described/partitions/1')).json.error_code).toBe(40402)
  expect((await proxy.ask('GET /topics/missing')).json.error_code).toBe(40401)
})

it('names the setting and the flag for a missing registry', async () => {
  const { json } = await produce('numbers', 'avro', { value_schema: '"int"', records: [{ value: 1 }] })
  expect(json.message).toContain('schema.registry.url or --registry')
})
