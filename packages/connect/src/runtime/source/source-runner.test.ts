import { RetriableError } from '@ottla/connect-data'
import { expect, test } from 'vitest'
import type { Properties } from '../../config/config-def.ts'
import type { SourceContext } from '../../define/connector.ts'
import { defineSource, defineTransform } from '../../define/define.ts'
import type { SourceRecordInput } from '../../record.ts'
import { clusterSettings, type SimulatedConnect, simulateConnect } from '../../testing/simulated-connect.ts'

type Poll = (
  count: number,
  context: SourceContext,
) => readonly SourceRecordInput[] | Promise<readonly SourceRecordInput[]>

const record = (n: number, more: Partial<SourceRecordInput> = {}) => ({
  topic: 'out',
  value: `${n}`,
  sourcePartition: {},
  sourceOffset: { n },
  ...more,
})
const once =
  (...records: SourceRecordInput[]): Poll =>
  (count) =>
    count === 1 ? records : []

async function run(
  { start, world }: SimulatedConnect,
  poll: Poll,
  connector: Properties = {},
  worker: Properties = {},
) {
  const acknowledged: (number | null)[] = []
  let [polls, attempts] = [0, 0]
  const source = defineSource({
    name: 'Scripted',
    version: '1',
    settings: {},
    definesTransactions: () => true,
    start: (_settings, context) => ({
      poll: async () => poll(++polls, context),
      currentOffsets: () => (connector.reached ? [{ partition: {}, offset: { n: Number(connector.reached) } }] : []),
      commitRecord: (_record, place) => void acknowledged.push(place?.offset ?? null),
    }),
  })
  const flaky = defineTransform({
    name: 'Flaky',
    settings: {},
    create: () => (given) => {
      if (++attempts <= 2) throw new RetriableError('not yet')
      return given
    },
  })
  const { herder, metrics } = await start('worker', [source, flaky], worker)
  await herder.putConnector('s', { 'connector.class': 'Scripted', ...connector })
  await world.sleep(4_000)
  const offset = async () => (await herder.offsets('s'))[0]?.offset?.n
  const metric = (name: string) =>
    metrics()
      .snapshot()
      .find((sample) => sample.name === `kafka_connect_${name}`)?.value
  return { herder, acknowledged, offset, metric, task: () => herder.status('s')?.tasks[0] }
}

const withLarge = once(record(1), record(2, { value: 'x'.repeat(2_000_000) }), record(3))

test('writes no record and stores no offset past a record that could not be written', () =>
  simulateConnect(async (simulated) => {
    const { task, offset } = await run(simulated, withLarge)
    expect(task()).toMatchObject({ state: 'FAILED', trace: expect.stringContaining('max.request.size') })
    expect([await offset(), await simulated.values('out')]).toEqual([undefined, ['1']])
  }))

const rejections = [
  ['its size', { value: 'x'.repeat(1_500_000) }, 'max.message.bytes'],
  ['its timestamp', { timestamp: 9e12 }, 'imestamp'],
] as const

test.each(rejections.flatMap((rejection) => [1, 3].map((size) => [size, ...rejection] as const)))(
  'with polls of %i, no record overtakes one that the broker rejects for %s',
  (size, _name, rejected, cause) =>
    simulateConnect(async (simulated) => {
      const later = [2, 3, 4, 5, 6].map((n) => record(n, n === 3 ? rejected : {}))
      const poll: Poll = async (count) => {
        if (count === 1) return [record(1)]
        // Once a batch has been acknowledged, several can be in flight.
        if (count === 2) await simulated.world.sleep(1_000)
        return later.splice(0, size)
      }
      const settings = { 'producer.override.max.request.size': '9000000', 'producer.override.linger.ms': '0' }
      const { task, offset } = await run(simulated, poll, settings)
      expect(task()).toMatchObject({ state: 'FAILED', trace: expect.stringContaining(cause) })
      expect(await simulated.values('out')).toEqual(['1', '2'])
      expect(await offset()).toBeLessThan(3)
    }),
)

test.each([
  ['at least once', once(), {}, 7],
  ['exactly once', once(), { ...clusterSettings('g'), 'exactly.once.source.support': 'enabled' }, 7],
  ['unless an earlier record could not be written', withLarge, {}, undefined],
])('stores an offset that a task reached without a record, %s', (_name, poll, worker, expected) =>
  simulateConnect(async (simulated) => {
    const { offset } = await run(simulated, poll, { reached: '7' }, worker)
    expect(await offset()).toBe(expected)
  }),
)

test('a tolerant source skips only the record that could not be written', () =>
  simulateConnect(async (simulated) => {
    const { acknowledged, offset, metric } = await run(simulated, withLarge, { 'errors.tolerance': 'all' })
    expect([await simulated.values('out'), acknowledged, await offset()]).toEqual([['1', '3'], [0, null, 1], 3])
    expect(['source_task_source_record_write_total', 'task_error_total_records_skipped'].map(metric)).toEqual([2, 1])
  }))

test('a tolerant source writes the neighbours of a record that the broker rejects, once and in order', () =>
  simulateConnect(async (simulated) => {
    const poll = once(record(1), record(2, { timestamp: simulated.client.clock.now() + 7_200_000 }), record(3))
    const { acknowledged } = await run(simulated, poll, { 'errors.tolerance': 'all' })
    expect([await simulated.values('out'), acknowledged]).toEqual([
      ['1', '3'],
      [0, null, 1],
    ])
  }))

