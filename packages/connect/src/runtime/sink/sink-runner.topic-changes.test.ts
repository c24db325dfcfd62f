import { SimulatedCluster } from '@ottla/broker/testing'
import { Client, type Partitioner, succeeded } from '@ottla/client'
import { RetriableError } from '@ottla/connect-data'
import { World } from '@ottla/platform/simulated'
import { partitionForKey } from '@ottla/protocol'
import { expect, test } from 'vitest'
import type { SinkTask } from '../../define/connector.ts'
import { defineSink } from '../../define/define.ts'
import { uniqueTopicOf } from '../../record.ts'
import { type SimulatedConnect, simulateConnect, smallBroker, textConverters } from '../../testing/simulated-connect.ts'
import { startWorker } from '../../worker/start-worker.ts'

async function startSink({ start, world }: SimulatedConnect, task: SinkTask, settings = {}) {
  const tasks = (_settings: unknown, length: number) => Array.from({ length }, () => ({}))
  const { herder } = await start('worker', [
    defineSink({ name: 'Own', version: '1', settings: {}, tasks, start: () => task }),
  ])
  await herder.putConnector('s', { 'connector.class': 'Own', topics: 'in', ...settings })
  return {
    herder,
    traces: () =>
      herder
        .status('s')!
        .tasks.map(({ trace }) => trace)
        .join(),
    async become(state: 'PAUSED' | 'STOPPED' | 'STARTED') {
      await herder.setTargetState('s', state)
      await world.sleep(2000)
    },
  }
}

test(
  "delivers a key's records in order from any partitions, although they overfill the fetch buffer",
  { tags: 'slow' },
  () =>
    simulateConnect(async (simulated) => {
      const { client, world, eventually } = simulated
      succeeded(await client.admin.topics.create([{ name: 'in', partitions: 4 }]))
      const sent: string[] = []
      for (const partition of [2, 1, 0, 2, 0]) {
        await client.produce(
          'in',
          Array.from({ length: 1200 }, () => ({
            partition,
            key: 'k',
            value: String(sent.push(String(sent.length + 1))),
          })),
        )
        await world.sleep(5)
      }
      const seen: unknown[] = []
      const put: SinkTask['put'] = (records) => {
        for (const { value } of records) seen.push(value)
      }
      await startSink(simulated, { put }, { 'consumer.override.fetch.max.bytes': '1000' })
      await eventually(() => expect(seen.length).toBe(sent.length))
      expect(seen).toEqual(sent)
    }),
)

test('holds the records after added partitions until a slow task has written the older ones', { tags: 'slow' }, () =>
  simulateConnect(async (simulated) => {
    const { client, world, eventually } = simulated
    succeeded(await client.admin.topics.create([{ name: 'in', partitions: 2 }]))
    const rows = new Map<unknown, unknown>()
    let isSlow = true
    const put: SinkTask['put'] = (records) => {
      if (isSlow && records.some(({ value, partition }) => value === 'old' && partition === 0))
        throw new RetriableError('busy')
      for (const { key, value } of records) rows.set(key, value)
    }
    const write = async (value: string) => {
      await client.admin.topics.metadata(['in'])
      await client.produce(
        'in',
        Array.from({ length: 30 }, (_, id) => ({ key: `k${id}`, value })),
      )
      await world.sleep(30_000)
    }
    const { traces } = await startSink(simulated, { put }, { 'tasks.max': '3' })
    await write('first')
    await write('old')
    succeeded(await client.admin.topics.createPartitions([{ topic: 'in', count: 3 }]))
    await write('new')
    expect(traces()).toMatch(/waiting since \S+: busy/)
    expect(traces()).toContain('waiting until all tasks have committed')
    isSlow = false
    await world.sleep(15_000)
    await eventually(() => expect([[...rows.values()], traces()]).toEqual([Array(30).fill('new'), ',,']))
  }),
)

