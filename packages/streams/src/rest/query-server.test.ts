import { get as httpGet } from 'node:http'
import { bigint64, int32, topic } from '@ottla/client'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { StreamsBuilder, TimeWindows } from '../index.ts'
import { TopologyTestDriver } from '../testing/index.ts'
import { QueryServer } from './index.ts'

const input = topic('in', { key: int32(), value: bigint64() })
let driver: TopologyTestDriver
let server: QueryServer

beforeEach(async () => {
  const builder = new StreamsBuilder()
  const stream = builder.stream(input)
  stream.toTable({ store: 'last' })
  stream.toTable({ store: 'private' })
  stream.toTable({ store: 'versions', history: 100 })
  stream.groupByKey().windowedBy(TimeWindows.ofSizeAndGrace(10, 100)).count({ store: 'windows' })
  driver = new TopologyTestDriver(builder.build())
  for (const time of [1, 2, 11]) await driver.createInputTopic(input).pipeInput(time % 10, BigInt(time), time)
  const served = { parseKey: Number }
  server = await QueryServer.start(driver, {
    stores: { last: served, versions: served, windows: served },
    listener: { host: '127.0.0.1', port: 0 },
    authorize: ({ headers }) => headers.authorization === 'secret',
  })
})

afterEach(() => server.close())

function get(path: string, authorization = 'secret'): Promise<Response> {
  return fetch(`http://127.0.0.1:${server.listener.port}/stores/${path}`, { headers: { authorization } })
}

test.each([
  ['last/entries/1', { entries: [{ key: 1, value: '11', timestamp: 11 }], isTruncated: false, isStale: false }],
  ['last/entries/9', { entries: [] }],
  ['last/entries?order=descending&limit=1', { entries: [{ key: 2 }], isTruncated: true }],
  ['windows/entries/1?from=1970-01-01T00:00:00.010Z', { entries: [{ window: { startMs: 10, endMs: 20 }, value: 1 }] }],
  ['versions/entries/1?asOf=5', { entries: [{ value: '1', validTo: 11 }] }],
  ['versions/entries/1?from=0', { entries: [{ value: '1' }, { value: '11' }] }],
])('responds to %s', async (path, expected) => {
  expect(await (await get(path)).json()).toMatchObject(expected)
})

test.each([
  ['private/entries', 404, 'not served'],
  ['last/entries/x', 400, 'is not a valid key'],
  ['last/entries?limit=10001', 400, 'limit must be'],
  ['last/entries?from=1', 400, 'from is not one of the parameters'],
  ['windows/entries?to=yesterday', 400, 'ISO 8601'],
  ['versions/entries', 400, 'only be read by key'],
  ['last/changes?partitions=4', 503, 'not active here'],
])('rejects %s', async (path, status, message) => {
  expect(await (await get(path)).json()).toEqual({ error_code: status, message: expect.stringContaining(message) })
})

test('rejects an unauthorized client on every route', async () => {
  for (const route of ['hosts', 'entries', 'entries/1', 'changes', 'page']) {
    expect((await get(`last/${route}`, 'wrong')).status).toBe(403)
  }
})

test('streams the changes of a key and reports why the stream ends', async () => {
  const text = (await get('last/changes?key=2')).text()
  await driver.createInputTopic(input).pipeInput(1, 5n, 20)
  await driver.createInputTopic(input).pipeInput(2, null, 21)
  await server.close()
  expect(await text).toBe(
    'retry: 1000\n\ndata: {"key":2,"value":null}\n\nevent: end\ndata: {"reason":"the server is closing"}\n\n',
  )
})

test('rejects a misspelt option', async () => {
  const options = { stores: ['last'], listener: { host: '127.0.0.1', port: 0 }, authorise: () => false }
  await expect(QueryServer.start(driver, options)).rejects.toThrow('did you mean authorize?')
  expect(() => new StreamsBuilder().table(input, { stor: 'last' } as object)).toThrow('did you mean store?')
})

test('rejects other web pages and host names, but those of a proxy only if the application lists the allowed ones', async () => {
  const statusOf = (headers: Record<string, string>) =>
    new Promise((resolve) => {
      const options = { ...server.listener, path: '/stores', headers: { authorization: 'secret', ...headers } }
      httpGet(options, (response) => resolve(response.resume().statusCode))
    })
  expect(await statusOf({ host: 'proxy.example', origin: 'https://proxy.example' })).toBe(200)
  expect(await statusOf({ origin: 'https://proxy.example', 'x-forwarded-host': 'proxy.example' })).toBe(200)
  expect(await statusOf({ origin: 'https://other.example' })).toBe(403)
  expect(await statusOf({ host: `other.example:${server.listener.port}`, 'x-forwarded-for': '127.0.0.1' })).toBe(403)
  await server.close()
  server = await QueryServer.start(driver, {
    stores: ['last'],
    listener: { host: '127.0.0.1', port: 0 },
    allowedHosts: ['proxy.example'],
  })
  expect(await statusOf({})).toBe(200)
  expect(await statusOf({ host: 'proxy.example' })).toBe(200)
  expect(await statusOf({ origin: 'https://other.example' })).toBe(403)
  expect(await statusOf({ host: 'other.example' })).toBe(403)
})

test('a listed origin may read the responses, but an unknown host name may not', async () => {
  await server[Symbol.asyncDispose]()
  const origin = 'https://app.example'
  server = await QueryServer.start(driver, {
    stores: ['last'],
    listener: { host: '127.0.0.1', port: 0 },
    allowedOrigins: [origin],
  })
  const ask = (headers: Record<string, string>) =>
    new Promise((resolve) => {
      httpGet({ ...server.listener, path: '/stores', headers }, (response) =>
        resolve([response.resume().statusCode, response.headers['access-control-allow-origin']]),
      )
    })
  expect(await ask({ origin })).toEqual([200, origin])
  expect(await ask({ host: 'other.example' })).toEqual([403, undefined])
})
