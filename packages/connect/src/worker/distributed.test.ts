// @module-tag slow
import { expect, test } from 'vitest'
import type { Properties } from '../config/config-def.ts'
import { isTask } from '../storage/job.ts'
import { countingSource } from '../testing/counting-source.ts'
import { clusterSettings, type SimulatedConnect, simulateConnect } from '../testing/simulated-connect.ts'
import type { RunningWorker } from './start-worker.ts'

const four = { 'connector.class': 'Counting', 'tasks.max': '4' }
const taskCount = ({ herder }: RunningWorker) => [...herder.supervisor.runs.keys()].filter(isTask).length
const places = ({ herder }: RunningWorker) =>
  herder
    .status('x')
    ?.tasks.map(({ state, worker_id }) => `${state} ${worker_id}`)
    .sort()
const shared = ['RUNNING a', 'RUNNING a', 'RUNNING b', 'RUNNING b']

/** Starts the workers `a` (the leader) and `b`, each running two tasks of the connector `x`. */
async function twoWorkers(
  { start, eventually }: SimulatedConnect,
  settings: Properties = {},
  connector: Properties = {},
) {
  const source = countingSource()
  const join = (name: string) =>
    start(name, [source.plugin], { ...clusterSettings('g'), 'scheduled.rebalance.max.delay.ms': '0', ...settings })
  const a = await join('a')
  await a.herder.putConnector('x', { ...four, ...connector })
  await eventually(() => expect(source.live).toHaveLength(4))
  const b = await join('b')
  await eventually(() => expect(places(b)).toEqual(shared))
  return { a, b, join, ...source }
}

test.each([
  ['eager', 8],
  ['compatible', 6],
  ['sessioned', 6],
])('with the protocol %s, a second worker gets half of the tasks after %i starts', (protocol, startCount) =>
  simulateConnect(async (simulated) => {
    const { a, b, starts, doubled } = await twoWorkers(
      simulated,
      { 'connect.protocol': protocol },
      { 'stop.ms': '2000' },
    )
    expect(starts).toHaveLength(startCount)
    expect(b.metrics().snapshot()).toContainEqual({
      name: 'kafka_connect_coordinator_assigned_tasks',
      labels: {},
      value: 2,
    })
    await a.stop()
    await simulated.eventually(() => expect(places(b)).toEqual(Array(4).fill('RUNNING b')))
    expect(b.herder.isLeader).toBe(true)
    expect(doubled).toEqual([])
  }),
)

test('the tasks of a lost worker wait for its return, and are reassigned after the delay', () =>
  simulateConnect(async (simulated) => {
    const { world, eventually } = simulated
    const { a, b, join, starts } = await twoWorkers(simulated, { 'scheduled.rebalance.max.delay.ms': '20000' })
    await b.stop()
    await world.sleep(5_000)
    const back = await join('b')
    await world.sleep(2_000)
    expect(places(a)).toEqual(shared)
    expect(starts).toHaveLength(8)
    await back.stop()
    await world.sleep(18_000)
    expect(taskCount(a)).toBe(2)
    await eventually(() => expect(taskCount(a)).toBe(4))
  }))

test('KAFKA-9184: a worker that cannot reach the coordinator stops its tasks', () =>
  simulateConnect(async (simulated) => {
    const { world, eventually } = simulated
    const { a, b, live, doubled } = await twoWorkers(simulated)
    world.network.isolate('b')
    await eventually(() => expect(taskCount(a)).toBe(4))
    expect(taskCount(b)).toBe(0)
    world.network.heal()
    await eventually(() => expect(places(a)).toEqual(shared))
    expect([live.length, doubled]).toEqual([4, []])
  }))

test('KAFKA-9841: a worker that returns with an outdated assignment leaves no task running twice', () =>
  simulateConnect(async (simulated) => {
    const { world, eventually } = simulated
    const { a, live } = await twoWorkers(simulated)
    world.node('b').pause()
    await eventually(() => expect(live).toHaveLength(6))
    world.node('b').resume()
    await eventually(() => expect([places(a), [...live].sort()]).toEqual([shared, ['x-0', 'x-1', 'x-2', 'x-3']]))
  }))