test.each(['STARTED', 'PAUSED', 'STOPPED'] as const)(
  'tells a topic from one that replaced it while the sink was %s',
  (state) =>
    simulateConnect(async (simulated) => {
      const { client, eventually } = simulated
      const calls: string[] = []
      await client.produce('in', [{ value: 'a' }])
      const { become } = await startSink(simulated, {
        identifiesByOffset: true,
        put: (records) => {
          for (const record of records) calls.push(`${uniqueTopicOf(record)} ${record.offset} ${record.value}`)
        },
        drain: () => void calls.push('drain'),
      })
      await eventually(async () =>
        expect(await client.admin.groups.committed('connect-s')).toMatchObject([{ offset: 1 }]),
      )
      const committed = await client.admin.groups.committed('connect-s')
      await become(state)
      succeeded(await client.admin.topics.delete(['in']))
      succeeded(await client.admin.topics.create([{ name: 'in' }]))
      const [{ id } = { id: '' }] = await client.admin.topics.metadata(['in'])
      await client.produce('in', [{ value: 'b' }, { value: 'c' }])
      // The old task's last commit can arrive this late.
      if (state === 'STOPPED') await client.admin.groups.commit('connect-s', committed)
      await become('STARTED')
      await eventually(() =>
        expect(calls).toEqual(['in 0 a', ...(state === 'STOPPED' ? [] : ['drain']), `in~${id} 0 b`, `in~${id} 1 c`]),
      )
    }),
)

test('shows in its status that retention has overtaken a sink', () =>
  simulateConnect(async (simulated) => {
    const { client, eventually } = simulated
    await client.produce('in', [{ value: 'a' }])
    const { become, traces } = await startSink(simulated, { put: () => {} })
    await become('STARTED')
    await become('STOPPED')
    await client.produce('in', [{ value: 'b' }, { value: 'c' }])
    await client.admin.topics.deleteRecords([{ topic: 'in', partition: 0, offset: 2 }])
    await become('STARTED')
    await eventually(() => expect(traces()).toContain('offsets 1 to 1 of in-0 were deleted'))
    await become('STARTED')
    await become('STOPPED')
    await become('STARTED')
    await eventually(() => expect(traces()).toContain('offsets 1 to 1 of in-0 were deleted'))
  }))

test('tells a new connector that its topic has replaced an earlier one', () =>
  simulateConnect(async (simulated) => {
    const { client, eventually } = simulated
    const names = new Set<string>()
    await client.produce('in', [{ value: 'a' }])
    const { herder } = await startSink(simulated, {
      identifiesByOffset: true,
      put: (records) => {
        for (const record of records) names.add(uniqueTopicOf(record))
      },
    })
    await eventually(() => expect(names.size).toBe(1))
    await herder.deleteConnector('s')
    succeeded(await client.admin.topics.delete(['in']))
    const [created] = succeeded(await client.admin.topics.create([{ name: 'in' }]))
    await client.produce('in', [{ value: 'b' }])
    await herder.putConnector('other', { 'connector.class': 'Own', topics: 'in' })
    await eventually(() => expect([...names]).toEqual(['in', `in~${created!.id}`]))
  }))

test.each([
  ['default', 'consistent-random', 'STARTED'],
  ['consistent-random', 'default', 'STOPPED'],
] as const)(
  'orders two tasks if the partitioner changes from %s to %s while %s, and also a mix',
  { tags: 'slow' },
  (before, after, state) =>
    simulateConnect(async (simulated) => {
      const { client, world } = simulated
      succeeded(await client.admin.topics.create([{ name: 'in', partitions: 2 }]))
      const rows = new Map<unknown, unknown>()
      let isSlow = true
      const put: SinkTask['put'] = (records) => {
        if (isSlow && records.some(({ value, partition }) => value === 'old' && partition === 0))
          throw new RetriableError('busy')
        for (const { key, value } of records) rows.set(key, value)
      }
      const write = async (value: string, partitioner: Partitioner, length = 100) => {
        await client.producer({ partitioner }).send(
          'in',
          Array.from({ length }, (_, id) => ({ key: `k${id}`, value })),
        )
        await world.sleep(5000)
      }
      await write('first', before)
      const { become, traces } = await startSink(simulated, { put }, { 'tasks.max': '2' })
      await world.sleep(10_000)
      await write('old', before)
      await become(state)
      await write('new', after)
      await become('STARTED')
      await world.sleep(10_000)
      isSlow = false
      await world.sleep(15_000)
      expect([[...rows.values()], traces()]).toEqual([Array(100).fill('new'), ','])
      isSlow = true
      await write('old', before, 10)
      await write('mixed', after, 10)
      isSlow = false
      await world.sleep(15_000)
      expect([Array.from({ length: 10 }, (_, id) => rows.get(`k${id}`)), traces()]).toEqual([
        Array(10).fill('mixed'),
        ',',
      ])
    }),
)

