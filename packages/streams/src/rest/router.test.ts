import { string, topic } from '@ottla/client'
import { expect, onTestFinished, test } from 'vitest'
import { SessionWindows, StreamsBuilder } from '../index.ts'
import { instanceView } from '../query/queryable.ts'
import type { HostPartitions, InstanceView } from '../runtime/instance-view.ts'
import { TopologyTestDriver } from '../testing/index.ts'
import { entryToJson } from './entry-json.ts'
import { QueryServer } from './index.ts'

const input = topic('in', { key: string(), value: string() })
const listener = { host: '127.0.0.1', port: 0 }

/** Serves two partitions from two servers, each with a standby of the other. The keys a and c are in partition 0. */
async function startPair() {
  const builder = new StreamsBuilder()
  const stream = builder.stream(input)
  stream.toTable({ store: 'last' })
  stream.toTable({ store: 'versions', history: 100 })
  stream.groupByKey().windowedBy(SessionWindows.ofInactivityGapWithNoGrace(100)).count({ store: 'sessions' })
  const topology = builder.build()
  const drivers = [0, 1].map(() => new TopologyTestDriver(topology))
  const partitioner = (key: string) => ('ac'.includes(key) ? 0 : 1)
  const write = (key: string, time: number) =>
    drivers[partitioner(key)]!.createInputTopic(input).pipeInput(key, 'v', time)
  for (const [time, key] of [...'abcd'].entries()) await write(key, time)
  const hosts: HostPartitions[] = []
  const listeners = new Set<() => void>()
  const owners = [0, 1]
  const servers: QueryServer[] = []
  for (const own of [0, 1]) {
    const view: InstanceView = {
      ...drivers[own]![instanceView](),
      get host() {
        return hosts[own]?.host
      },
      hosts: () => hosts,
      inputOf: () => ({ topics: ['in'], partitionCount: 2 }),
      localStores: (name) =>
        drivers.map((driver, partition) => ({
          store: driver.getStateStore(name),
          taskId: `0_${partition}`,
          partition,
          position: [],
          role: owners[partition] === own ? 'active' : 'standby',
        })),
      onChange: (changed) => {
        listeners.add(changed)
        return () => listeners.delete(changed)
      },
    }
    const app = Object.assign(new TopologyTestDriver(topology), {
      [instanceView]: () => view,
      report: () => ({ own }),
      health: () => ({ state: 'working' }),
      prometheusMetrics: () => 'kafka_streams_g_n 1\n',
    })
    const server = await QueryServer.start(app, {
      listener,
      monitoring: true,
      stores: { last: { partitioner }, versions: { partitioner }, sessions: { partitioner } },
      authorize: ({ headers, store }) =>
        own === 0 || (headers.cookie === 'c' && headers.authorization === 'a' && store !== undefined),
    })
    onTestFinished(() => server.close())
    servers.push(server)
    hosts.push({
      host: server.listener,
      active: [{ topic: 'in', partition: own }],
      standby: [{ topic: 'in', partition: 1 - own }],
    })
  }
  const get = (path: string, cookie = 'c') =>
    fetch(new URL(path, `http://127.0.0.1:${servers[0]!.listener.port}/stores/`), {
      headers: { cookie, authorization: 'a' },
    })
  /** Returns the keys of a page with its flags, or the status of an error. */
  const read = async (path: string) => {
    const response = await get(path)
    const page = (await response.json()) as { entries: { key: string }[]; isTruncated: boolean; isStale: boolean }
    return response.ok
      ? page.entries.map(({ key }) => key).join('') + (page.isTruncated ? '...' : '') + (page.isStale ? ' stale' : '')
      : response.status
  }
  return { get, read, write, servers, owners, listeners }
}

