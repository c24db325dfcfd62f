import { RetriableError } from '@ottla/connect-data'
import { expect, test } from 'vitest'
import type { Properties } from '../../config/config-def.ts'
import type { SinkContext, SinkTask } from '../../define/connector.ts'
import { defineSink } from '../../define/define.ts'
import { type SimulatedConnect, simulateConnect } from '../../testing/simulated-connect.ts'

const input = { topic: 'in', partition: 0 }

/** Runs a sink over the records a, b and c for four seconds. `puts` holds the values of each non-empty put. */
async function run(
  { client, start, world }: SimulatedConnect,
  script: (context: SinkContext, puts: string[]) => Partial<SinkTask>,
  connector: Properties = {},
  tracksPositions = false,
) {
  await client.produce('in', [{ value: 'a' }, { value: 'b' }, { value: 'c' }])
  const puts: string[] = []
  const startTask = (context: SinkContext): SinkTask => {
    const own = script(context, puts)
    return {
      ...own,
      put: (records) => {
        if (records.length === 0) return undefined
        puts.push(records.map(({ value }) => value).join(''))
        return own.put?.(records)
      },
    }
  }
  const { herder } = await start('worker', [
    {
      ...defineSink({
        name: 'Scripted',
        version: '1',
        settings: {},
        start: (_settings, context) => startTask(context),
      }),
      tracksPositions,
    },
  ])
  await herder.putConnector('s', { 'connector.class': 'Scripted', topics: 'in', ...connector })
  await world.sleep(4_000)
  const committed = async () => (await herder.offsets('s'))[0]?.offset?.kafka_offset ?? 0
  return { herder, puts, committed, state: () => herder.status('s')?.tasks[0]?.state }
}

test("redelivers the same records after a retriable error and the task's timeout, and commits nothing meanwhile", () =>
  simulateConnect(async (simulated) => {
    const { puts, committed } = await run(simulated, (context, seen) => ({
      put: () => {
        if (seen.length > 1) return
        context.timeout(6_000)
        throw new RetriableError('later')
      },
    }))
    await simulated.client.produce('in', [{ value: 'd' }])
    expect([puts, await committed()]).toEqual([['abc'], 0])
    await simulated.eventually(async () => expect([puts, await committed()]).toEqual([['abc', 'abc', 'd'], 4]))
  }))

test('redelivers records after a failed flush', () =>
  simulateConnect(async (simulated) => {
    const { puts, committed } = await run(simulated, (_context, seen) => ({
      flush: () => (seen.length === 1 ? Promise.reject(new Error('lost')) : undefined),
    }))
    expect([puts, await committed()]).toEqual([['abc', 'abc'], 3])
  }))

test.each([
  [2, 2],
  [9, 0],
])('a task seeks in open; if preCommit returns %i, %i is committed', (offset, expected) =>
  simulateConnect(async (simulated) => {
    const { puts, committed } = await run(simulated, ({ seek }) => ({
      open: () => seek([{ ...input, offset: 1 }]),
      preCommit: () => [{ ...input, offset }],
    }))
    expect([puts, await committed()]).toEqual([['bc'], expected])
  }),
)

test('delivers no records while the task or the user has paused', () =>
  simulateConnect(async (simulated) => {
    let resume = () => {}
    const { herder, puts } = await run(simulated, (context) => {
      resume = () => context.resume(context.assignment())
      return { open: context.pause }
    })
    await herder.setTargetState('s', 'PAUSED')
    resume()
    await simulated.world.sleep(3_000)
    expect(puts).toEqual([])
    await herder.setTargetState('s', 'STARTED')
    await simulated.eventually(() => expect(puts).toEqual(['abc']))
  }))

test.each([
  ['is tolerated', { 'errors.tolerance': 'all' }, ['RUNNING', 3, ['b']]],
  ['is not tolerated', {}, ['FAILED', 0, ['b']]],
  [
    'does not fit into the queue',
    { 'errors.tolerance': 'all', 'producer.override.max.request.size': '10' },
    ['FAILED', 0, []],
  ],
])('a reported record that %s is never committed unhandled', (_case, settings, expected) =>
  simulateConnect(async (simulated) => {
    const script = ({ reportError }: SinkContext): Partial<SinkTask> => ({
      put: ([, second]) => void reportError({ ...second! }, new Error('bad')),
    })
    const { state, committed } = await run(simulated, script, {
      'errors.deadletterqueue.topic.name': 'dead',
      ...settings,
    })
    expect([state(), await committed(), await simulated.values('dead')]).toEqual(expected)
  }),
)