test('orders keys that move between old partitions while the new one stays empty', { tags: 'slow' }, () =>
  simulateConnect(async (simulated) => {
    const { client, world } = simulated
    succeeded(await client.admin.topics.create([{ name: 'in', partitions: 3 }]))
    const keys = Array.from({ length: 90 }, (_, id) => Buffer.from(`k${id}`)).filter(
      (key) => partitionForKey(key, 3) < 2,
    )
    for (const count of [2, 3]) {
      await client.produce(
        'in',
        keys.map((key) => ({ key, value: `of ${count}`, partition: partitionForKey(key, count) })),
      )
      await world.sleep(20_000)
    }
    const rows = new Map<unknown, unknown>()
    const startMs = world.nowMs
    const put: SinkTask['put'] = (records) => {
      if (world.nowMs < startMs + 10_000 && records.some(({ partition }) => partition === 0))
        throw new RetriableError('busy')
      for (const { key, value } of records) rows.set(key, value)
    }
    await startSink(simulated, { put }, { 'tasks.max': '3' })
    await world.sleep(25_000)
    expect([...rows.values()]).toEqual(keys.map(() => 'of 3'))
  }),
)

/** Starts two tasks, of which that of partition 0 cannot write the value `old` until `release` is called. */
async function startWithSlowTask(simulated: SimulatedConnect) {
  const rows = new Map<unknown, unknown>()
  let isSlow = true
  const put: SinkTask['put'] = (records) => {
    if (isSlow && records.some(({ value, partition }) => value === 'old' && partition === 0))
      throw new RetriableError('busy')
    for (const { key, value } of records) rows.set(key, value)
  }
  const sink = await startSink(simulated, { put }, { 'tasks.max': '2' })
  const release = () => {
    isSlow = false
  }
  return { ...sink, rows, release }
}

test('does not hold a task for a slow one while no key has moved', { tags: 'slow' }, () =>
  simulateConnect(async (simulated) => {
    const { client, world } = simulated
    succeeded(await client.admin.topics.create([{ name: 'in', partitions: 2 }]))
    const keys = Array.from({ length: 600 }, (_, id) => Buffer.from(`k${id}`))
    const { rows } = await startWithSlowTask(simulated)
    for (const partition of [0, 1]) {
      const own = keys.filter((key) => partitionForKey(key, 2) === partition)
      await client.produce(
        'in',
        own.map((key) => ({ key, value: 'old' })),
      )
      await world.sleep(20_000)
      expect(rows.size).toBe(partition === 0 ? 0 : own.length)
    }
  }),
)

test.each([
  ['after many others that are new', 300, 0],
  ['after more uncommitted keys than a task keeps', 0, 40],
])('orders a key that reaches an added partition %s', { tags: 'slow' }, (_, newCount, largeCount) =>
  simulateConnect(async (simulated) => {
    const { client, world, eventually } = simulated
    succeeded(await client.admin.topics.create([{ name: 'in', partitions: 1 }]))
    const [moved, ...others] = Array.from({ length: 1000 }, (_, id) => `k${id}`).filter(
      (key) => partitionForKey(Buffer.from(key), 2) === 1,
    )
    for (let count = 0; count < largeCount; count++)
      await client.produce('in', [{ key: String(count).padEnd(900_000), value: 'old' }])
    await client.produce('in', [{ key: moved!, value: 'old' }])
    succeeded(await client.admin.topics.createPartitions([{ topic: 'in', count: 2 }]))
    await client.admin.topics.metadata(['in'])
    for (const keys of [others.slice(0, newCount), [moved!]]) {
      await world.sleep(1000)
      if (keys.length > 0)
        await client.produce(
          'in',
          keys.map((key) => ({ key, value: 'new' })),
        )
    }
    const { rows, release, become } = await startWithSlowTask(simulated)
    // A restart must not forget the wait.
    for (const state of ['STARTED', 'STOPPED', 'STARTED', 'STARTED'] as const) await become(state)
    release()
    await eventually(() => expect(rows.size).toBe(newCount + largeCount + 1))
    await world.sleep(15_000)
    expect(rows.get(moved)).toBe('new')
  }),
)

