import type { Gap } from '@ottla/platform/gaps'
import { expect, test } from 'vitest'
import { defineSink, defineSource } from '../define/define.ts'
import { WORKER_NOTES } from '../storage/offset-store.ts'
import { clusterSettings, simulateConnect } from '../testing/simulated-connect.ts'

/** A source that reports each queued gap once, as one that cannot find it again after a restart. */
function createSource() {
  const queue: (Gap | string)[] = []
  const plugin = defineSource({
    name: 'Own',
    version: '1',
    settings: {},
    start: (_settings, { reportGap }) => ({
      async poll() {
        if (queue.length > 0) reportGap!(queue.shift()!)
        return []
      },
    }),
  })
  return { queue, plugins: [plugin] }
}

test('keeps every gap through a crash, until any worker acknowledges it', { tags: 'slow' }, () =>
  simulateConnect(async ({ world, start, eventually }) => {
    const { queue, plugins } = createSource()
    queue.push({ code: 'ROWS_SKIPPED', subject: 'orders', at: 1 }, 'rows were lost')
    const first = await start('a', plugins, clusterSettings('g'))
    await first.herder.putConnector('s', { 'connector.class': 'Own' })
    await world.sleep(5000)
    world.node('a').kill()
    const workers = [await start('a', plugins, clusterSettings('g')), await start('b', plugins, clusterSettings('g'))]
    const counts = () =>
      workers.flatMap((one) => one.metrics().snapshot()).filter(({ name }) => name === 'ottla_open_gaps')
    await eventually(() =>
      expect(
        counts()
          .map(({ labels }) => labels.code)
          .sort(),
      ).toEqual(['CONNECTOR_GAP', 'ROWS_SKIPPED']),
    )
    for (const { herder } of workers) {
      const [gap] = await herder.gaps()
      await herder.acknowledgeGap('s', gap!.id)
    }
    await expect(workers[0]!.herder.acknowledgeGap('s', 'other')).rejects.toThrow('no gap with the ID other')
    await eventually(() => expect([counts(), workers[0]!.herder.status('s')!.tasks[0]!.trace]).toEqual([[], undefined]))
    queue.push({ code: 'ROWS_SKIPPED', subject: 'orders', at: 2 })
    await eventually(async () => expect(await workers[1]!.herder.gaps('s')).toMatchObject([{ subject: 'orders' }]))
  }),
)

test('a restart does not pass a gap, and an acknowledgement passes only that one', () =>
  simulateConnect(async ({ world, start, eventually }) => {
    const { queue, plugins } = createSource()
    const { herder } = await start('a', plugins)
    await herder.putConnector('s', { 'connector.class': 'Own', 'task.on.gap': 'stop' })
    const state = () => herder.status('s')!.tasks[0]!.state
    for (const at of [1, 2]) {
      queue.push({ code: 'ROWS_SKIPPED', subject: 'orders', at })
      await eventually(() => expect(state()).toBe('FAILED'))
      if (at === 1) await herder.restart('s', 0)
      await world.sleep(3000)
      expect(state()).toBe('FAILED')
      await herder.acknowledgeGap('s', (await herder.gaps())[0]!.id)
      await eventually(() => expect(state()).toBe('RUNNING'))
    }
  }))

test('a sink stops before each changed value, and delivers it once that is acknowledged', () =>
  simulateConnect(async ({ client, start, eventually }) => {
    const values = ['1', '18446744073709551615', '2', '18446744073709551614']
    await client.produce(
      'in',
      values.map((value) => ({ value: `{"schema":null,"payload":${value}}` })),
    )
    const seen = new Set<unknown>()
    const put = (records: readonly { value: unknown }[]) => {
      for (const { value } of records) seen.add(value)
    }
    const { herder } = await start('a', [
      defineSink({ name: 'Own', version: '1', settings: {}, start: () => ({ put }) }),
    ])
    const settings = { topics: 'in', 'value.converter': 'JsonConverter', 'task.on.gap': 'stop' }
    await herder.putConnector('s', { 'connector.class': 'Own', ...settings })
    for (const changed of [-1, -2]) {
      await eventually(async () => expect(await herder.gaps()).toMatchObject([{ hasStopped: true }]))
      expect(seen).not.toContain(changed)
      await herder.acknowledgeGap('s', (await herder.gaps())[0]!.id)
    }
    await eventually(() => expect([...seen]).toEqual([1, -1, 2, -2]))
  }))

