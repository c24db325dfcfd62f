import { DataError } from '@ottla/connect-data'
import { expect, test } from 'vitest'
import type { Properties } from '../../config/config-def.ts'
import type { SinkPlugin, SinkTask } from '../../define/connector.ts'
import { defineSink } from '../../define/define.ts'
import { type SimulatedConnect, simulateConnect } from '../../testing/simulated-connect.ts'

const LETTERS = [...'abcdefghij']
const tolerant = { 'errors.tolerance': 'all', 'errors.deadletterqueue.topic.name': 'dead' }
type Write = (values: readonly unknown[]) => void

/** Runs a sink over ten records. Its target rejects a whole write for which `findError` returns an error. */
async function run(
  { client, start }: SimulatedConnect,
  create: (write: Write) => SinkTask,
  findError: (values: readonly unknown[]) => unknown,
  settings: Properties,
  more: Partial<SinkPlugin> = {},
) {
  await client.produce(
    'in',
    LETTERS.map((value) => ({ value })),
  )
  const written = new Set<unknown>()
  const write: Write = (values) => {
    const error = values.length > 0 && findError(values)
    if (error) throw error
    for (const value of values) written.add(value)
  }
  const { herder } = await start('worker', [
    { ...defineSink({ name: 'Own', settings: {}, start: () => create(write) }), ...more },
  ])
  await herder.putConnector('s', { 'connector.class': 'Own', topics: 'in', ...settings })
  return {
    written: () => [...written].join(''),
    committed: async () => (await herder.offsets('s'))[0]?.offset?.kafka_offset ?? 0,
    task: () => herder.withHealth(herder.status('s')!).tasks[0],
  }
}

const direct = (write: Write): SinkTask => ({ put: (records) => write(records.map(({ value }) => value)) })

/** It keeps its buffer after a failed write, or loses it. */
const buffering =
  (keepsFailed: boolean, sizeMax = Infinity) =>
  (write: Write): SinkTask => {
    const buffer: unknown[] = []
    const flush = () => {
      write(keepsFailed ? buffer : buffer.splice(0))
      buffer.length = 0
    }
    return {
      flush,
      put: (records) => {
        buffer.push(...records.map(({ value }) => value))
        if (buffer.length >= sizeMax) flush()
      },
    }
  }

const rejects = (values: readonly unknown[]) =>
  values.some((value) => value === 'b' || value === 'h') && new DataError('no such customer')
const inPairs = { 'consumer.override.max.poll.records': '2' }

test.each([
  ['writes at once', direct],
  ['writes in flush', buffering(false)],
  ['keeps its buffer after a failure', buffering(true)],
  ['writes earlier records in a later put', buffering(false, 3)],
])('sets only the bad records of a sink aside that %s', (_name, create) =>
  simulateConnect(async (simulated) => {
    const { written, committed, task } = await run(simulated, create, rejects, { ...tolerant, ...inPairs })
    await simulated.eventually(async () => expect(await committed()).toBe(10))
    expect([written(), await simulated.values('dead')]).toEqual(['acdefgij', ['b', 'h']])
    const deadLetters = { count: 2, lastError: 'no such customer' }
    await simulated.eventually(() => expect(task()?.health).toMatchObject({ state: 'working', deadLetters }))
  }),
)

test.each([
  ['errors are not tolerated', {}, {}, direct, 'The sink failed at in-0, offset 1: no such customer'],
  ['nothing would keep it', { 'errors.tolerance': 'all' }, {}, direct, 'set errors.deadletterqueue.topic.name'],
  ['the sink handles its failures', tolerant, { handlesFailures: true }, direct, 'no such customer'],
  [
    'the task has preCommit',
    tolerant,
    {},
    (write: Write) => ({ ...direct(write), preCommit: () => [] }),
    'context.reportError',
  ],
])('a bad record fails the task if %s', (_name, settings, more, create, message) =>
  simulateConnect(async (simulated) => {
    const { committed, task } = await run(simulated, create, rejects, settings, more)
    await simulated.eventually(() =>
      expect(task()).toMatchObject({ state: 'FAILED', trace: expect.stringContaining(message) }),
    )
    expect(await committed()).toBeLessThan(2)
  }),
)

const safe = { defaults: 'safe-v2', 'errors.deadletterqueue.topic.name': 'dead', ...inPairs }

test.each([
  ['writes at once', direct],
  ['writes in flush', buffering(true)],
  ['drops its buffer in a failed put', buffering(false, 3)],
])('with safe-v2, a sink that %s gets a new connection after an unknown error, and loses nothing', (_name, create) =>
  simulateConnect(async (simulated) => {
    let isDown = true
    const connect = (write: Write) => {
      const isBroken = isDown
      return create((values) => {
        if (isBroken && values.length > 0) throw new Error('Channel closed')
        write(values)
      })
    }
    const { written, committed, task } = await run(simulated, connect, () => false, safe)
    await simulated.world.sleep(90_000)
    expect(task()?.health).toMatchObject({ state: 'waiting', reason: expect.stringContaining('Channel closed') })
    isDown = false
    await simulated.eventually(async () => expect(await committed()).toBe(10))
    expect([written(), await simulated.values('dead')]).toEqual([LETTERS.join(''), []])
  }),
)

test('without safe-v2, an unknown error fails the task', () =>
  simulateConnect(async (simulated) => {
    const { task } = await run(simulated, direct, () => new Error('HTTP 500'), { ...tolerant, defaults: 'safe-v1' })
    await simulated.eventually(() => expect(task()?.state).toBe('FAILED'))
    expect(await simulated.values('dead')).toEqual([])
  }))

test('a sink that waits at an unknown error names its batch', () =>
  simulateConnect(async (simulated) => {
    const { task } = await run(simulated, direct, (values) => values.includes('d') && new TypeError('a bug'), safe)
    await simulated.eventually(() =>
      expect(task()?.health).toMatchObject({
        state: 'waiting',
        reason: 'a bug (in the batch of in-0, offsets 2 to 3)',
      }),
    )
  }))

test.each([61, 64, 67])(
  'with safe-v2, a sink reports a missing topic, and reads it when it appears after %i s',
  (seconds) =>
    simulateConnect(async (simulated) => {
      const { client, world } = simulated
      const { written, task } = await run(simulated, direct, () => false, { ...safe, topics: 'later' })
      await world.sleep(seconds * 1_000)
      expect(task()?.health).toMatchObject({
        state: 'waiting',
        reason: expect.stringContaining('topic later is missing'),
      })
      await client.admin.topics.create([{ name: 'later', partitions: 1 }])
      await client.produce('later', [{ value: 'x' }])
      await world.sleep(5_000)
      expect(written()).toBe('x')
      await world.sleep(5_000)
      expect(task()?.health).toEqual({ state: 'working' })
    }),
)

test('with safe-v2, a sink whose pattern matches no topic yet is healthy', () =>
  simulateConnect(async (simulated) => {
    const { task } = await run(simulated, direct, () => false, { ...safe, topics: '', 'topics.regex': 'later.*' })
    await simulated.world.sleep(30_000)
    expect(task()?.health).toEqual({ state: 'working' })
  }))
