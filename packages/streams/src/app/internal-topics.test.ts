// @module-tag slow
import { succeeded } from '@ottla/client'
import { describe, expect, test } from 'vitest'
import { JoinWindows, StreamsBuilder, TimeWindows } from '../index.ts'
import { concatenation, Scene, text } from '../testing/scene.ts'

type Define = (builder: StreamsBuilder) => unknown

function build(define: Define) {
  const builder = new StreamsBuilder({ defaults: text })
  define(builder)
  return builder.build()
}

const rekeyed = (builder: StreamsBuilder, topic: string | string[]) => builder.stream(topic).selectKey(String)
const window = JoinWindows.ofTimeDifferenceWithNoGrace(1)
const unlogged = { logging: false }

describe.each(['classic', 'streams'] as const)('with the %s protocol', (groupProtocol) => {
  // biome-ignore format: one case on each line
  test.each<[string, Define, Record<string, number>]>([
    ['the largest upstream topic', (b) => rekeyed(b, ['in', 'wide']).repartition({ name: 'a' }).groupBy(String).count({ store: 'b' }), { 'a-repartition': 3, 'b-repartition': 3, 'b-changelog': 3 }],
    ['an explicit count', (b) => b.stream('wide').repartition({ name: 'a', partitions: 2 }).repartition({ name: 'b' }), { 'a-repartition': 2, 'b-repartition': 2 }],
    ['a joined table', (b) => rekeyed(b, 'wide').join(b.table<string, string>('in', unlogged), String, { name: 'a' }), { 'a-repartition': 1 }],
    ['the larger side of a join', (b) => rekeyed(b, 'in').join(rekeyed(b, 'wide'), String, window, { name: 'a', ...unlogged }), { 'a-left-repartition': 3, 'a-right-repartition': 3 }],
    ['the other table of a join', (b) => rekeyed(b, 'in').toTable({ name: 'a', ...unlogged }).join(b.table('wide', unlogged), String), { 'a-repartition': 3 }],
    ['the other stream of a cogroup', (b) => rekeyed(b, 'in').groupByKey({ name: 'a' }).cogroup(String).cogroup(b.stream<string, string>('wide').groupByKey(), String).aggregate(String, unlogged), { 'a-repartition': 3 }],
    ['each side of a foreign-key join', (b) => b.table('in', unlogged).joinByForeignKey(b.table('wide', unlogged), String, String, { name: 'a' }), { 'a-subscription-registration-topic': 3, 'a-subscription-response-topic': 1, 'a-subscription-store-changelog': 3 }],
  ])('internal topics take their partitions from %s', (_, define, expected) =>
    Scene.run(async (scene) => {
      await scene.client.admin.createTopic({ name: 'wide', partitions: 3 })
      await scene.start('one', build(define), { groupProtocol })
      const topics = (await scene.client.admin.topics.list()).filter(({ name }) => name.startsWith('app-'))
      expect(Object.fromEntries(topics.map(({ name, partitions }) => [name.slice(4), partitions.length]))).toEqual(expected)
    }))

  test("internal topics have Kafka's settings, overridden by those of the application and the store", () =>
    Scene.run(
      async (scene) => {
        const topology = build((builder) => {
          const grouped = builder.stream('in').groupBy(String, { name: 'r' })
          grouped.count({ store: 'plain', logging: { 'segment.ms': '7000' } })
          grouped.count({ store: 'versions', history: 5 })
          grouped.windowedBy(TimeWindows.ofSizeAndGrace(10, 5)).count({ store: 'windows' })
          grouped
            .windowedBy(TimeWindows.ofSizeAndGrace(10, 5))
            .count({ store: 'limited', logging: { 'retention.ms': '115' } })
        })
        await scene.start('one', topology, {
          groupProtocol,
          topicConfig: { 'segment.ms': '9000' },
          windowstoreChangelogAdditionalRetentionMs: 100,
        })
        for (const [name, expected] of Object.entries({
          'r-repartition': { 'cleanup.policy': 'delete', 'retention.ms': '-1', 'segment.bytes': '52428800' },
          'plain-changelog': { 'cleanup.policy': 'compact', 'segment.ms': '7000' },
          'versions-changelog': { 'cleanup.policy': 'compact', 'min.compaction.lag.ms': '86400005' },
          'windows-changelog': { 'cleanup.policy': 'compact,delete', 'retention.ms': '-1' },
          'limited-changelog': { 'retention.ms': '115' },
        })) {
          const [described] = succeeded(
            await scene.client.admin.configs.describe([{ type: 'topic', name: `app-${name}` }]),
          )
          expect(Object.fromEntries(described!.settings.map(({ name, value }) => [name, value]))).toMatchObject({
            'segment.ms': '9000',
            'message.timestamp.type': 'CreateTime',
            ...expected,
          })
        }
      },
      1,
      { 'log.message.timestamp.type': 'LogAppendTime' },
    ))

  test('an unusable changelog stops the instance', () =>
    Scene.run(async (scene) => {
      const options = { groupProtocol, consumer: { defaultApiTimeoutMs: 2000 } }
      const expected = { kind: 'topology', message: expect.stringContaining('app-all-changelog') }
      await expect(scene.start('one', concatenation(), { ...options, replicationFactor: 2 })).rejects.toMatchObject(
        expected,
      )
      await scene.client.admin.createTopic({ name: 'app-all-changelog', partitions: 2 })
      await expect(scene.start('one', concatenation(), options)).rejects.toMatchObject(expected)
    }))

  test('deleting a source topic stops all instances', () =>
    Scene.run(
      async (scene) => {
        const options = { groupProtocol, consumer: { defaultApiTimeoutMs: 2000 } }
        const apps = [
          await scene.start('one', concatenation(), options),
          await scene.start('two', concatenation(), options),
        ]
        await scene.client.admin.topics.delete(['in'])
        await scene.until(() => apps.every(({ state }) => state === 'failed'))
        for (const { failure } of apps) expect(String(failure)).toMatch(/source topic.* missing|in does not exist/i)
        expect(apps[0]!.failure).toMatchObject({ kind: 'topology' })
      },
      1,
      { 'auto.create.topics.enable': 'false' },
    ))
})

