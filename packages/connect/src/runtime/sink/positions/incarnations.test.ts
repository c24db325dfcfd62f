import { MovingTopic } from '@ottla/broker/testing'
import { expect, test } from 'vitest'
import { defineSink } from '../../../define/define.ts'
import { type SinkRecord, uniqueTopicOf } from '../../../record.ts'
import { textConverters } from '../../../testing/simulated-connect.ts'
import { startWorker } from '../../../worker/start-worker.ts'

test.each(MovingTopic.WAYS)('gives each record one name of its own through a %s', { tags: 'slow' }, (way) =>
  MovingTopic.run(async (topic) => {
    const { world, old, client } = topic
    const objects = new Map<string, unknown>()
    const put = (records: readonly SinkRecord[]) => {
      for (const record of records) objects.set(`${uniqueTopicOf(record)}+${record.offset}`, record.value)
    }
    const plugins = [
      defineSink({ name: 'Own', version: '1', settings: {}, start: () => ({ identifiesByOffset: true, put }) }),
    ]
    const copy = async (cluster: string) => {
      const properties = {
        'bootstrap.servers': `${cluster}:9092`,
        'offset.flush.interval.ms': '1000',
        ...textConverters,
      }
      const { herder } = await startWorker({
        plugins,
        platform: world.node('worker').platform,
        rest: false,
        properties,
      })
      await herder.putConnector('s', { 'connector.class': 'Own', topics: 'orders' })
      await world.sleep(4000)
    }
    await topic.move(way)
    await copy('old')
    // The group's offset moves with a delay, so a record is delivered again.
    const [committed] = await old.admin.groups.committed('connect-s')
    await client.admin.groups.commit('connect-s', [{ ...committed!, offset: 1 }])
    await copy('new')
    expect([...objects.values()]).toEqual([0, 1, 2, 3, 4].map((id) => JSON.stringify({ id })))
    expect([...objects.keys()].slice(2, 4)).toEqual(['orders+2', expect.stringContaining('orders~')])
  }),
)