test.each([
  ['0', 'FAILED', 0],
  ['200', 'FAILED', 1],
  ['-1', 'RUNNING', 2],
])('with errors.retry.timeout %s, a transform that fails twice leaves the task %s', (timeout, state, retries) =>
  simulateConnect(async (simulated) => {
    const { task, metric } = await run(simulated, once(record(1)), {
      transforms: 'f',
      'transforms.f.type': 'Flaky',
      'errors.retry.timeout': timeout,
    })
    expect([task()?.state, metric('task_error_total_retries')]).toEqual([state, retries])
  }),
)

test(
  'a source gets backpressure while the broker is down, and loses nothing even if it is tolerant',
  { tags: 'slow' },
  () =>
    simulateConnect(async (simulated) => {
      const { broker, world, eventually } = simulated
      let polled = 0
      const poll: Poll = (count) => {
        if (count === 1) broker.kill()
        return count > 16 ? [] : [record(++polled, { value: 'x'.repeat(500_000) })]
      }
      const { offset } = await run(simulated, poll, { 'errors.tolerance': 'all' })
      await world.sleep(200_000)
      expect([polled, await offset()]).toEqual([9, undefined])
      await broker.start()
      await eventually(async () => expect(await offset()).toBe(16))
      expect(await simulated.read('out')).toHaveLength(16)
    }),
)

test('creates topics with the settings of their creation groups, and tracks them', () =>
  simulateConnect(async (simulated) => {
    const names = ['big-a', 'big-not', 'other']
    const rules = {
      groups: 'g',
      'default.partitions': '2',
      'default.replication.factor': '1',
      'g.include': 'big-.*',
      'g.exclude': '.*not',
      'g.partitions': '3',
    }
    const settings = Object.fromEntries(Object.entries(rules).map(([name, value]) => [`topic.creation.${name}`, value]))
    const { herder } = await run(simulated, once(...names.map((topic, n) => record(n, { topic }))), settings)
    expect((await simulated.client.admin.describeTopics(names)).map(({ partitions }) => partitions.length)).toEqual([
      3, 2, 2,
    ])
    expect(herder.parts.statuses.topicsOf('s')).toEqual(names)
  }))

test('a task commits and aborts its own transactions, and the offsets of aborted records are stored', () =>
  simulateConnect(async (simulated) => {
    const poll: Poll = (count, { transaction }) => {
      const records = count > 3 ? [] : [record(2 * count - 1), record(2 * count)]
      if (count === 1) transaction?.commit(records[0])
      if (count === 2) transaction?.abort()
      return records
    }
    const worker = { ...clusterSettings('g'), 'exactly.once.source.support': 'enabled' }
    const { herder, offset, acknowledged } = await run(simulated, poll, { 'transaction.boundary': 'connector' }, worker)
    await herder.stop()
    expect([await simulated.values('out'), acknowledged, await offset()]).toEqual([['1'], [0, null, null, null], 4])
  }))

test('reports a hung task, restarts it on request, and drops what it returns later', () =>
  simulateConnect(async (simulated) => {
    const poll: Poll = (count) =>
      count === 1 ? simulated.world.sleep(15_000).then(() => [record(1)]) : count === 2 ? [record(2)] : []
    const { herder, task, offset } = await run(simulated, poll, {}, { 'task.blocked.warn.ms': '2000' })
    expect(task()?.trace).toContain('has been in poll since')
    await herder.restart('s', 0)
    await simulated.world.sleep(10_000)
    expect([task()?.trace, await simulated.values('out'), await offset()]).toEqual([undefined, ['2'], 2])
  }))

test.each([{}, { 'producer.override.max.request.size': '9000000' }])(
  'names the limit that a large record exceeds with %j',
  (settings) =>
    simulateConnect(async ({ start, eventually }) => {
      const records = ['a', 'x'.repeat(1_500_000)].map((value) => ({ topic: 'out', value }))
      const source = defineSource({
        name: 'Large',
        version: '1',
        settings: {},
        start: () => ({ poll: async () => records.splice(0) }),
      })
      const { herder } = await start('worker', [source])
      await herder.putConnector('s', { 'connector.class': 'Large', ...settings })
      await eventually(() =>
        expect(herder.status('s')?.tasks[0]?.trace).toMatch(/Set .*max\.(request\.size|message\.bytes)/),
      )
    }),
)

test.each(['stop', 'continue'])('a possible gap neither fails a task nor hides a gap with task.on.gap=%s', (mode) =>
  simulateConnect(async (simulated) => {
    const poll: Poll = (count, context) => {
      if (count === 1 && mode === 'continue') context.reportGap!('rows were lost')
      context.reportGap!('a delete may cascade', { isCertain: false })
      return count === 1 ? [record(1, { value: mode === 'stop' ? 3 : 300 })] : []
    }
    const cast = {
      transforms: 'c',
      'transforms.c.type': 'org.apache.kafka.connect.transforms.Cast$Value',
      'transforms.c.spec': 'int8',
    }
    const { task } = await run(simulated, poll, { 'task.on.gap': mode, ...cast })
    const trace = expect.stringMatching(mode === 'stop' ? /may cascade/ : /rows were lost.*fit int8.*may cascade/)
    expect(task()).toMatchObject({ state: 'RUNNING', trace })
  }),
)
