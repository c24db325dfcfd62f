import { MovingTopic } from '@ottla/broker/testing'
import { startWorker } from '@ottla/connect/worker'
import { expect, test } from 'vitest'
import { mirrorConnectors } from '../connectors.ts'

async function openMirror({ world, client }: MovingTopic) {
  const properties = {
    'bootstrap.servers': 'new:9092',
    'key.converter': 'ByteArrayConverter',
    'value.converter': 'ByteArrayConverter',
  }
  const { herder } = await startWorker({
    plugins: mirrorConnectors,
    platform: world.node('worker').platform,
    rest: false,
    properties,
  })
  return async (cluster: string) => {
    await herder.putConnector('m', {
      'connector.class': 'MirrorSourceConnector',
      topics: 'orders',
      'errors.tolerance': 'all',
      'source.cluster.alias': 'east',
      'source.cluster.bootstrap.servers': `${cluster}:9092`,
      'target.cluster.bootstrap.servers': 'new:9092',
      'replication.factor': '1',
      'offset-syncs.topic.replication.factor': '1',
    })
    await world.sleep(8000)
    const { trace } = herder.status('m')!.tasks[0]!
    await herder.deleteConnector('m')
    await world.sleep(2000)
    const ids: number[] = []
    for await (const { value } of client.read({ topic: 'east.orders', partition: 0, from: 0, until: 'end' }))
      ids.push(JSON.parse(Buffer.from(value!).toString()).id)
    return { ids, trace }
  }
}

test.each(MovingTopic.WAYS)('copies each record once after a %s of the source', { tags: 'slow' }, (way) =>
  MovingTopic.run(async (topic) => {
    const copy = await openMirror(topic)
    await topic.move(way)
    await copy('old')
    const trace = way === 'promotion' ? undefined : expect.stringContaining('lost offsets 2 to 2')
    const expected = { ids: [0, 1, 2, 3, 4], trace }
    expect([await copy('new'), await copy('new')]).toEqual([expected, expected])
  }),
)

test('shows in its status that retention has overtaken it', { tags: 'slow' }, () =>
  MovingTopic.run(async (topic) => {
    const copy = await openMirror(topic)
    await topic.write(topic.old, 0)
    await copy('old')
    await topic.write(topic.old, 1, 2)
    await topic.old.admin.topics.deleteRecords([{ topic: 'orders', partition: 0, offset: 2 }])
    expect(await copy('old')).toEqual({ ids: [0, 2], trace: expect.stringContaining('orders-0 were deleted') })
  }),
)

test('skips no record while its target is read-only', { tags: 'slow' }, () =>
  MovingTopic.run(async (topic) => {
    const copy = await openMirror(topic)
    await topic.old.admin.topics.create([{ name: 'east.orders' }])
    await topic.client.admin.links.create({ name: 'old', source: 'old:9092', topics: ['east.orders'] })
    await topic.write(topic.old, 0, 1)
    expect((await copy('old')).trace).toContain('could not be written to east.orders')
    await topic.client.admin.links.promote('old')
    expect(await copy('old')).toEqual({ ids: [0, 1] })
  }),
)
