import { MatrixScene, MovingTopic } from '@ottla/broker/testing'
import { startWorker } from '@ottla/connect/worker'
import { expect, it } from 'vitest'
import { readProgress } from '../format/progress.ts'
import { MemoryWarehouse, simulatedSinkSettings } from '../testing/memory-warehouse.ts'
import { readRows } from '../testing/read-rows.ts'

async function openLake({ world }: Pick<MovingTopic, 'world'>) {
  const { platform } = world.node('worker')
  const warehouse = new MemoryWarehouse(platform.clock)
  const properties = {
    'bootstrap.servers': 'new:9092,old:9092',
    'key.converter': 'StringConverter',
    'value.converter': 'StringConverter',
  }
  const plugins = [warehouse.createSink((_step, request) => request())]
  const { herder } = await startWorker({ plugins, platform, rest: false, properties })
  return async (cluster: string, settings = {}) => {
    await herder.putConnector('sink', {
      ...simulatedSinkSettings,
      ...settings,
      topics: 'orders',
      'consumer.override.bootstrap.servers': `${cluster}:9092`,
    })
    await world.sleep(4000)
    const { trace } = herder.status('sink')!.tasks[0]!
    await herder.deleteConnector('sink')
    const table = warehouse.tables.get('default.orders')!
    const ids = (await readRows(warehouse.files, table)).map(({ id }) => id).sort()
    return { trace, ids, gaps: readProgress(table).gaps?.map(({ message }) => message) }
  }
}

it.each(MovingTopic.WAYS)('has each record once after a %s', { tags: 'slow' }, (way) =>
  MovingTopic.run(async (topic) => {
    const copy = await openLake(topic)
    await topic.move(way)
    await copy('old')
    const gaps = way === 'promotion' ? undefined : [expect.stringContaining('lost offsets 2 to 2')]
    const expected = { ids: [0, 1, 2, 3, 4], gaps, trace: gaps?.[0] }
    expect([await copy('new'), await copy('new')]).toEqual([expected, expected])
    expect((await copy('old')).trace).toContain('keep-offsets')
  }),
)

it('stops at the copy of a topic that was re-created before it moved', { tags: 'slow' }, () =>
  MovingTopic.run(async (topic) => {
    const copy = await openLake(topic)
    await topic.write(topic.old, 9)
    await copy('old')
    await topic.world.sleep(1000)
    await topic.old.admin.topics.delete(['orders'])
    await topic.old.admin.topics.create([{ name: 'orders' }])
    await topic.move('promotion')
    expect(await copy('new')).toMatchObject({ ids: [9], trace: expect.stringContaining('not known to be a copy') })
  }),
)

it('notices a truncation after the log has grown past its position again', { tags: 'slow' }, () =>
  MatrixScene.run(async (scene) => {
    const copy = await openLake(scene)
    const broker = scene.brokers.get('old')!
    await scene.write('ab')
    await copy('old')
    broker.kill()
    const file = await broker.node.restart().disk.open(`/data/orders-0/${'0'.repeat(20)}.log`, 'read-write')
    await file.truncate((await file.sizeBytes()) / 2)
    await file.close()
    await broker.start()
    await scene.write('cd')
    expect(await copy('old')).toMatchObject({ ids: [...'ab'], trace: expect.stringContaining('truncated to offset 1') })
    const passed = { ids: [...'abcd'], gaps: [expect.stringContaining('truncated')] }
    expect(await copy('old', { 'tables.on.gap': 'continue' })).toMatchObject(passed)
    expect(await copy('old')).toMatchObject(passed)
  }),
)

it('reports nothing if a transaction ends in a later leader epoch than its records', { tags: 'slow' }, () =>
  MatrixScene.run(async (scene) => {
    const copy = await openLake(scene)
    const broker = scene.brokers.get('old')!
    await scene.admin.producer({ transactionalId: 't' }).transaction(async (transaction) => {
      await transaction.send('orders', { key: 'a', value: '{"id":"a"}' })
      broker.kill()
      broker.node.restart()
      await broker.start()
    })
    const expected = { ids: ['a'], trace: undefined, gaps: undefined }
    expect([await copy('old'), await copy('old')]).toEqual([expected, expected])
  }),
)