type Placement = (id: number) => number
const byTenant: Placement = (id) => (id >> 2) % 2

test.each<[string, Placement[], number, RegExp]>([
  ['for the default one', [(id) => partitionForKey(Buffer.from(`k${id}`), 2)], 0, /^,$/],
  ['for another one', [(id) => (id >> 3) % 2], 0, /^,$/],
  ['in a backlog of large records', [(id) => (id >> 3) % 2], 180_000, /^,$/],
  ['again and again', Array.from({ length: 9 }, (_, turn) => (id) => (id + turn) % 2), 0, /Set tasks.max=1/],
])('notices with two tasks that a producer leaves its partitioner %s', { tags: 'slow' }, (_, later, padding, trace) =>
  simulateConnect(async (simulated) => {
    const { client, world, eventually } = simulated
    succeeded(await client.admin.topics.create([{ name: 'in', partitions: 2 }]))
    const rows = new Map<unknown, unknown>()
    let isSlow = true
    const put: SinkTask['put'] = (records) => {
      if (isSlow && records.some(({ value, partition }) => String(value).startsWith('old') && partition === 0))
        throw new RetriableError('busy')
      for (const { key, value } of records) rows.set(key, value)
    }
    const write = async (value: string, place: Placement) => {
      const records = Array.from({ length: 100 }, (_, id) => ({ key: `k${id}`, partition: place(id) }))
      await client.produce(
        'in',
        records.map((one) => ({
          ...one,
          value: value === 'old' && one.partition === 0 ? value.padEnd(padding) : value,
        })),
      )
      await world.sleep(1000)
    }
    await write('first', byTenant)
    const { traces } = await startSink(simulated, { put }, { 'tasks.max': '2' })
    await world.sleep(10_000)
    await write('old', byTenant)
    for (const place of later) await write('new', place)
    isSlow = false
    await world.sleep(10_000)
    await eventually(() => expect([...rows.values()].filter((value) => value === 'new').length).toBe(100))
    await eventually(() => expect(traces()).toMatch(trace))
  }),
)

test('stops at a gap with task.on.gap=stop, also after a restart, until the gap is accepted', () =>
  simulateConnect(async (simulated) => {
    const { client, eventually } = simulated
    await client.produce('in', [{ value: 'a' }, { value: 'b' }, { value: 'c' }])
    await client.admin.groups.commit('connect-s', [{ topic: 'in', partition: 0, offset: 1 }])
    await client.admin.topics.deleteRecords([{ topic: 'in', partition: 0, offset: 2 }])
    const seen: unknown[] = []
    const put: SinkTask['put'] = (records) => {
      for (const { value } of records) seen.push(value)
    }
    const { herder, become } = await startSink(simulated, { put }, { 'task.on.gap': 'stop' })
    const failure = {
      state: 'FAILED',
      trace: expect.stringMatching(/offsets 1 to 1 of in-0 were deleted.*task.on.gap=continue/),
    }
    await eventually(() => expect(herder.status('s')!.tasks).toMatchObject([failure]))
    await become('STOPPED')
    await become('STARTED')
    await eventually(() => expect(herder.status('s')!.tasks).toMatchObject([failure]))
    expect(seen).toEqual([])
    await herder.putConnector('s', { 'connector.class': 'Own', topics: 'in', 'task.on.gap': 'continue' })
    await eventually(() => expect(seen).toEqual(['c']))
    await herder.putConnector('s', { 'connector.class': 'Own', topics: 'in', 'task.on.gap': 'stop' })
    await client.produce('in', [{ value: 'd' }])
    await eventually(() => expect(seen).toEqual(['c', 'd']))
    expect(await herder.gaps()).toMatchObject([{ code: 'READER_OVERTAKEN', hasStopped: false }])
  }))

