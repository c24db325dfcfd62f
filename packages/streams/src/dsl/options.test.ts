import { type Serde, string, topic } from '@ottla/client'
import { expect, test } from 'vitest'
import {
  JoinWindows,
  type KStream,
  KTable,
  keyValueStore,
  SessionWindows,
  SlidingWindows,
  StreamsBuilder,
  sessionStore,
  TimeWindows,
  Topology,
  UnlimitedWindows,
  versionedKeyValueStore,
  windowStore,
} from '../index.ts'
import { TopologyTestDriver } from '../testing/index.ts'

/** A serde that writes its tag before the string, so that the bytes show which serde a step has chosen. */
function tagged(tag: string): Serde<string> {
  return {
    ...string(),
    serialize: (value) => tag + value,
    deserialize: (bytes) => Buffer.from(bytes).toString().slice(1),
  }
}
const serdes = (tag: string) => ({ key: tagged(tag), value: tagged(tag) })
const k = () => 'k'
const yes = () => true
const pair = () => ['k', 'k'] as const
const tumbling = TimeWindows.ofSizeWithNoGrace(10)
const sliding = SlidingWindows.ofTimeDifferenceWithNoGrace(10)
const sessions = SessionWindows.ofInactivityGapWithNoGrace(10)
const near = JoinWindows.ofTimeDifferenceWithNoGrace(10)
const idle = () => ({ process() {} })

function inputs(options = {}) {
  const builder = new StreamsBuilder({ defaults: serdes('D'), ...options })
  const s = builder.stream('s', serdes('I'))
  const table = (name: string) => builder.table(name, { ...serdes('I'), logging: false })
  return { builder, s, g: s.groupByKey(), t: table('t'), u: table('u') }
}

// biome-ignore lint/suspicious/noExplicitAny: the steps have different key types
type Step = (given: ReturnType<typeof inputs>, options: object) => KStream<any, any> | KTable<any, any>

async function run(step: Step, options: object, builderOptions = {}) {
  const given = inputs(builderOptions)
  const result = step(given, options)
  ;(result instanceof KTable ? result.toStream() : result).to('out')
  const topology = given.builder.build()
  const driver = new TopologyTestDriver(topology)
  for (const name of 'uts') await driver.createInputTopic(topic(name, serdes('I'))).pipeInput('k', 'k', 100)
  const tagsIn = (name: string) => {
    const record = driver.written.findLast((one) => one.topic === name)
    return record && String.fromCharCode(record.key![0]!, record.value![0]!)
  }
  return { result, driver, topology, tagsIn }
}

// biome-ignore format: one case on each line
const tableSteps: [string, string, Step][] = [
  ['toTable', 'II', ({ s }, o) => s.toTable(o)],
  ['reduce', 'II', ({ g }, o) => g.reduce(k, o)],
  ['aggregate', 'ID', ({ g }, o) => g.aggregate(k, k, o)],
  ['tumbling reduce', 'II', ({ g }, o) => g.windowedBy(tumbling).reduce(k, o)],
  ['sliding aggregate', 'ID', ({ g }, o) => g.windowedBy(sliding).aggregate(k, k, o)],
  ['session reduce', 'II', ({ g }, o) => g.windowedBy(sessions).reduce(k, o)],
  ['cogroup', 'ID', ({ g }, o) => g.cogroup(k).aggregate(k, o)],
  ['windowed cogroup', 'ID', ({ g }, o) => g.cogroup(k).windowedBy(tumbling).aggregate(k, o)],
  ['session cogroup', 'ID', ({ g }, o) => g.cogroup(k).windowedBy(sessions).aggregate(k, k, o)],
  ['filter', 'II', ({ t }, o) => t.filter(yes, o)],
  ['filterNot', 'II', ({ t }, o) => t.filterNot(() => false, o)],
  ['mapValues', 'ID', ({ t }, o) => t.mapValues(k, o)],
  ['transformValues', 'ID', ({ t }, o) => t.transformValues(() => ({ transform: k }), o)],
  ['join', 'ID', ({ t, u }, o) => t.join(u, k, o)],
  ['foreign-key join', 'ID', ({ t, u }, o) => t.joinByForeignKey(u, k, k, o)],
  ['regrouped reduce', 'GG', ({ t }, o) => t.groupBy(pair, serdes('G')).reduce(k, k, o)],
  ['regrouped aggregate', 'GD', ({ t }, o) => t.groupBy(pair, serdes('G')).aggregate(k, k, k, o)],
]