test('committed records are purged from repartition topics at the interval, and never from the input', () =>
  Scene.run(async (scene) => {
    await scene.start(
      'one',
      build((builder) => builder.stream('in').repartition({ name: 'r' }).to('out')),
      { repartitionPurgeIntervalMs: 10_000 },
    )
    for (const value of 'ab') {
      await scene.write('in', value)
      await scene.world.sleep(4000)
      expect(await scene.read('app-r-repartition')).toEqual([value])
      await scene.world.sleep(7000)
      expect(await scene.read('app-r-repartition')).toEqual([])
    }
    expect([await scene.read('in'), scene.warnings]).toEqual([['a', 'b'], []])
  }))

test('a pattern matches neither the changelogs nor the topics of the brokers', () =>
  Scene.run(async (scene) => {
    for (const name of ['app-x', 'other-changelog', '__x'])
      await scene.client.admin.createTopic({ name, partitions: 1 })
    const topology = build((builder) => builder.stream(/.*[-_].*/).toTable({ store: 'all' }))
    await expect(scene.start('one', topology, { groupProtocol: 'streams' })).rejects.toMatchObject({ kind: 'config' })
    const { threads, subtopologies } = (await scene.start('one', topology)).report()
    expect(threads[0]!.tasks[0]!.inputs.map(({ topic }) => topic)).toEqual(['app-x', 'other-changelog'])
    expect(subtopologies[0]!.nodes[0]).toMatchObject({ topics: [], pattern: '.*[-_].*' })
  }))

test("a source's own reset takes precedence over offsetResetOf, and that over auto.offset.reset", () =>
  Scene.run(async (scene) => {
    for (const topic of ['in', 'table', 'dead'])
      await scene.client.produce(
        topic,
        [90, 30].map((age) => ({ value: `${topic} ${age}`, timestampMs: scene.client.clock.now() - age * 1000 })),
      )
    const topology = build((builder) =>
      builder
        .stream('in', { reset: { before: 60_000 } })
        .merge(builder.stream(['table', 'dead']))
        .to('out'),
    )
    await scene.start('one', topology, {
      consumer: { autoOffsetReset: 'latest', offsetResetOf: (topic) => (topic === 'dead' ? 'latest' : 'earliest') },
    })
    await scene.expectRecords('out', ['table 90', 'in 30', 'table 30'])
  }))

test('an instance rejects the tasks of a leader with another topology', () =>
  Scene.run(async (scene) => {
    await scene.start('one', concatenation())
    const other = await scene.start(
      'two',
      build((builder) => builder.stream('table').to('out')),
    )
    await scene.until(() => other.state === 'failed')
    expect(other.failure).toMatchObject({ kind: 'assignment', message: expect.stringContaining('same topology') })
  }, 2))

test('a streams group describes its member and topology', () =>
  Scene.run(async (scene) => {
    const topology = build((builder) => {
      builder.stream(['table', 'in']).repartition({ name: 'r' }).toTable({ name: 't', store: 's' })
      builder.globalTable('dead', { name: 'g', store: 'gs' })
    })
    const app = await scene.start('one', topology, {
      groupProtocol: 'streams',
      numStandbyReplicas: 1,
      rackAwareAssignmentTags: ['zone'],
      clientTags: { zone: 'z' },
      consumer: { clientRack: 'r', groupInstanceId: 'i' },
    })
    await scene.world.sleep(6000)
    expect(scene.warnings.map((line) => line.split(' ')[0])).toEqual(['num.standby.replicas', 'rack.aware.assignment'])
    const repartition = ['app-r-repartition']
    expect(await scene.client.admin.groups.describeStreams(['app'], { includeTopology: true })).toMatchObject([
      {
        topologyEpoch: 0,
        members: [{ instanceId: 'i-1', rackId: 'r', clientTags: { zone: 'z' }, processId: app.report().processId }],
        subtopologies: [
          { id: '0', sourceTopics: ['in', 'table'], repartitionSinkTopics: repartition, changelogTopics: [] },
          { sourceTopics: [], repartitionSourceTopics: repartition, changelogTopics: ['app-s-changelog'] },
        ],
        topology: {
          subtopologies: [
            { nodes: [{ nodeType: 1 }, { nodeType: 2 }, { nodeType: 3, sinkTopic: repartition[0] }] },
            {
              nodes: [
                { sourceTopics: repartition, successors: ['t'] },
                { stores: ['s'], sinkTopic: null },
              ],
            },
          ],
          globalStores: [{ source: { sourceTopics: ['dead'] }, processor: { name: 'g', stores: ['gs'] } }],
        },
      },
    ])
  }))
