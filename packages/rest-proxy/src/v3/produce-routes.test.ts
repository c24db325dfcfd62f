import { once } from 'node:events'
import { type IncomingMessage, request } from 'node:http'
import { createInterface } from 'node:readline'
import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { startKafka, storedIn, type TestKafka, TestProxy } from '../testing/test-proxy.ts'

let kafka: TestKafka
let proxy: TestProxy
let topics: string

beforeAll(async () => {
  kafka = await startKafka()
  proxy = await TestProxy.start(kafka, { limits: { heldBodyBytes: 2_000_000 } })
  topics = (await proxy.ask('GET /v3/clusters')).json.data[0].topics.related
})

afterAll(async () => {
  await proxy?.stop()
  await kafka?.stop()
})

const text = (data: string) => JSON.stringify({ value: { type: 'STRING', data } })
const reportsIn = (answer: string) =>
  answer
    .trim()
    .split('\r\n')
    .map((line) => JSON.parse(line))

it('reports the time that the broker has stored, in a topic with LogAppendTime', async () => {
  await kafka.client.admin.createTopic({ name: 'stamped', configs: { 'message.timestamp.type': 'LogAppendTime' } })
  const { json } = await proxy.ask(`POST ${topics}/stamped/records`, { body: '{"timestamp":"2021-02-05T19:14:42Z"}' })
  const stored: string[] = []
  for await (const { timestampMs } of kafka.client.read({ topic: 'stamped', partition: 0, from: 0, until: 1 })) {
    stored.push(new Date(timestampMs).toISOString())
  }
  expect(stored).toEqual([json.timestamp])
})

it('writes one record with headers and a time, and reports on it', async () => {
  const body = `{"key":{"type":"BINARY","data":"a2V5"},"value":{"type":"JSON","data":{"id": 9007199254740993}},
    "headers":[{"name":"from","value":"aHR0cA=="}],"timestamp":"2021-02-05T19:14:42Z","partition_id":0}`
  expect((await proxy.ask(`POST ${topics}/one/records`, { body })).json).toEqual({
    error_code: 200,
    cluster_id: kafka.client.metadata.clusterId,
    topic_name: 'one',
    partition_id: 0,
    offset: 0,
    timestamp: '2021-02-05T19:14:42.000Z',
    key: { type: 'BINARY', size: 3 },
    value: { type: 'JSON', size: 23 },
  })
  expect(await storedIn(kafka, 'one')).toEqual([['key', '{"id":9007199254740993}']])
  for await (const { headers, timestampMs } of kafka.client.read({ topic: 'one', partition: 0, from: 0, until: 1 })) {
    expect([headers[0]!.key, Buffer.from(headers[0]!.value!).toString(), timestampMs]).toEqual([
      'from',
      'http',
      1612552482000,
    ])
  }
})

it('reports each record while the request is open, and continues after an invalid one', async () => {
  const sending = request(`${topics}/open/records`, { method: 'POST', agent: false })
  sending.write(text('first'))
  const [response] = (await once(sending, 'response')) as [IncomingMessage]
  const lines = createInterface(response)[Symbol.asyncIterator]()
  const next = async () => JSON.parse((await lines.next()).value!)
  expect(await next()).toMatchObject({ error_code: 200, offset: 0 })
  sending.write(`{"value":{"type":"BINARY","data":"!"}}\n${text('second')}`)
  expect(await next()).toEqual({ error_code: 400, message: 'value.data is not valid base64' })
  expect(await next()).toMatchObject({ error_code: 200, offset: 1 })
  sending.end('{"value":')
  expect(await next()).toEqual({ error_code: 400, message: 'the body ends in the middle of a record' })
  expect((await lines.next()).done).toBe(true)
})

it('keeps the order of a stream that is larger than its buffer', async () => {
  const values = Array.from({ length: 3_000 }, (_, index) => String(index).padEnd(1_000))
  const reports = reportsIn((await proxy.ask(`POST ${topics}/long/records`, { body: values.map(text).join('') })).text)
  expect(reports.map(({ offset }) => offset)).toEqual(values.map((_, index) => index))
  expect((await storedIn(kafka, 'long')).map(([, value]) => value)).toEqual(values)
})

it('rejects a body while the body quota is used up, and releases the quota of an aborted request', async () => {
  await kafka.client.admin.createTopic({ name: 'broken' })
  const probe = async () => (await proxy.ask('GET /', { body: Buffer.alloc(1_000_000, ' ') })).status
  for (const path of [`${topics}/broken/records`, `${topics}/broken/records:batch`]) {
    // The `probe` request may take the memory quota first. The proxy then rejects the large request, so try again.
    const holder = await vi.waitFor(async () => {
      const holding = request(path, { method: 'POST', agent: false }).on('error', () => {})
      await new Promise((resolve) => holding.write(`{"value":"${'x'.repeat(1_500_000)}`, resolve))
      for (let attempt = 0; attempt < 10; attempt += 1) if ((await probe()) === 429) return holding
      holding.destroy()
      throw new Error('the request holds no memory')
    }, 120_000)
    holder.destroy()
    await vi.waitFor(async () => expect(await probe()).toBe(200), 120_000)
  }
})

it('sorts the entries of a batch into successes and failures', async () => {
  const entries = [
    { id: 'good', value: { type: 'STRING', data: 'a' } },
    { id: 'bad', partition_id: 7 },
  ]
  const answer = await proxy.ask(`POST ${topics}/batch/records:batch`, { body: { entries } })
  expect(answer.status).toBe(207)
  expect(answer.json).toMatchObject({
    successes: [{ id: 'good', offset: 0 }],
    failures: [{ id: 'bad', error_code: 40402 }],
  })
})
