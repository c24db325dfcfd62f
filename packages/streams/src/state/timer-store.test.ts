import { string, topic } from '@ottla/client'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import {
  type KeyValueStore,
  keyValueStore,
  type Processor,
  type ProcessorContext,
  type StoreBuilder,
  StreamRecord,
  type TimerStore,
  Topology,
  timerStore,
} from '../index.ts'
import { Scene, text } from '../testing/scene.ts'
import { TopologyTestDriver } from '../testing/topology-test-driver.ts'
import { timerStoreWithLayout } from './timer-store.ts'

type By = 'streamTime' | 'wallClock'

/** The value of a record is the time of its key's timer, `cancel`, or `COUNT*TIME` for the timers of many keys. */
function reminding(): Processor<string, string, string, string> {
  let context: ProcessorContext<string, string>
  return {
    init(given) {
      context = given
    },
    process({ key, value }) {
      const timers = context.getStateStore<TimerStore<string, string>>('timers')
      const [first, second] = value.split('*').map(Number)
      if (value === 'cancel') timers.cancel(key)
      else if (second === undefined) timers.set(key, first!, `set ${key}`)
      else for (let index = 0; index < first!; index++) timers.set(`${key}${index}`, second)
    },
    onTimer: ({ key, atMs, value }) => context.forward(new StreamRecord(key, `${value ?? key}@${atMs}`, atMs)),
  }
}

function topologyOf(by: By, make = reminding): Topology {
  return new Topology(text)
    .addSource('in', { topics: 'in' })
    .addProcessor('remind', make, { parents: ['in'], stores: [timerStore('timers', { ...text, by })] })
    .addSink('out', 'out', { parents: ['remind'] })
}

it.each<By>(['streamTime', 'wallClock'])('fires the timers by %s as a model does, through restarts', (by) => {
  const step = fc.record({
    key: fc.constantFrom('a', 'b', 'ab', 'é'),
    atMs: fc.option(fc.nat(300), { freq: 5 }),
    elapsedMs: fc.nat(30),
    restarts: fc.boolean(),
  })
  const property = fc.property(fc.array(step, { maxLength: 30 }), async (steps) => {
    const driver = new TopologyTestDriver(topologyOf(by))
    const [input, output] = [driver.createInputTopic(topic('in', text)), driver.createOutputTopic(topic('out', text))]
    const model = new Map<string, number>()
    let nowMs = 0
    for (const { key, atMs, elapsedMs, restarts } of steps) {
      nowMs += elapsedMs
      if (atMs === null) model.delete(key)
      else model.set(key, atMs)
      await input.pipeInput(key, String(atMs ?? 'cancel'), nowMs)
      if (restarts) await driver.restart()
      await driver.advanceWallClockTime(elapsedMs)
      const due = [...model].filter(([, ms]) => ms <= nowMs).sort((a, b) => a[1] - b[1] || (a[0] < b[0] ? -1 : 1))
      for (const [one] of due) model.delete(one)
      expect(output.readValuesToList()).toEqual(due.map(([one, ms]) => `set ${one}@${ms}`))
    }
  })
  return fc.assert(property, { seed: 1, numRuns: 60 })
})

it('lets entries expire if no processor has onTimer', async () => {
  const driver = new TopologyTestDriver(
    topologyOf('wallClock', () => ({ ...reminding(), onTimer: undefined }) as never),
  )
  const timers = driver.getStateStore<TimerStore<string, string>>('timers')
  await driver.createInputTopic(topic('in', text)).pipeInput('a', '100')
  await driver.advanceWallClockTime(99)
  expect(timers.get('a')).toEqual({ store: 'timers', key: 'a', atMs: 100, value: 'set a' })
  await driver.advanceWallClockTime(1)
  expect(timers.get('a')).toBeNull()
})

it('rejects an invalid time, a value without a serde, and two processors for the same timers', () => {
  const store = timerStore<string, string>('timers', { key: string(), by: 'wallClock' })
  const topology = new Topology(text).addSource('in', { topics: 'in' })
  topology.addProcessor('one', reminding, { parents: ['in'], stores: [store] })
  const timers = new TopologyTestDriver(topology).getStateStore<TimerStore<string, string>>('timers')
  expect(() => timers.set('a', Number.NaN)).toThrow('timers: NaN is not a time')
  expect(() => timers.set('a', 1, 'value')).toThrow('needs a serde for the values')
  topology.addProcessor('two', reminding, { parents: ['in'], stores: [store] })
  expect(() => new TopologyTestDriver(topology)).toThrow('one and two have onTimer')
})

it('fires a timer once on the instance that takes over after a crash', () =>
  Scene.run(async (scene) => {
    const options = { defaults: 'safe-v1' } as const
    await scene.start('one', topologyOf('wallClock'), options)
    const atMs = Math.ceil(scene.client.clock.now()) + 20_000
    await scene.write('in', String(atMs))
    await scene.world.sleep(2000)
    scene.world.node('one').restart()
    await scene.start('two', topologyOf('wallClock'), options)
    expect(await scene.read('out')).toEqual([])
    await scene.expectRecords('out', [`set k@${atMs}`])
    await scene.start('two', topologyOf('wallClock'), options)
    await scene.world.sleep(5000)
    expect(await scene.read('out')).toHaveLength(1)
  }))

it('fires all overdue timers before the next record, although that takes several turns', () =>
  Scene.run(async (scene) => {
    await scene.client.produce('in', [
      { key: 'k', value: '2500*50', timestampMs: 10 },
      { key: 'other', value: 'cancel', timestampMs: 60 },
      { key: 'k999', value: 'cancel', timestampMs: 70 },
    ])
    await scene.start('one', topologyOf('streamTime'))
    await scene.until(async () => (await scene.read('out')).length === 2500)
    expect((await scene.read('out')).at(-1)).toBe('k999@50')
  }))

it('takes over the entries of a key-value store that has its layout, and follows a changed delay', () =>
  Scene.run(async (scene) => {
    const start = (store: StoreBuilder) => {
      let context: ProcessorContext<string, string>
      const make = (): Processor<string, string, string, string> => ({
        init(given) {
          context = given
        },
        process: ({ key, value }) => context.getStateStore<KeyValueStore<string, string>>('times').put(key, value),
        onTimer: ({ key, atMs }) => context.forward(new StreamRecord(key, String(atMs), atMs)),
      })
      const topology = new Topology(text)
        .addSource('in', { topics: 'in' })
        .addProcessor('expire', make, { parents: ['in'], stores: [store] })
        .addSink('out', 'out', { parents: ['expire'] })
      return scene.start('one', topology, { defaults: 'safe-v1' })
    }
    const timers = (delayMs: number) =>
      timerStoreWithLayout(
        'times',
        { key: string(), by: 'wallClock' },
        {
          delayMs,
          toRow: (timeMs) => Buffer.from(String(timeMs)),
          timeOf: (row) => Number(Buffer.from(row).toString()),
          valueIn: () => null,
        },
      )
    const updatedMs = Math.ceil(scene.client.clock.now())
    await scene.write('in', String(updatedMs))
    // Each of these leaves its local files to the next one.
    for (const store of [keyValueStore('times', text), timers(3_600_000)]) {
      const app = await start(store)
      await scene.world.sleep(3000)
      await app.close()
    }
    await start(timers(50_000))
    await scene.expectRecords('out', [String(updatedMs + 50_000)])
  }))
