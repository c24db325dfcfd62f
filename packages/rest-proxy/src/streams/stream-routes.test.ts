import { on, once } from 'node:events'
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest'
import { WebSocket } from 'ws'
import { EventReader, type ReadEvent } from '../testing/event-reader.ts'
import { startKafka, type TestKafka, TestProxy } from '../testing/test-proxy.ts'

let kafka: TestKafka
let proxy: TestProxy

beforeAll(async () => {
  kafka = await startKafka()
  proxy = await TestProxy.start(kafka, { limits: { heartbeatMs: 100 } })
})

afterAll(async () => {
  await proxy?.stop()
  await kafka?.stop()
})

type Entry = readonly [key: string | null, value: string | null, partition?: number]

const write = (topic: string, ...entries: Entry[]) =>
  kafka.client.produce(
    topic,
    entries.map(([key, value, partition = 0]) => ({ key, value, partition })),
  )

async function topicWith(name: string, partitions: number, ...entries: Entry[]): Promise<void> {
  await kafka.client.admin.createTopic({ name, partitions })
  if (entries.length > 0) await write(name, ...entries)
}

async function open(topic: string, query = '', headers: Record<string, string> = {}, of = proxy): Promise<EventReader> {
  const reader = await EventReader.open(`${of.url}/topics/${topic}/stream?${query}`, headers)
  onTestFinished(() => reader.close())
  return reader
}

async function otherProxy(limits: object): Promise<TestProxy> {
  const other = await TestProxy.start(kafka, { limits })
  onTestFinished(() => other.stop())
  return other
}

const pairsOf = (events: readonly ReadEvent[]) => events.map(({ data }) => [data.key, data.value])
const filter = (expression: string) => `filter=${encodeURIComponent(expression)}`

const idAt = (offsets: string) => expect.stringMatching(`^${offsets}~`)

it('warns in its first event of a filter that rounds an integer', async () => {
  await topicWith('rounded', 1)
  const [ready] = await (await open('rounded', filter('value.id == 9007199254740993'))).until('ready')
  expect(ready!.data.warning).toContain("valueText.includes('9007199254740993')")
})

it('streams new records as JSON, text or base64', async () => {
  await topicWith('live', 1, ['old', 'old'])
  const stream = await open('live')
  expect(await stream.until('caught-up')).toMatchObject([{ name: 'ready', id: idAt('1') }, { name: 'caught-up' }])
  const headers = [{ key: 'bytes', value: Uint8Array.of(0, 0, 0, 7) }]
  await kafka.client.produce('live', [{ key: '42', value: '{"id":\r\n9007199254740993}', headers, timestampMs: 5 }])
  expect((await stream.until('message'))[0]).toMatchObject({
    id: idAt('2'),
    text:
      '{"topic":"live","partition":0,"offset":1,"timestamp":5,"key":"42","key_type":"STRING","value":{"id":  9007199254740993},' +
      '"value_type":"JSON","headers":[{"name":"bytes","value":"AAAABw==","value_type":"BINARY"}]}',
  })
  await write('live', [null, '{broken\n\nevent: end'])
  expect(pairsOf(await stream.until('message'))).toEqual([[null, '{broken\n\nevent: end']])
})

it('resumes after any event without loss or repetition', async () => {
  await topicWith('resumed', 2, ...[0, 1, 0, 1, 1].map((partition, index): Entry => [null, `${index}`, partition]))
  const all = await (await open('resumed', 'until=end')).recordsUntil('end')
  expect(all).toHaveLength(5)
  for (const [index, { id }] of all.entries()) {
    const rest = await (await open('resumed', 'until=end', { 'last-event-id': id! })).recordsUntil('end')
    expect(pairsOf([...all.slice(0, index + 1), ...rest]).sort()).toEqual(pairsOf(all).sort())
  }
})