test('a restart replaces a sink that hangs in put', () =>
  simulateConnect(async (simulated) => {
    const { herder, puts, committed } = await run(simulated, (_context, seen) => ({
      put: () => (seen.length === 1 ? new Promise(() => {}) : undefined),
    }))
    await herder.restart('s', 0)
    await simulated.world.sleep(3_000)
    expect([puts, await committed()]).toEqual([['abc', 'abc'], 3])
  }))

test('a sink survives a long broker outage', () =>
  simulateConnect(async (simulated) => {
    const { broker, world, client, eventually } = simulated
    const { puts, committed } = await run(simulated, () => ({}))
    broker.kill()
    await world.sleep(200_000)
    await broker.start()
    await client.produce('in', [{ value: 'd' }])
    await eventually(async () => expect([puts, await committed()]).toEqual([['abc', 'd'], 4]))
  }))

test('skips a partition that is lost before it is opened, and reads it after rejoining', () =>
  simulateConnect(async ({ client, start, world, eventually }) => {
    await client.produce('in', [{ value: 'a' }])
    const seen: unknown[] = []
    const startTask = (_settings: unknown, context: SinkContext): SinkTask => {
      // The first put begins before the assignment arrives, and delays `open` until the session has expired.
      const busy = context.platform.clock.sleep(30_000)
      context.timeout(1)
      return {
        open: () => void seen.push('open'),
        put: (records) => busy.then(() => void seen.push(...records.map(({ value }) => value))),
      }
    }
    const { herder } = await start('worker', [
      defineSink({ name: 'Slow', version: '1', settings: {}, start: startTask }),
    ])
    await herder.putConnector('s', { 'connector.class': 'Slow', topics: 'in' })
    await world.sleep(4_000)
    world.node('worker').pause()
    await world.sleep(15_000)
    world.node('worker').resume()
    await eventually(() => expect([herder.status('s')?.tasks[0]?.trace, seen]).toEqual([undefined, ['open', 'a']]))
  }))

test("a sink's position is the target of a seek that is still pending", () =>
  simulateConnect(async (simulated) => {
    const positions: number[] = []
    const script = (context: SinkContext, seen: string[]) => ({
      put: () => {
        if (seen.length === 1) context.seek([{ ...input, offset: 1 }])
        positions.push(context.reader!.position(input))
      },
    })
    expect((await run(simulated, script, {}, true)).puts).toEqual(['abc', 'bc'])
    expect(positions).toEqual([1, 3])
  }))

test('a sink that tracks its positions commits no offset of a replaced topic', () =>
  simulateConnect(async (simulated) => {
    const { client, world } = simulated
    let isFlushed = false
    const script = (): Partial<SinkTask> => ({ preCommit: (offsets) => (isFlushed ? offsets : []) })
    const { committed } = await run(simulated, script, {}, true)
    await client.admin.topics.delete(['in'])
    await client.admin.createTopic({ name: 'in', partitions: 1 })
    await client.produce(
      'in',
      [...'wxyz'].map((value) => ({ value })),
    )
    await world.sleep(4_000)
    isFlushed = true
    await world.sleep(4_000)
    expect(await committed()).toBe(0)
  }))

test('a long put counts as working while it commits its progress, and as waiting once it does not', () =>
  simulateConnect(async (simulated) => {
    const { world } = simulated
    const { herder } = await run(simulated, (context) => ({
      put: async (records) => {
        for (const { offset } of records) {
          await world.sleep(15_000)
          await context.commit!({ ...input, offset: offset + 1 })
        }
        await world.sleep(60_000)
      },
    }))
    const stateAfter = (waitMs: number) =>
      world.sleep(waitMs).then(() => herder.withHealth(herder.status('s')!).tasks[0]?.health?.state)
    expect([await stateAfter(40_000), await stateAfter(30_000)]).toEqual(['working', 'waiting'])
  }))
