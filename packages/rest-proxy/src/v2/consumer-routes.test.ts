import { once } from 'node:events'
import { request } from 'node:http'
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest'
import { startKafka, type TestKafka, TestProxy } from '../testing/test-proxy.ts'

const PATIENCE = { timeout: 60_000, interval: 20 }

let kafka: TestKafka
let proxy: TestProxy

beforeAll(async () => {
  kafka = await startKafka()
  proxy = await TestProxy.start(kafka, { consumer: { 'heartbeat.interval.ms': 100 } })
})

afterAll(async () => {
  await proxy?.stop()
  await kafka?.stop()
})

async function topicWith(name: string, values: readonly string[], partitions = 1): Promise<void> {
  await kafka.client.admin.createTopic({ name, partitions })
  await kafka.client.produce(
    name,
    values.map((value, index) => ({ value, partition: index % partitions })),
  )
}

async function instanceOf(group: string, settings: object = {}, of = proxy): Promise<string> {
  const body = { format: 'text', 'auto.offset.reset': 'earliest', ...settings }
  return (await of.ask(`POST /consumers/${group}`, { body })).json.base_uri
}

async function subscribed(group: string, settings: object = {}): Promise<string> {
  const uri = await instanceOf(group, settings)
  expect((await proxy.ask(`POST ${uri}/subscription`, { body: { topics: [group] } })).status).toBe(204)
  return uri
}

async function valuesOf(uri: string, query = 'timeout=60000'): Promise<unknown[]> {
  const { json, status, text } = await proxy.ask(`GET ${uri}/records?${query}`)
  expect(status, text).toBe(200)
  return json.map(({ value }: { value: unknown }) => value)
}

const committedOf = async (group: string) =>
  (await kafka.client.admin.groups.committed(group)).map(({ offset }) => offset)

it('reads JSON without losing digits, and commits the returned records', async () => {
  await topicWith('whole', ['{"id":\n9007199254740993}', '"two"'])
  const uri = await subscribed('whole', { name: 'a b', format: 'json', 'auto.commit.enable': 'false' })
  expect(uri).toBe(`${proxy.url}/consumers/whole/instances/a%20b`)
  const answer = await proxy.ask(`GET ${uri}/records?timeout=60000`, {
    headers: { accept: 'application/vnd.kafka.json.v2+json' },
  })
  expect(answer.headers['content-type']).toBe('application/vnd.kafka.json.v2+json')
  expect(answer.text).toContain(
    '{"topic":"whole","key":null,"value":{"id": 9007199254740993},"partition":0,"offset":0}',
  )
  expect(await committedOf('whole')).toEqual([])
  expect((await proxy.ask(`POST ${uri}/offsets`)).status).toBe(200)
  const partitions = [{ topic: 'whole', partition: 0 }]
  expect((await proxy.ask(`GET ${uri}/offsets`, { body: { partitions } })).json).toEqual({
    offsets: [{ ...partitions[0], offset: 2, metadata: '' }],
  })
  await proxy.ask(`POST ${uri}/offsets`, { body: { offsets: [{ ...partitions[0], offset: 0 }] } })
  expect(await committedOf('whole')).toEqual([1])
  expect((await proxy.ask(`GET ${uri}/assignments`)).json).toEqual({ partitions })
  expect((await proxy.ask(`DELETE ${uri}`)).status).toBe(204)
  expect(await committedOf('whole')).toEqual([1])
  expect((await proxy.ask(`GET ${uri}/records`)).json.error_code).toBe(40403)
})

it('commits no record that max_bytes has held back', async () => {
  await topicWith('held', ['aaaa', 'bbbb', 'cccc', 'dddd'])
  const uri = await subscribed('held')
  expect(await valuesOf(uri, 'timeout=60000&max_bytes=9')).toEqual(['aaaa', 'bbbb'])
  expect(await valuesOf(uri, 'max_bytes=1')).toEqual(['cccc'])
  await proxy.ask(`DELETE ${uri}`)
  expect(await committedOf('held')).toEqual([3])
})

it('delivers each record once while a second instance takes over a partition', async () => {
  await topicWith('shared', ['0', '1', '2', '3'], 2)
  const first = await subscribed('shared')
  const seen = await valuesOf(first, 'timeout=60000&max_bytes=1')
  const second = await subscribed('shared')
  await vi.waitFor(async () => {
    for (const uri of [second, first]) seen.push(...(await valuesOf(uri, 'timeout=50')))
    expect((await proxy.ask(`GET ${second}/assignments`)).json.partitions).toHaveLength(1)
  }, PATIENCE)
  await kafka.client.produce(
    'shared',
    [0, 1].map((partition) => ({ value: `new ${partition}`, partition })),
  )
  await vi.waitFor(async () => {
    for (const uri of [second, first]) seen.push(...(await valuesOf(uri, 'timeout=50')))
    expect(seen).toEqual(expect.arrayContaining(['new 0', 'new 1']))
  }, PATIENCE)
  expect(seen.sort()).toEqual(['0', '1', '2', '3', 'new 0', 'new 1'])
})

