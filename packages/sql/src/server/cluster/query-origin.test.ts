import { connect } from '@ottla/client'
import { expect, it, onTestFinished, vi } from 'vitest'
import { PATIENCE, startSqlBroker, TestServer } from '../../testing/test-server.ts'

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
