// @module-tag slow
import { succeeded, topic } from '@ottla/client'
import { expect, test } from 'vitest'
import {
  JoinWindows,
  type KStream,
  type ProcessingContext,
  type SessionStore,
  SessionWindows,
  type StoreBuilder,
  StreamsBuilder,
  sessionStore,
  TimeWindows,
  Windowed,
  type WindowStore,
  windowStore,
} from '../index.ts'
import { Scene, text } from '../testing/scene.ts'

const HOUR = 3_600_000
/** Five days before the simulated clock starts. */
const START = Date.UTC(2025, 11, 27)
const writeAt = (scene: Scene, hours: number, value: string) =>
  scene.client.produce('in', [{ key: 'k', value, timestampMs: START + hours * HOUR }])

function build(define: (stream: KStream<string, string>) => unknown) {
  const builder = new StreamsBuilder({ defaults: text })
  define(builder.stream(topic('in', text)))
  return builder.build()
}

test.for([
  ['a new changelog', 'classic', false],
  ['the changelog of an earlier release', 'classic', true],
  ['the changelog of a streams group', 'streams', false],
] as const)('%s keeps an open window of old data, and loses it by event time', ([, groupProtocol, exists]) =>
  Scene.run(
    async (scene) => {
      const name = 'app-w-changelog'
      const configs = { 'cleanup.policy': 'compact,delete', 'retention.ms': String(25 * HOUR) }
      if (exists) await scene.client.admin.createTopic({ name, partitions: 1, configs })
      const topology = build((stream) =>
        stream
          .groupByKey()
          .windowedBy(TimeWindows.ofSizeWithNoGrace(HOUR))
          .reduce((a, b) => a + b, { store: 'w' })
          .toStream()
          .selectKey(() => 'k')
          .to('out', text),
      )
      for (const [machine, hours, value] of [
        ['one', 0, 'a'],
        ['two', 0, 'b'],
        ['three', 30, 'c'],
      ] as const) {
        const app = await scene.start(machine, topology, { groupProtocol, repartitionPurgeIntervalMs: 1000 })
        await writeAt(scene, hours, value)
        await scene.world.sleep(4000)
        await app.close()
      }
      expect(await scene.read('out')).toEqual(['a', 'ab', 'c'])
      expect(await scene.read(name)).toEqual(['c'])
    },
    1,
    { 'log.retention.check.interval.ms': '1000', 'log.initial.task.delay.ms': '0' },
  ),
)

const writing =
  (store: StoreBuilder, put: (context: ProcessingContext, timestamp: number) => void) =>
  (stream: KStream<string, string>) => {
    let context: ProcessingContext
    const init = (given: ProcessingContext) => {
      context = given
    }
    stream.process(() => ({ init, process: ({ timestamp }) => put(context, timestamp) }), { stores: [store] })
  }

test.each<[string, Parameters<typeof build>[0]]>([
  ['a versioned table', (stream) => stream.toTable({ store: 's', history: HOUR })],
  [
    'a window store',
    writing(windowStore('s', { ...text, size: 1, retention: HOUR }), (context, at) =>
      context.getStateStore<WindowStore<string, string>>('s').put('k', 'v', at),
    ),
  ],
  [
    'a session store',
    writing(sessionStore('s', { ...text, retention: HOUR }), (context, at) =>
      context.getStateStore<SessionStore<string, string>>('s').put(new Windowed('k', at, at), 'v'),
    ),
  ],
])('a write to the expired part of %s is a late record', (_, define) =>
  Scene.run(async (scene) => {
    await scene.start('one', build(define), { lateRecordTopic: 'dead' })
    await writeAt(scene, 5, 'new')
    await writeAt(scene, 0, 'old')
    await scene.expectRecords('dead', ['old'])
  }),
)

test('the compaction lag of a versioned store covers the age of its data', () =>
  Scene.run(async (scene) => {
    const { configs } = scene.client.admin
    const [resource, name] = [{ type: 'topic', name: 'app-v-changelog' } as const, 'min.compaction.lag.ms']
    const lagAfter = async (hours: number) => {
      await writeAt(scene, hours, 'a')
      await scene.world.sleep(4000)
      const [described] = succeeded(await configs.describe([resource], { names: [name] }))
      return Math.round(Number(described!.settings[0]!.value) / HOUR)
    }
    const topology = build((stream) => stream.toTable({ store: 'v', history: HOUR }))
    await scene.start('one', topology, { repartitionPurgeIntervalMs: 1000 })
    expect([await lagAfter(0), await lagAfter(72)]).toEqual([120 + 25, 48 + 25])
    await configs.alter([{ resource, changes: [{ name, operation: 'set', value: String(49 * HOUR) }] }])
    expect(await lagAfter(120)).toBe(49)
  }))

test('the history of a versioned store outlasts idleness and a stop, and a long crash is reported', () =>
  Scene.run(async (scene) => {
    const lagHours = async () => {
      await scene.world.sleep(6000)
      const resource = { type: 'topic', name: 'app-v-changelog' } as const
      const found = await scene.client.admin.configs.describe([resource], { names: ['min.compaction.lag.ms'] })
      return Math.round(Number(succeeded(found)[0]!.settings[0]!.value) / HOUR)
    }
    const passTwoDays = () => scene.world.node('one').time.jump(48 * HOUR)
    const topology = build((stream) => stream.toTable({ store: 'v', history: HOUR }))
    await writeAt(scene, 119, 'a')
    const app = await scene.start('one', topology)
    expect(await lagHours()).toBe(25)
    passTwoDays()
    expect(await lagHours()).toBe(48 + 25)
    await app.close()
    expect(await lagHours()).toBeGreaterThan(24 * 3650)
    passTwoDays()
    await scene.start('one', topology)
    expect([await lagHours(), scene.warnings]).toEqual([96 + 25, []])
    passTwoDays()
    await scene.start('one', topology)
    expect(scene.warnings).toEqual([expect.stringContaining('HISTORY_COMPACTED')])
  }))

