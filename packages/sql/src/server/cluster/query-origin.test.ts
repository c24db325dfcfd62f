import { MovingTopic } from '@ottla/broker/testing'
import { connect } from '@ottla/client'
import { expect, it, onTestFinished, vi } from 'vitest'
import { PATIENCE, startSqlBroker, TestServer } from '../../testing/test-server.ts'
import { completeMovedQuery } from './query-origin.ts'

async function startCluster(clusterId: string) {
  const broker = await startSqlBroker({ clusterId, settings: { 'cluster.link.sync.interval.ms': '600000' } })
  const client = await connect({ bootstrapServers: broker.bootstrap })
  onTestFinished(() => client.close().then(() => broker.stop()))
  return { broker, client, order: () => client.produce('orders', [{ key: 'ann', value: '{"n":1}' }]) }
}

it('continues a query that was created after the last sync of a link', { tags: 'slow', timeout: 120_000 }, async () => {
  const [old, next] = [await startCluster('c291cmNlLW9mLWEtbGluaw'), await startCluster('dGhyZWUtbm9kZXMtb2YtMQ')]
  const { admin } = next.client
  await old.order()
  const first = await TestServer.start(old.broker)
  await first.execute("CREATE STREAM orders (id STRING KEY, n INT) WITH (KAFKA_TOPIC='orders', VALUE_FORMAT='JSON');")
  await admin.links.create({ name: 'old', source: old.broker.bootstrap, topicPattern: '.*' })
  const untilCopied = () =>
    vi.waitFor(
      async () => expect((await admin.links.describe('old')).topics).toMatchObject([{ lag: 0 }, { lag: 0 }]),
      PATIENCE,
    )
  await untilCopied()
  await first.execute('CREATE TABLE totals AS SELECT id, COUNT(*) c FROM orders GROUP BY id;')
  await first.stop()
  await old.order()
  await untilCopied()
  await admin.links.failover('old')
  await next.order()

  const second = await TestServer.start(next.broker)
  onTestFinished(() => second.stop())
  await vi.waitFor(
    async () => expect(await second.rows("SELECT c FROM totals WHERE id = 'ann';")).toEqual([[2]]),
    PATIENCE,
  )
  expect(
    await admin.configs.describe([{ type: 'topic', name: 'TOTALS' }], { names: ['cleanup.policy'] }),
  ).toMatchObject([{ settings: [{ value: 'compact' }] }])
})

/** Returns the offsets of a query that was to start at `offset` of `orders` in the old cluster. */
async function startAt({ client }: MovingTopic, offset: number, timeMs = client.clock.now()) {
  const start = {
    groupId: `at-${offset}`,
    offsets: [0, 1].map((partition) => ({ topic: 'orders', partition, offset })),
  }
  await completeMovedQuery(client, start.groupId, { clusterId: 'old', timeMs, topics: [], start })
  return (await client.admin.groups.committed(start.groupId)).flatMap((one) =>
    one.topic === 'orders' ? one.offset : [],
  )
}

it.each(['failover', 'restore'] as const)(
  'skips no new record if a %s has lost the start of a query',
  { tags: 'slow' },
  (way) =>
    MovingTopic.run(async (topic) => {
      await topic.move(way)
      expect([await startAt(topic, 1), await startAt(topic, 4)]).toEqual([[1], [2]])
    }),
)

it('waits for a link, and reads all of an input that was never copied', { tags: 'slow' }, () =>
  MovingTopic.run(async (topic) => {
    const { admin } = topic.client
    await admin.links.create({ name: 'old', source: 'old:9092', topics: ['orders'] })
    await expect(startAt(topic, 1)).rejects.toThrow('a link still copies orders')
    await admin.links.failover('old')
    await admin.topics.delete(['orders'])
    for (const name of ['orders', 'other']) await admin.createTopic({ name, partitions: 1 })
    await admin.groups.commit('at-1', [{ topic: 'other', partition: 0, offset: 0 }])
    const createdMs = topic.client.clock.now()
    await topic.write(topic.client, 1, 2)
    await expect(startAt(topic, 2)).rejects.toThrow('reset-offsets at-2 --topic orders --to-datetime 20')
    await admin.groups.commit('at-2', [{ topic: 'orders', partition: 0, offset: 2 }])
    expect(await startAt(topic, 2)).toEqual([2])
    const warn = vi.fn()
    Object.assign(topic.client.cluster, { logger: { warn, debug: vi.fn(), info: vi.fn() } })
    expect(await startAt(topic, 1, createdMs)).toEqual([0])
    expect(warn.mock.calls).toMatchObject([[{ topic: 'orders' }, expect.stringContaining('reads a whole partition')]])
  }),
)