test.each(tableSteps)(
  'the table of %s has the serdes %s, unless its options have others',
  async (_, inherited, step) => {
    const plain = await run(step, { store: 'x' })
    expect([plain.tagsIn('test-x-changelog'), plain.driver.getStateStore('x').isPersistent]).toEqual([inherited, true])
    const own = await run(step, { store: 'x', name: 'step', ...serdes('O') }, { stores: { isInMemory: true } })
    expect([own.tagsIn('test-x-changelog'), own.tagsIn('out'), own.driver.getStateStore('x').isPersistent]).toEqual([
      'OO',
      'OO',
      false,
    ])
    expect(own.result).toHaveProperty('queryableStoreName', 'x')
    expect(own.topology.describe()).toContain('Processor: step')
    const unlogged = await run(step, { store: 'x', logging: false, isInMemory: true })
    expect([unlogged.tagsIn('test-x-changelog'), unlogged.driver.getStateStore('x').isPersistent]).toEqual([
      undefined,
      false,
    ])
    await expect(run(step, { stor: 'x' })).rejects.toThrow('did you mean store?')
  },
)

// biome-ignore format: one case on each line
test.each<[string, string, string, Step]>([
  ['filter', 'II', 'II', ({ s }, o) => s.filter(yes, o)],
  ['mapValues', 'ID', 'IO', ({ s }, o) => s.mapValues(k, o)],
  ['flatMapValues', 'ID', 'IO', ({ s }, o) => s.flatMapValues(pair, o)],
  ['selectKey', 'DI', 'OI', ({ s }, o) => s.selectKey(k, o)],
  ['map', 'DD', 'OO', ({ s }, o) => s.map(pair, o)],
  ['flatMap', 'DD', 'OO', ({ s }, o) => s.flatMap(() => [pair()], o)],
  ['merge', 'DD', 'DD', ({ s, t }, o) => s.merge(t.toStream(), o)],
  ['repartition', 'II', 'OO', ({ s }, o) => s.repartition(o)],
  ['groupByKey', 'II', 'OO', ({ s }, o) => s.groupByKey(o).reduce(k)],
  ['groupBy', 'DI', 'OO', ({ s }, o) => s.groupBy(k, o).reduce(k)],
  ['toStream', 'DI', 'OI', ({ t }, o) => t.toStream(k, o)],
  ['a stream join', 'ID', 'OD', ({ s, t }, o) => s.selectKey(k).join(t.toStream(), k, near, o)],
  ['a table join', 'ID', 'OD', ({ s, t }, o) => s.selectKey(k).join(t, k, o)],
])('the result of %s has the serdes %s, and %s with options', async (_, inherited, own, step) => {
  expect([(await run(step, {})).tagsIn('out'), (await run(step, serdes('O'))).tagsIn('out')]).toEqual([inherited, own])
})

const source = (topics: string | string[] | RegExp = 'in') => new Topology(serdes('D')).addSource('s', { topics })
const store = (name = 'x') => keyValueStore(name, serdes('D'))
const after = { parents: ['s'] }