test('a server merges the entries of all instances, and validates the parameters', async () => {
  const { get, read, servers } = await startPair()
  for (const [path, expected] of Object.entries({
    'last/entries': 'abcd',
    'last/entries?limit=4&order=descending': 'dcba',
    'last/entries?limit=3': 'abc...',
    'last/entries?limit=10000&stale=true': 'abcd',
    'last/entries?lower=b&upper=c': 'bc',
    'last/entries/b': 'b',
    'last/entries?key=c': 'c',
    'last/entries?partitions=0&limit=1': 'a...',
    'last/entries?partitions=1,0&stale=true': 'abcd stale',
    'last/entries?partitions=1&stale=false': 503,
    'last/entries?partitions=2': 400,
    'sessions/entries?from=1&to=1': 'b',
    'versions/entries/d?to=2': '',
    'versions/entries/d': 'd',
    'sessions/entries?from=2&to=1': 400,
    'sessions/entries?from=2020-13-45': 400,
    'sessions/entries?from=2020-01-01T10:00': 400,
    'last/entries/a?lower=a': 400,
    'last/entries/a?upper=a': 400,
    'last/entries?limit=0': 400,
    'last/entries?limit=1e1': 400,
    'last/entries?key=a&key=b': 400,
    'last/entries?order=up': 400,
    'last/changes?limit=1': 400,
  }))
    expect(await read(path), path).toBe(expected)
  expect((await get('last/entries', 'rejected by the peer')).status).toBe(502)
  expect(await (await get('last/hosts')).json()).toEqual(servers.map((server) => server.listener))
  expect(await (await get('/stores')).json()).toContainEqual({ name: 'sessions', kind: 'session' })
  expect(await (await get('/report')).json()).toEqual({ own: 0 })
  expect(await (await get('/metrics')).text()).toMatch(/^kafka_streams_g_n\S* 1$/m)
})

test('a standby replaces an unavailable task only if stale entries are allowed', async () => {
  const { read, owners } = await startPair()
  owners[1] = -1
  expect([await read('last/entries'), await read('last/entries?stale=true')]).toEqual([503, 'abcd stale'])
})

test.each([
  ['last', 'the peer closes', 'has ended'],
  ['versions', 'a partition arrives', 'have moved'],
  ['sessions', 'a partition leaves', 'not active here'],
])('the changes of %s come from all instances until %s', async (store, event, reason) => {
  const { get, write, servers, owners, listeners } = await startPair()
  const response = await get(`${store}/changes`)
  expect(response.headers.get('content-type')).toContain('text/event-stream')
  const reader = response.body!.pipeThrough(new TextDecoderStream()).getReader()
  let received = ''
  const readUntil = async (part: string) => {
    while (!received.includes(part)) {
      const { value, done } = await reader.read()
      expect(done, received).toBe(false)
      received += value
    }
  }
  for (const key of 'ab') {
    for (const changed of listeners) changed()
    await write(key, 1000)
    await readUntil(`data: {"key":"${key}"`)
  }
  if (event === 'the peer closes') await servers[1]!.close()
  else owners.fill(event === 'a partition arrives' ? 0 : 1)
  for (const changed of listeners) changed()
  await readUntil(reason)
  expect(received.match(/^\w+/gm)).toEqual(['retry', 'data', 'data', 'event', 'data'])
  await servers[1]!.close()
  expect(listeners.size).toBe(0)
})

test.each([
  [{ stores: [] }, 'needs a listener'],
  [{ listener, stores: ['none'] }, 'no queryable store none'],
  [{ listener, stores: [], monitoring: true }, 'only a KafkaStreams'],
])('a server does not start with %j', async (options, message) => {
  const driver = new TopologyTestDriver(new StreamsBuilder().build())
  await expect(QueryServer.start(driver, options)).rejects.toMatchObject({
    kind: 'config',
    message: expect.stringContaining(message),
  })
})

test('bytes become base64, and maps and sets become arrays', () => {
  const entry = [Buffer.from('abc'), new Map([[1, 2]]), new Set([3])]
  expect(entryToJson({ kind: 'keyValue', hasTimestamps: false, key: string() }, { key: 'k', entry })).toBe(
    '{"key":"k","value":["YWJj",[[1,2]],[3]]}',
  )
})