test('KAFKA-9849: a worker that cannot read the config topic gives up its tasks', () =>
  simulateConnect(async (simulated) => {
    const { a, b, live, doubled } = await twoWorkers(simulated)
    await b.herder.parts.configs.log.stop()
    await a.herder.putConnector('y', { 'connector.class': 'Counting' })
    await simulated.eventually(() => expect([taskCount(a), taskCount(b), live.length]).toEqual([5, 0, 5]))
    expect(doubled).toEqual([])
  }))

test('KAFKA-9851: tasks that were stopped during an outage of the broker start again after it', () =>
  simulateConnect(async (simulated) => {
    const { broker, eventually } = simulated
    const { a, live, doubled } = await twoWorkers(simulated, { 'scheduled.rebalance.max.delay.ms': '300000' })
    broker.kill()
    await eventually(() => expect(live).toEqual([]))
    await broker.start()
    await eventually(() => expect([live.length, places(a)]).toEqual([4, shared]))
    expect(doubled).toEqual([])
  }))

test('KAFKA-13719: each worker restarts only its own tasks, also during a rebalance', () =>
  simulateConnect(async (simulated) => {
    const { a, join, live, starts, doubled } = await twoWorkers(simulated, {}, { 'stop.ms': '1000' })
    const restart = () => a.herder.restartAll('x', { includeTasks: true, onlyFailed: false })
    await restart()
    await simulated.world.sleep(3_000)
    expect(starts.slice(6).sort()).toEqual(['x-0', 'x-1', 'x-2', 'x-3'])
    const [c] = await Promise.all([join('c'), restart(), restart()])
    await simulated.world.sleep(8_000)
    expect([taskCount(c), live.length, doubled]).toEqual([1, 4, []])
  }))

test('source partitions that move between tasks and workers are not read again', () =>
  simulateConnect(async (simulated) => {
    const { world, eventually, values } = simulated
    const { a } = await twoWorkers(simulated, { 'offset.flush.interval.ms': '60000' }, { count: '60' })
    for (const shift of ['1', '2', '3']) {
      await world.sleep(1_050)
      await a.herder.patchConnector('x', { shift })
    }
    await eventually(async () => expect(new Set(await values('x')).size).toBe(240))
    expect(await values('x')).toHaveLength(240)
  }))

test.for([
  ['sessioned', 'a'],
  ['sessioned', 'b'],
  ['eager', 'a'],
])(
  'with the protocol %s, a connector is STOPPED only after its slow tasks on the worker %s have ended',
  ([protocol, slow]) =>
    simulateConnect(async ({ world, start, eventually }) => {
      const { plugin, live } = countingSource()
      const join = (name: string) => {
        const own: typeof plugin = {
          ...plugin,
          startTask: (properties, context) =>
            plugin.startTask({ ...properties, 'stop.ms': name === slow ? '4000' : '0' }, context),
        }
        return start(name, [own], { ...clusterSettings('g'), 'connect.protocol': protocol })
      }
      const workers = [await join('a'), await join('b')]
      const { herder } = workers[0]!
      for (const name of ['x', 'y']) await herder.putConnector(name, four)
      await eventually(() => expect(live).toHaveLength(8))
      await world.sleep(20_000)
      // Each worker runs one of the connectors, and tasks of both.
      for (const name of ['x', 'y']) {
        await herder.setTargetState(name, 'STOPPED')
        await eventually(() =>
          expect(workers.map((one) => one.herder.status(name)?.connector.state)).toContain('STOPPED'),
        )
        expect(live.filter((id) => id.startsWith(name))).toEqual([])
        await world.sleep(20_000)
      }
    }),
)