test.each([
  ['continue', [-1]],
  ['stop', []],
])('reports an integer that JsonConverter wraps, with task.on.gap=%s', (onGap, expected) =>
  simulateConnect(async (simulated) => {
    await simulated.client.produce('in', [{ value: '{"schema":null,"payload":18446744073709551615}' }])
    const seen: unknown[] = []
    const put: SinkTask['put'] = (records) => {
      for (const { value } of records) seen.push(value)
    }
    const settings = { 'value.converter': 'JsonConverter', 'errors.tolerance': 'all', 'task.on.gap': onGap }
    const { traces } = await startSink(simulated, { put }, settings)
    await simulated.eventually(() => expect(traces()).toMatch('does not fit the type int64'))
    expect(seen).toEqual(expected)
  }),
)

test("keeps a connector's notes for its next task, and from other connectors", () =>
  simulateConnect(async ({ start, world }) => {
    const found: unknown[] = []
    const note = { 16384: { file: '7' } }
    const sink = defineSink({
      name: 'Own',
      version: '1',
      settings: {},
      async start(_settings, { notes }) {
        found.push(await notes!.read('files'))
        await notes!.store('files', note)
        return { put: () => {} }
      },
    })
    const { herder } = await start('worker', [sink])
    for (const [at, name] of ['a', 'b', 'a'].entries()) {
      await herder.putConnector(name, { 'connector.class': 'Own', topics: `in-${at}` })
      await world.sleep(5000)
    }
    expect(found).toEqual([null, null, note])
  }))

test('tells a sink that holds its commits when all tasks wait for them', { tags: 'slow' }, () =>
  simulateConnect(async ({ client, world, start, eventually }) => {
    succeeded(await client.admin.topics.create([{ name: 'in', partitions: 2 }]))
    const seen: unknown[] = []
    const { herder } = await start('worker', [
      defineSink({
        name: 'Holding',
        version: '1',
        settings: {},
        tasks: () => [{}, {}],
        start: (_settings, context): SinkTask => ({
          needsKeyOrder: true,
          put: (records) => {
            for (const { partition } of records) seen.push(partition)
          },
          preCommit: (offsets) => (context.isAwaited?.() ? offsets : []),
        }),
      }),
    ])
    await herder.putConnector('s', { 'connector.class': 'Holding', topics: 'in', 'tasks.max': '2' })
    for (const partition of [0, 1]) {
      await world.sleep(10_000)
      await client.produce('in', [{ partition, key: 'k', value: 'a' }])
    }
    await eventually(() => expect(seen).toEqual([0, 1]))
  }),
)

test('opens its other partitions while one is offline', { tags: 'slow' }, async () => {
  const world = new World(1)
  const settings = { ...smallBroker, 'offsets.topic.replication.factor': '2' }
  const cluster = await SimulatedCluster.prepare(world, { controllerIds: [1], brokerIds: [1, 2], settings })
  await world.run(async () => {
    await cluster.start()
    const client = new Client({ bootstrapServers: 'node-1:9092', platform: world.node('test').platform })
    succeeded(await client.admin.topics.create([{ name: 'in', assignment: [[1], [2]] }]))
    await client.produce(
      'in',
      [0, 1].map((partition) => ({ partition, value: 'a' })),
    )
    await client.admin.groups.commit(
      'connect-s',
      [0, 1].map((partition) => ({ topic: 'in', partition, offset: 0 })),
    )
    await cluster.stop([2])
    const seen: unknown[] = []
    const put: SinkTask['put'] = (records) => {
      for (const { partition } of records) seen.push(partition)
    }
    const { herder } = await startWorker({
      plugins: [defineSink({ name: 'Own', version: '1', settings: {}, start: () => ({ put, needsKeyOrder: false }) })],
      platform: world.node('worker').platform,
      rest: false,
      properties: { 'bootstrap.servers': 'node-1:9092', ...textConverters },
    })
    await herder.putConnector('s', { 'connector.class': 'Own', topics: 'in' })
    await world.sleep(20_000)
    expect(seen).toEqual([0])
    await cluster.start([2])
    await world.sleep(20_000)
    expect([seen, await herder.gaps()]).toEqual([[0, 1], []])
  })
})
