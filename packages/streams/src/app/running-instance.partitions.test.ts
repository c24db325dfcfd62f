import { describe, expect, test } from 'vitest'
import { QueryableStoreTypes, StreamsBuilder } from '../index.ts'
import { concatenation, Scene, text } from '../testing/scene.ts'

describe('after a topic has gained partitions', { tags: 'slow' }, () => {
  test.for(['running', 'restored'])('a %s global table has the latest row of each key', (state) =>
    Scene.run(async (scene) => {
      const builder = new StreamsBuilder({ defaults: text })
      builder.globalTable('table', { store: 'rows' })
      const start = () => scene.start('one', builder.build())
      const write = (key: string, value: string, partition: number) =>
        scene.client.produce('table', [{ key, value, partition }])
      for (const key of 'ab') await write(key, 'old', 1)
      const running = state === 'running' ? await start() : undefined
      await scene.client.admin.topics.createPartitions([{ topic: 'table', count: 3 }])
      await write('a', 'new', 2)
      await write('b', 'new', 0)
      await scene.world.sleep(12_000)
      const rows = (running ?? (await start())).store('rows', QueryableStoreTypes.keyValueStore())
      expect([rows.get('a'), rows.get('b')]).toEqual(['new', 'new'])
    }, 2),
  )

  test.for(['classic', 'streams'] as const)(
    'a safe %s group fails before it commits a result for a moved key',
    (groupProtocol) =>
      Scene.run(async (scene) => {
        const app = await scene.start('one', concatenation(), { defaults: 'safe-v1', groupProtocol })
        await scene.write('in', 'a')
        await scene.expectRecords('out', ['a'])
        await scene.client.admin.topics.createPartitions([{ topic: 'in', count: 3 }])
        await scene.client.produce('in', [{ key: 'k', value: 'b', partition: 1 }])
        await scene.world.sleep(30_000)
        expect(await scene.read('out')).toEqual(['a'])
        expect(String(app.failure)).toMatch(/has 2 partitions, but the application needs 3.*repartition\(\)/)
      }, 2),
  )

  test('a safe application that repartitions its input keeps the state of a moved key', () =>
    Scene.run(async (scene) => {
      const builder = new StreamsBuilder({ defaults: text })
      builder
        .stream('in')
        .repartition({ name: 'by-key' })
        .groupByKey()
        .reduce((before, value) => `${before}${value}`, { store: 'all' })
        .toStream()
        .to('out')
      await scene.start('one', builder.build(), { defaults: 'safe-v1' })
      await scene.write('in', 'a')
      await scene.expectRecords('out', ['a'])
      await scene.client.admin.topics.createPartitions([{ topic: 'in', count: 3 }])
      await scene.client.produce('in', [{ key: 'k', value: 'b', partition: 1 }])
      await scene.expectRecords('out', ['a', 'ab'])
      await scene.client.produce('in', [{ key: 'k', value: 'c', partition: 2 }])
      await scene.expectRecords('out', ['a', 'ab', 'abc'])
    }, 2))

  test('an idle thread reads their first records in spite of a reset to latest', () =>
    Scene.run(async (scene) => {
      const builder = new StreamsBuilder({ defaults: text })
      builder.stream('in', { reset: 'latest' }).to('out')
      await scene.write('in', 'old')
      await scene.start('one', builder.build(), { numStreamThreads: 2 })
      await scene.client.admin.topics.createPartitions([{ topic: 'in', count: 2 }])
      await scene.client.produce('in', [{ value: 'new', partition: 1 }])
      await scene.expectRecords('out', ['new'])
    }))
})

test.for([[['new']], [[]]])(
  'a join goes on after the topic of its table was created again with %j',
  { tags: 'slow' },
  ([rows]) =>
    Scene.run(async (scene) => {
      const builder = new StreamsBuilder({ defaults: text })
      builder
        .stream('in')
        .leftJoin(builder.table('table'), (order) => order)
        .to('out')
      await scene.write('table', 'a', 'b', 'c')
      await scene.start('one', builder.build())
      await scene.world.sleep(1000)
      await scene.client.admin.topics.delete(['table'])
      await scene.client.admin.createTopic({ name: 'table', partitions: 1 })
      for (const row of rows!) await scene.write('table', row)
      await scene.world.sleep(5000)
      await scene.write('in', 'order')
      await scene.expectRecords('out', ['order'])
    }),
)

test.for([
  ['running', ['new']],
  ['running', []],
  ['stopped', ['new']],
] as const)('a %s table reports once that its topic was created again with %j', { tags: 'slow' }, ([state, rows]) =>
  Scene.run(async (scene) => {
    const builder = new StreamsBuilder({ defaults: text })
    builder.stream('in').leftJoin(builder.table('table'), (order) => order)
    const topology = builder.build()
    const start = async () => {
      const app = await scene.start('one', topology)
      await scene.world.sleep(1000)
      return app
    }
    await scene.write('table', 'old')
    await (await start()).close()
    const app = await start()
    expect(scene.warnings).toEqual([])
    if (state === 'stopped') await app.close()
    await scene.client.admin.topics.delete(['table'])
    await scene.client.admin.createTopic({ name: 'table', partitions: 1 })
    for (const row of rows) await scene.write('table', row)
    if (state === 'stopped') await start()
    await scene.world.sleep(5000)
    expect(scene.warnings.filter((line) => line.startsWith('TOPIC_RECREATED'))).toHaveLength(1)
  }),
)

test.for([5000, 200_000])(
  'the check of the partition counts outlasts an outage of %i ms',
  { tags: 'slow' },
  (outageMs) =>
    Scene.run(async (scene) => {
      let stopping: Promise<void> | undefined
      // The cache passes the result on when the commit begins, right before the check.
      const topology = concatenation(() => {
        stopping ??= scene.broker.stop()
        return stopping
      })
      const app = await scene.start('one', topology, { defaults: 'safe-v1' })
      await scene.write('in', 'a')
      await scene.until(() => stopping !== undefined)
      await scene.world.sleep(outageMs)
      await scene.broker.start()
      await scene.expectRecords('out', ['a'])
      expect(app.failure).toBeUndefined()
    }),
)