test("an offset reset waits for the tasks' last commits, and a delete leaves no status", () =>
  simulateConnect(async (simulated) => {
    const { a, b, live } = await twoWorkers(simulated, {}, { count: '1000', 'stop.ms': '2000' })
    await a.herder.setTargetState('x', 'STOPPED')
    await a.herder.alterOffsets('x')
    expect([live, await b.herder.offsets('x')]).toEqual([[], []])
    await a.herder.deleteConnector('x')
    await simulated.eventually(() => expect(b.herder.parts.statuses.statuses.size).toBe(0))
  }))

test.each([
  ['poll', 1],
  ['interval', 2],
])('exactly once by %s: no record is lost or repeated when workers freeze and die', (boundary, seed) =>
  simulateConnect(async (simulated) => {
    const { world, eventually, values } = simulated
    const connector = { count: '100', 'transaction.boundary': boundary, 'exactly.once.support': 'required' }
    const { a, b, join } = await twoWorkers(
      simulated,
      { 'exactly.once.source.support': 'enabled', 'session.timeout.ms': '6000' },
      connector,
    )
    await world.sleep(1_500)
    world.node('b').pause()
    await a.herder.patchConnector('x', { 'offsets.storage.topic': 'own-offsets' })
    await eventually(() => expect(places(a)).toEqual(Array(4).fill('RUNNING a')))
    world.node('b').resume()
    await world.sleep(2_500)
    world.node('a').kill()
    await join('a')
    await eventually(async () =>
      expect((await b.herder.offsets('x')).map(({ offset }) => offset?.last)).toEqual([100, 100, 100, 100]),
    )
    // The transaction marker may reach the offsets topic before it reaches the records' topic.
    await eventually(async () => expect((await values('x')).length).toBeGreaterThanOrEqual(400))
    const written = await values('x')
    for (const task of [0, 1, 2, 3]) {
      expect(written.filter((value) => value.startsWith(`${task}:`))).toEqual(
        Array.from({ length: 100 }, (_, index) => `${task}:${index + 1}`),
      )
    }
  }, seed),
)

test('skips invalid records in the internal topics, and rejects topics that would lose records', () =>
  simulateConnect(async (simulated) => {
    const { client, start } = simulated
    const { a, join } = await twoWorkers(simulated)
    const junk = [
      { key: 'commit-x', value: '{"tasks":2000000000}' },
      { key: 'connector-x', value: '{' },
      { key: '5', value: null },
    ]
    for (const topic of ['g-config', 'g-status', 'g-offset']) await client.produce(topic, junk)
    expect((await join('c')).herder.info('x')).toEqual(a.herder.info('x'))
    await client.admin.createTopic({ name: 'h-offset', partitions: 1 })
    await expect(start('d', [], clusterSettings('h'))).rejects.toThrow('h-offset has cleanup.policy=delete')
    await client.admin.createTopic({ name: 'i-config', partitions: 2, configs: { 'cleanup.policy': 'compact' } })
    await expect(start('e', [], clusterSettings('i'))).rejects.toThrow('i-config has 2 partitions')
  }))

test('opens a gap for a source that continues at a restored offset', () =>
  simulateConnect(async (simulated) => {
    const { client, eventually } = simulated
    const { a, live } = await twoWorkers(simulated)
    const offsetOf = (name: string) => ({ key: `["${name}",{"taskId":0}]`, value: '{"last":7}' })
    const headers = [{ key: 'ottla.restored', value: null }]
    await client.produce('g-offset', [{ ...offsetOf('restored'), headers }, offsetOf('ordinary')])
    for (const name of ['restored', 'ordinary']) await a.herder.putConnector(name, { 'connector.class': 'Counting' })
    await eventually(() => expect(live).toHaveLength(6))
    await eventually(() => expect(a.herder.status('restored')?.tasks[0]?.trace).toContain('snapshot of a lost cluster'))
    expect(a.herder.status('ordinary')?.tasks[0]?.trace).toBeUndefined()
  }))