test('commits nothing of a batch whose task has caught the error of a gap', () =>
  simulateConnect(async ({ client, start, eventually }) => {
    await client.produce('in', [{ value: 'a' }])
    const written: unknown[] = []
    const sink = defineSink({
      name: 'Own',
      version: '1',
      settings: {},
      start: (_settings, { reportGap, logger }) => ({
        put(records) {
          try {
            if (records.length > 0) reportGap!('rows were lost')
            for (const { value } of records) written.push(value)
          } catch (error) {
            logger.warn({ error }, 'skipped a batch')
          }
        },
      }),
    })
    const { herder } = await start('a', [sink])
    await herder.putConnector('s', { 'connector.class': 'Own', topics: 'in', 'task.on.gap': 'stop' })
    await eventually(() => expect(herder.status('s')!.tasks[0]!.state).toBe('FAILED'))
    await herder.acknowledgeGap('s', (await herder.gaps())[0]!.id)
    await eventually(() => expect(written).toEqual(['a']))
  }))

test('takes over the gap that release 0.4 has stored', () =>
  simulateConnect(async ({ client, start, eventually }) => {
    const { herder } = await start('a', createSource().plugins)
    const message = 'the copy may differ from its source since 2026-01-01T00:00:00.000Z, because rows were lost'
    const offset = { message, time_ms: Math.floor(client.clock.now()) }
    await herder.parts.offsets.put(WORKER_NOTES, [{ partition: { gap_of: 's-0' }, offset }])
    await herder.putConnector('s', { 'connector.class': 'Own' })
    await eventually(async () =>
      expect(await herder.gaps()).toMatchObject([{ message: 'rows were lost', isCertain: true }]),
    )
  }))

test('a stopped table does not stop its task, and is reported again if its repair fails', () =>
  simulateConnect(async ({ start, eventually }) => {
    const { queue, plugins } = createSource()
    const { herder } = await start('a', plugins)
    await herder.putConnector('s', { 'connector.class': 'Own', 'task.on.gap': 'stop' })
    for (const _repair of [1, 2, 3]) {
      queue.push({ code: 'TABLE_STOPPED', subject: 'orders', at: 7 })
      await eventually(async () => expect(await herder.gaps()).toMatchObject([{ hasStopped: false }]))
      expect(herder.status('s')!.tasks[0]!.state).toBe('RUNNING')
      await herder.acknowledgeGap('s', (await herder.gaps())[0]!.id)
      expect(await herder.gaps()).toEqual([])
      await herder.restart('s', 0)
    }
  }))

test.each([
  ['a sink', 'Out', {}],
  ['a source', 'In', {}],
  ['an exactly-once source', 'In', { ...clusterSettings('g'), 'exactly.once.source.support': 'enabled' }],
])('%s commits no offset past a gap that could not be stored', (_title, name, worker) =>
  simulateConnect(async ({ world, client, start, eventually }) => {
    await client.produce('in', [{ value: 'a' }])
    const common = { version: '1', settings: {} }
    const source = defineSource({
      ...common,
      name: 'In',
      start: (_settings, { reportGap }) => {
        const records = [{ topic: 'out', value: 'a', sourcePartition: {}, sourceOffset: { n: 1 } }]
        reportGap!('rows were lost')
        return { poll: async () => records.splice(0) }
      },
    })
    const sink = defineSink({
      ...common,
      name: 'Out',
      start: (_settings, { reportGap }) => ({ put: () => reportGap!('rows were lost') }),
    })
    const { herder } = await start('a', [source, sink], { ...worker, 'offset.flush.interval.ms': '500' })
    const { offsets } = herder.parts
    const put = offsets.put.bind(offsets)
    offsets.put = (of, notes) =>
      notes[0]?.partition?.kind === 'gap' ? Promise.reject(new Error('the disk is full')) : put(of, notes)
    await herder.putConnector('s', { 'connector.class': name, ...(name === 'Out' && { topics: 'in' }) })
    await world.sleep(10_000)
    const countPassed = async () =>
      (await herder.offsets('s')).filter(({ offset }) => offset?.kafka_offset !== 0).length
    expect(await countPassed()).toBe(0)
    offsets.put = put
    await herder.restartAll('s', { includeTasks: true, onlyFailed: true })
    await eventually(async () => expect(await countPassed()).toBe(1))
    expect(JSON.stringify(await offsets.all(WORKER_NOTES))).toContain('rows were lost')
  }),
)