it('chooses by partition, key, time and filter', { tags: 'slow' }, async () => {
  await kafka.client.admin.createTopic({ name: 'chosen', partitions: 2, configs: { 'retention.ms': '-1' } })
  const records = [1, 2, 3, 4].map((n) => ({
    key: `k${n}`,
    value: `{"n":${n}}`,
    partition: n % 2,
    timestampMs: n * 1000,
  }))
  await kafka.client.produce('chosen', records)
  const keysOf = async (query: string) =>
    (await (await open('chosen', `until=end&${query}`)).recordsUntil('end')).map(({ data }) => data.key).sort()
  expect(await keysOf('partitions=1')).toEqual(['k1', 'k3'])
  expect(await keysOf('key=k2')).toEqual(['k2'])
  expect(await keysOf('from=1970-01-01T00:00:03.5Z')).toEqual(['k4'])
  expect(await keysOf(filter('value.n > 2 || key == "k1"'))).toEqual(['k1', 'k3', 'k4'])
})

it('ends a stream whose filter times out, and serves the next one', { tags: 'slow' }, async () => {
  await topicWith('endless', 1, [null, 'x'])
  for (const expression of ['(() => { for (;;); })()', '"a".repeat(2e6).indexOf("a".repeat(1e6) + "b")']) {
    const failure = (await (await open('endless', `until=end&${filter(expression)}`)).until('failure')).at(-1)!
    expect(failure).toMatchObject({
      id: undefined,
      data: { error_code: 400, message: expect.stringContaining('took more than') },
    })
  }
  await expect(open('endless', filter('1)}); for (;;); (function () { return (1'))).rejects.toThrow('400')
  expect(await (await open('endless', `until=end&${filter('true')}`)).recordsUntil('end')).toHaveLength(1)
})

it('sends a snapshot and then changes, and reports deletions to a resuming client', async () => {
  await topicWith('table', 1, ['a', '1'], ['b', '1'], ['c', '1'], ['a', '2'], ['b', null])
  const stream = await open('table', 'snapshot=true')
  expect(pairsOf(await stream.recordsUntil('caught-up'))).toEqual([
    ['c', '1'],
    ['a', '2'],
  ])
  await write('table', ['d', '1'])
  const [change] = await stream.until('message')
  await write('table', ['a', '3'], ['a', '4'], ['c', null])
  const resumed = await open('table', 'snapshot=true', { 'last-event-id': change!.id! })
  expect(pairsOf(await resumed.recordsUntil('caught-up'))).toEqual([
    ['a', '4'],
    ['c', null],
  ])
})

it('omits aborted transactions, and ends after their markers', async () => {
  await topicWith('paid', 1)
  const producer = kafka.client.producer({ transactionalId: 'paid' })
  await producer.transaction(({ send }) => send('paid', { key: 'a', value: 'kept' }))
  await producer.begin()
  await producer.send('paid', { key: 'a', value: 'aborted' })
  await producer.abort()
  await producer.close()
  expect(pairsOf(await (await open('paid', 'snapshot=true&until=end')).recordsUntil('end'))).toEqual([['a', 'kept']])
})

it('sends only the latest value of each key with latest', async () => {
  await topicWith('prices', 1)
  const stream = await open('prices', 'latest=50')
  await stream.until('caught-up')
  await write('prices', ['a', '1'], ['b', '1'], ['a', '2'], ['a', '3'])
  const events = [...(await stream.until('message')), ...(await stream.until('message'))]
  expect([pairsOf(events), events[1]!.id]).toEqual([
    [
      ['b', '1'],
      ['a', '3'],
    ],
    idAt('4'),
  ])
})