// biome-ignore format: one case on each line
test.each<[string, (given: ReturnType<typeof inputs>) => unknown]>([
  ['names no topic', () => source([])],
  ['both read the topic in', () => source().addSource('b', { topics: 'in' })],
  ['both read the topic in', () => source().addSource('b', { topics: /i./g })],
  ['both read the topic in', () => source(/I./i).addSource('b', { topics: ['other', 'in'] })],
  ['two steps with the name s', () => source().addProcessor('s', idle, after)],
  ['has no parent', () => source().addProcessor('p', idle, { parents: [] })],
  ['parent x, which does not exist', () => source().addSink('p', 'out', { parents: ['x'] })],
  ['from the sink x', () => source().addSink('x', 'out', after).addProcessor('p', idle, { parents: ['x'] })],
  ['two stores', () => source().addStateStore(store()).addStateStore(store())],
  ['two stores', () => source().addStateStore(store()).addGlobalStore(store(), idle, { topics: 'g', source: 'a', processor: 'b' })],
  ['no processor s', () => source().addStateStore(store(), 's')],
  ['store x, which does not exist', () => source().addProcessor('p', idle, { ...after, stores: ['x'] })],
  ['needs a serde for its keys', () => new Topology().addSource('s', { topics: 'in' })],
  ...['.', '..', 'a b', 'x'.repeat(250)].map((name): [string, () => unknown] => ['not a valid name', () => source().addStateStore(store(name))]),
  ['positive integer', ({ g }) => g.count({ maxEntries: 0 })],
  ['positive integer', ({ g }) => g.count({ maxEntries: 1.5 })],
  ['cannot have maxEntries', ({ g }) => g.count({ store: 'x', history: 1, maxEntries: 1 })],
  ['cannot have maxEntries', ({ g }) => g.windowedBy(tumbling).count({ maxEntries: 1 })],
  ['both sides of a join', ({ s }) => s.join(s, k, near, { thisStore: 'x', otherStore: 'x' })],
  ['cannot keep a history', ({ builder }) => builder.globalTable('g', { history: 1 })],
  ['cannot be suppressed', ({ g }) => g.count({ store: 'x', history: 1 }).suppress({ until: 1 })],
  ['cannot be suppressed', ({ s }) => s.toTable({ store: 'x', history: 1 }).suppress({ until: 1 })],
  ['needs a windowed table', ({ t }) => t.suppress({ until: 'windowCloses' })],
  ['cannot be combined', ({ g }) => g.windowedBy(tumbling).count().suppress({ until: 'windowCloses', whenFull: 'emitEarly' })],
])('an invalid topology is rejected: %s', (message, define) => {
  const given = inputs()
  const expected = expect.objectContaining({ kind: 'topology', message: expect.stringContaining(message) })
  expect(() => [define(given), given.builder.build()]).toThrow(expected)
})

// biome-ignore format: one case on each line
test.each<[string, number, number, (value: number, given: ReturnType<typeof inputs>) => unknown]>([
  ['a window size', 1, 0, (ms) => TimeWindows.ofSizeWithNoGrace(ms)],
  ['a grace period', 0, -1, (ms) => TimeWindows.ofSizeAndGrace(1, ms)],
  ['a gap', 1, 1.5, (ms) => SessionWindows.ofInactivityGapWithNoGrace(`${ms}ms`)],
  ['an advance', 10, 11, (ms) => tumbling.advanceBy(ms)],
  ['a start', 0, -1, (ms) => UnlimitedWindows.of().startOn(ms)],
  ['a join window', -10, -11, (ms) => near.before(ms)],
  ['a partition count', 1, 0, (partitions, { s }) => s.repartition({ partitions })],
  ['the retention of windows', 10, 9, (retention, { g }) => g.windowedBy(tumbling).count({ retention })],
  ['the retention of sliding windows', 20, 19, (retention, { g }) => g.windowedBy(sliding).count({ retention })],
  ['the retention of sessions', 10, 9, (retention, { g }) => g.windowedBy(sessions).count({ retention })],
  ['the grace of a table join', 5, 6, (grace, { s, builder }) => s.join(builder.table<string, string>('v', { store: 'v', history: 5 }), k, { grace })],
])('%s may be %d but not %d', (_, valid, invalid, define) => {
  const build = (value: number, given = inputs()) => [define(value, given), given.builder.build()]
  build(valid)
  expect(() => build(invalid)).toThrow(RangeError)
})

test('durations have units, and an eager join window lasts a day', () => {
  const sizes = (['2ms', '1.5s', '2m', '2h', '2d'] as const).map((size) => TimeWindows.ofSizeWithNoGrace(size).sizeMs)
  expect(sizes).toEqual([2, 1500, 120_000, 7_200_000, 172_800_000])
  expect([JoinWindows.of('1h').graceMs, JoinWindows.of('1d').graceMs]).toEqual([79_200_000, 0])
})

test('every kind of options rejects a misspelt name', () => {
  const { builder, s, t } = inputs()
  const typo = { ...serdes('D'), values: 1, topics: 'x', parents: ['s'] } as never
  for (const use of [
    () => builder.stream('x', typo),
    () => s.to('x', typo),
    () => s.repartition(typo),
    () => s.join(t, k, typo),
    () => s.join(s, k, near, typo),
    () => source().addSource('x', typo),
    () => source().addSink('x', 'x', typo),
    () => new StreamsBuilder({ defaults: typo }),
    ...[keyValueStore, windowStore, sessionStore, versionedKeyValueStore].map((create) => () => create('x', typo)),
  ])
    expect(use).toThrow('did you mean value?')
})