test('KAFKA-13499: a restore skips the windows that a store had dropped', () =>
  Scene.run(async (scene) => {
    const topology = build((stream) => {
      stream
        .groupByKey()
        .windowedBy(TimeWindows.ofSizeAndGrace(HOUR, HOUR))
        .reduce((a, b) => a + b, { store: 'w' })
        .toStream()
        .selectKey(() => 'k')
        .to('out', text)
      stream.join(stream, (a, b) => a + b, JoinWindows.ofTimeDifferenceAndGrace(1, 2 * HOUR)).to('table', text)
    })
    for (const hours of [0, 1, 8, 9]) await writeAt(scene, hours, String(hours))
    const app = await scene.start('one', topology)
    await scene.world.sleep(2000)
    await app.close()
    const counts: number[] = []
    await scene.start('two', topology, {
      onRestore: ({ kind, restoredCount }) => void (kind === 'end' && counts.push(restoredCount)),
    })
    expect(counts).toEqual([2, 2, 2])
    await writeAt(scene, 8, 'x')
    await scene.expectRecords('out', ['0', '1', '8', '9', '8x'])
    await scene.expectRecords('table', ['00', '11', '88', '99', 'x8', '8x', 'xx'])
  }))

test('a purge keeps an open session whose last record is days older than its end', () =>
  Scene.run(async (scene) => {
    const topology = build((stream) =>
      stream
        .groupByKey()
        .windowedBy(SessionWindows.ofInactivityGapWithNoGrace(24 * HOUR))
        .reduce((a, b) => a + b, { store: 's' }),
    )
    for (const hours of [0, 20, 40, 60, 1]) await writeAt(scene, hours, 'a')
    await scene.start('one', topology, { commitIntervalMs: 1000, repartitionPurgeIntervalMs: 1000 })
    await scene.world.sleep(2000)
    await scene.client.produce('in', [{ key: 'other', value: 'b', timestampMs: START + 61 * HOUR }])
    await scene.world.sleep(3000)
    expect(await scene.read('app-s-changelog')).toEqual(['aaaaa', 'b'])
  }))

test('a purge keeps the windows that a processor writes days ahead of its records', () =>
  Scene.run(async (scene) => {
    const builder = new StreamsBuilder()
    builder.addStateStore(windowStore('due', { ...text, size: HOUR, retention: 10 * HOUR }))
    builder.stream('in', text).process(
      () => {
        let due: WindowStore<string, string>
        return {
          init: (context: ProcessingContext) => {
            due = context.getStateStore('due')
          },
          process: ({ value }) => due.put('order', value, START + Number(value) * HOUR),
        }
      },
      { stores: ['due'] },
    )
    for (const [hours, dueHours] of [
      [0, '0'],
      [1, '72'],
      [70, '73'],
    ] as const)
      await writeAt(scene, hours, dueHours)
    await scene.start('one', builder.build(), { commitIntervalMs: 1000, repartitionPurgeIntervalMs: 1000 })
    await scene.world.sleep(2000)
    await writeAt(scene, 71, '74')
    await scene.world.sleep(3000)
    expect(await scene.read('app-due-changelog')).toEqual(['72', '73', '74'])
  }))

test('a changelog keeps an open window that is days ahead of its Kafka timestamps', () =>
  Scene.run(async (scene) => {
    const topology = build((stream) =>
      stream
        .groupByKey()
        .windowedBy(TimeWindows.ofSizeWithNoGrace(4 * HOUR))
        .reduce((a, b) => a + b, { store: 'w' })
        .toStream()
        .selectKey(() => 'k')
        .to('out', text),
    )
    const aheadMs = START + 8 * 24 * HOUR
    const options = {
      eventTimeHeader: 'all',
      repartitionPurgeIntervalMs: 1000,
      defaultTimestampExtractor: () => aheadMs,
    } as const
    for (const [machine, key, value] of [
      ['one', 'k', 'a'],
      ['two', 'other', 'x'],
      ['three', 'k', 'b'],
    ] as const) {
      const app = await scene.start(machine, topology, options)
      await scene.client.produce('in', [{ key, value }])
      await scene.world.sleep(4000)
      await app.close()
      // Stands for a record that the application writes three days later.
      const changes = [{ name: 'message.timestamp.after.max.ms', operation: 'set', value: String(100 * HOUR) }] as const
      succeeded(
        await scene.client.admin.configs.alter([{ resource: { type: 'topic', name: 'app-w-changelog' }, changes }]),
      )
      await scene.client.produce('app-w-changelog', [{ key: Buffer.alloc(13), value: null, timestampMs: aheadMs }])
    }
    const values = []
    for await (const { value } of scene.client.read({ topic: 'out', partition: 0, from: 'earliest', until: 'end' }))
      values.push(String(Buffer.from(value!)))
    expect(values).toEqual(['a', 'x', 'ab'])
  }))