it('reports deleted offsets as a gap, and discovers a new partition', async () => {
  await topicWith('changing', 1, [null, '0'], [null, '1'], [null, '2'])
  await kafka.client.admin.topics.deleteRecords([{ topic: 'changing', partition: 0, offset: 2 }])
  const stream = await open('changing', 'last_event_id=1')
  expect(await stream.until('caught-up')).toMatchObject([
    {},
    { name: 'gap', data: { partition: 0, from: 1, to: 2 } },
    { data: { value: '2' } },
    {},
  ])
  await kafka.client.admin.createPartitions('changing', 2)
  await vi.waitFor(
    async () => expect((await kafka.client.topic('changing', { fresh: true })).partitions).toHaveLength(2),
    60_000,
  )
  await write('changing', [null, 'new', 1])
  expect(await stream.until('message')).toMatchObject([{ id: idAt('3.1'), data: { value: 'new' } }])
  await kafka.client.admin.deleteTopics(['changing'])
  expect((await stream.until('failure')).at(-1)!.data.error_code).toBe(40401)
})

it('rejects an invalid request before the first event', async () => {
  await topicWith('refusing', 1, ['a', '1'], ['b', '1'])
  await expect(open('missing')).rejects.toThrow('40401')
  await expect(open('refusing', 'partitions=4')).rejects.toThrow('40402')
  await expect(open('refusing', 'form=earliest')).rejects.toThrow('Unrecognized key')
  await expect(open('refusing', 'last_event_id=x')).rejects.toThrow('not an event id')
  const small = await otherProxy({ streams: 1, snapshotKeys: 1 })
  const first = await open('refusing', '', {}, small)
  await expect(open('refusing', '', {}, small)).rejects.toThrow('limit of 1 streams')
  first.close()
  const snapshot = await vi.waitFor(() => open('refusing', 'snapshot=true', {}, small), 60_000)
  expect((await snapshot.until('failure')).at(-1)!.data.message).toContain('limit of 1 keys in snapshots')
})

it('waits for a client that does not read, and eventually disconnects it', { tags: 'slow' }, async () => {
  await topicWith('large', 1)
  const value = Buffer.alloc(500_000, 1)
  await kafka.client.produce(
    'large',
    Array.from({ length: 60 }, () => ({ value })),
  )
  const strict = await otherProxy({ streams: 1, stallMs: 200 })
  const stalled = await open('large', 'until=end', {}, strict)
  await vi.waitFor(() => open('large', '', {}, strict), 60_000)
  await expect(stalled.until('end')).rejects.toThrow(/ended|aborted|ECONNRESET/)
})

it('sends over a WebSocket no more records than the client has given credit for', async () => {
  await topicWith('socket', 1, ['a', '1'], ['b', '2'], ['c', '3'])
  const socket = new WebSocket(`${proxy.url}/topics/socket/stream?until=end&credit=2`)
  const messages = on(socket, 'message')
  const next = async () => JSON.parse(String((await messages.next()).value![0]))
  let event = await next()
  while (event.event !== 'record') event = await next()
  expect([event, await next()]).toMatchObject([{ id: idAt('1'), data: { key: 'a' } }, { id: idAt('2') }])
  // If the proxy had sent a third record, it would arrive before the pong.
  socket.ping()
  expect(await Promise.race([once(socket, 'pong').then(() => 'pong'), once(socket, 'message')])).toBe('pong')
  const closed = once(socket, 'close')
  socket.send('{"credit": 5}')
  expect(await next()).toMatchObject({ event: 'record', id: idAt('3') })
  expect((await closed)[0]).toBe(1000)
  const [error] = await once(new WebSocket(`${proxy.url}/topics/missing/stream`), 'error')
  expect(error.message).toContain('404')
})

it('ends its streams when it stops', async () => {
  await topicWith('stopped', 1, ['a', '1'])
  const stopping = await TestProxy.start(kafka)
  const stream = await open('stopped', '', {}, stopping)
  const socket = new WebSocket(`${stopping.url}/topics/stopped/stream?from=earliest&credit=0`)
  await Promise.all([stream.until('caught-up'), once(socket, 'message')])
  await Promise.all([stopping.stop(), once(socket, 'close')])
  await expect(stream.until('end')).rejects.toThrow('ended')
})