it('seeks in partitions that were assigned by hand', async () => {
  await kafka.client.admin.createTopic({ name: 'sought', configs: { 'retention.ms': '-1' } })
  await kafka.client.produce(
    'sought',
    ['a', 'b', 'c'].map((value, index) => ({ value, timestampMs: 1000 * (index + 1) })),
  )
  const uri = await instanceOf('sought')
  const place = { topic: 'sought', partition: 0 }
  const post = async (path: string, body: object) => (await proxy.ask(`POST ${uri}/${path}`, { body })).status
  expect(await post('positions', { offsets: [{ ...place, offset: 1 }] })).toBe(409)
  expect(await post('assignments', { partitions: [{ ...place, partition: 1 }] })).toBe(404)
  expect(await post('assignments', { partitions: [place] })).toBe(204)
  expect(await post('subscription', { topics: ['sought'] })).toBe(409)
  await post('positions', { offsets: [{ ...place, offset: 1 }] })
  expect(await valuesOf(uri, 'timeout=60000&max_bytes=1')).toEqual(['b'])
  await post('positions/beginning', { partitions: [place] })
  expect(await valuesOf(uri)).toEqual(['a', 'b', 'c'])
  await post('positions', { timestamps: [{ ...place, timestamp: '1970-01-01T00:00:02.500Z' }] })
  expect(await valuesOf(uri)).toEqual(['c'])
  await post('positions/beginning', { partitions: [place] })
  await post('positions/end', { partitions: [place] })
  expect(await valuesOf(uri, 'timeout=50')).toEqual([])
  await proxy.ask(`DELETE ${uri}/subscription`)
  expect(await post('subscription', { topics: ['sought'] })).toBe(204)
})

it('stops at a record of another format, and explains how to skip it', async () => {
  await topicWith('mixed', ['1', 'not JSON', '3'])
  const uri = await subscribed('mixed', { format: 'JSON' })
  expect(await valuesOf(uri)).toEqual([1])
  expect((await proxy.ask(`GET ${uri}/records`)).json).toEqual({
    error_code: 50002,
    message: expect.stringContaining('the value at offset 1 of mixed-0 is not valid json; seek to offset 2'),
  })
  await proxy.ask(`POST ${uri}/positions`, { body: { offsets: [{ topic: 'mixed', partition: 0, offset: 2 }] } })
  expect(await valuesOf(uri)).toEqual([3])
})

it('subscribes by a pattern, also one that backtracking would never finish', async () => {
  await topicWith('pattern-a', ['wanted'])
  await topicWith('x'.repeat(60), ['other'])
  const uri = await instanceOf('pattern')
  await proxy.ask(`POST ${uri}/subscription`, { body: { topic_pattern: 'pattern-.*|(x+x+)+y' } })
  expect((await proxy.ask(`GET ${uri}/subscription`)).json).toEqual({ topics: ['pattern-a'] })
  expect(await valuesOf(uri)).toEqual(['wanted'])
  expect((await proxy.ask(`POST ${uri}/subscription`, { body: { topic_pattern: '(' } })).status).toBe(400)
})

it('keeps the records of a read whose caller has disconnected', async () => {
  await topicWith('left', ['first'])
  const uri = await subscribed('left')
  await valuesOf(uri)
  const gone = request(`${uri}/records?timeout=60000`, { agent: false }).on('error', () => {})
  await new Promise((resolve) => gone.end(() => resolve(undefined)))
  // The proxy responds on this second connection only after it has read the previous request.
  await proxy.ask('GET /brokers')
  gone.destroy()
  await proxy.ask('GET /brokers')
  await kafka.client.produce('left', [{ value: 'second' }])
  expect(await valuesOf(uri)).toEqual(['second'])
})

it('counts an unread response against the quota, and rejects other requests meanwhile', { tags: 'slow' }, async () => {
  await kafka.client.admin.createTopic({ name: 'untaken', configs: { 'max.message.bytes': '9000000' } })
  const producer = kafka.client.producer({ maxRequestSize: 9_000_000 })
  // Each of these bytes is six bytes in JSON, so the response exceeds the connection's buffers.
  await producer.send('untaken', { value: Buffer.alloc(5_000_000, 1) })
  const small = await TestProxy.start(kafka, { limits: { heldBodyBytes: 100_000 } })
  onTestFinished(() => small.stop())
  const uri = await instanceOf('untaken', {}, small)
  await small.ask(`POST ${uri}/assignments`, { body: { partitions: [{ topic: 'untaken', partition: 0 }] } })
  const [response] = await once(request(`${uri}/records?timeout=60000`, { agent: false }).end(), 'response')
  expect((await small.ask('GET /topics')).status).toBe(429)
  response.destroy()
  await vi.waitFor(async () => expect((await small.ask('GET /topics')).status).toBe(200), PATIENCE)
})

it("rejects invalid requests with the API's error codes", async () => {
  const create = async (body: object) => (await proxy.ask('POST /consumers/codes', { body })).json
  const { base_uri: uri } = await create({ name: 'one' })
  expect(await create({ name: 'one' })).toMatchObject({ error_code: 40902 })
  expect(await create({ 'auto.offset.reset': 'sometime' })).toMatchObject({ error_code: 42204 })
  expect(await create({ format: 'avro' })).toMatchObject({ error_code: 42206 })
  expect((await proxy.ask(`GET ${uri}/records`)).json.error_code).toBe(40903)
  const headers = { accept: 'application/vnd.kafka.json.v2+json' }
  expect((await proxy.ask(`GET ${uri}/records`, { headers })).json.error_code).toBe(40601)
})

it('limits the number of instances, and closes idle ones', async () => {
  const small = await TestProxy.start(kafka, { limits: { consumerInstances: 1 } })
  const hasty = await TestProxy.start(kafka, { limits: { consumerInstances: 1, instanceIdleMs: 20 } })
  onTestFinished(async () => void (await Promise.all([small.stop(), hasty.stop()])))
  await instanceOf('limited', {}, small)
  expect((await small.ask('POST /consumers/limited')).status).toBe(429)
  const uri = await instanceOf('limited', {}, hasty)
  await vi.waitFor(async () => expect((await hasty.ask('POST /consumers/limited')).status).toBe(200), PATIENCE)
  expect((await hasty.ask(`GET ${uri}/subscription`)).status).toBe(404)
})
