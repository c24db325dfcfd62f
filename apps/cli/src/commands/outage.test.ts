// @module-tag slow
import { connect, succeeded } from '@ottla/client'
import { startDrain } from '@ottla/operations'
import { startBroker, startCluster } from '@ottla/testing'
import { expect, it, vi } from 'vitest'
import { runOttla } from '../testing/run-ottla.ts'

const until = (check: () => Promise<void>) => vi.waitFor(check, { timeout: 30_000, interval: 100 })

it('names failing writes until one succeeds again', async () => {
  await using kafka = await startBroker({ topics: ['orders'] })
  await using client = await connect({ bootstrapServers: kafka.brokers, logger: false })
  const health = (...args: string[]) => runOttla('cluster', 'health', '-b', kafka.bootstrapServers, ...args)
  kafka.faults.fillDisk()
  const writing = client.produce('orders', [{ value: 'order 17' }], { timeoutMs: 120_000 })
  await until(async () =>
    expect(await health()).toMatchObject({ code: 1, out: expect.stringMatching(/^writes fail: /) }),
  )
  expect(JSON.parse((await health('-o', 'json')).out)).toMatchObject([{ problem: 'writes fail', topic: null }])
  kafka.faults.freeDisk()
  await writing
  expect(await health()).toMatchObject({ code: 0, out: expect.stringMatching(/^healthy/) })
}, 180_000)

it('prints what it can while partitions have no leader, and says that a returned broker is drained', async () => {
  await using kafka = await startCluster({ brokers: 3, settings: { 'offsets.topic.replication.factor': 1 } })
  await using client = await connect({ bootstrapServers: kafka.brokers, logger: false })
  const { admin } = client
  await kafka.topic('refunds').produce('refund 3')
  await admin.groups.commit('billing', [{ topic: 'refunds', partition: 0, offset: 1 }])
  const { coordinatorId } = await admin.groups.describe('billing')
  const [lost, kept] = [...client.metadata.brokers.values()].filter(({ id }) => id !== coordinatorId)
  succeeded(await admin.topics.create([{ name: 'orders', assignment: [[kept!.id], [lost!.id]] }]))
  await client.produce(
    'orders',
    [0, 0, 1].map((partition) => ({ partition, value: 'order' })),
  )
  await admin.groups.commit(
    'billing',
    [0, 1].map((partition) => ({ topic: 'orders', partition, offset: 1 })),
  )
  const ottla = (...args: string[]) => runOttla(...args, '-b', `${kept!.host}:${kept!.port}`)
  const stop = async (id: number) => {
    await kafka.broker(id).kill()
    await until(async () => expect((await ottla('cluster')).out).not.toMatch(new RegExp(`^${id} `, 'm')))
  }
  await stop(lost!.id)

  const gap = { code: 1, err: expect.stringMatching(/orders-1.* could not be read: .*no leader/) }
  const topics = await ottla('topics', 'describe', 'orders', '-o', 'json')
  expect(topics).toMatchObject(gap)
  expect(JSON.parse(topics.out)[0].partitions).toMatchObject([{ latest: 2 }, { leader: -1, latest: null }])
  const groups = await ottla('groups', 'describe', 'billing', '-o', 'json')
  expect(groups).toMatchObject(gap)
  expect(JSON.parse(groups.out)).toMatchObject([{ lag: 1 }, { currentOffset: 1, lag: null }, { topic: 'refunds' }])
  expect(await ottla('transactions', 'find-hanging', '--topic', 'orders')).toMatchObject(gap)
  const producers = await ottla('transactions', 'describe-producers', '--topic', 'orders', '--partition', '1')
  expect(producers.err).toContain('orders-1 has no leader')

  expect((await ottla('cluster')).err).toContain(`broker ${lost!.id} is down`)
  const preview = async (...args: string[]) =>
    (await ottla('partitions', 'elect', '--election-type', 'unclean', '--dry-run', ...args)).err
  expect(await preview()).toContain('would elect nobody: no replica can lead')
  expect(await preview('--leader', '9')).toContain('broker 9 has no live replica')
  expect(await preview('--topic', 'orders', '--partition', '0')).toContain('no such partition lacks a leader')

  await startDrain(client, lost!.id)
  await kafka.broker(lost!.id).start()
  await until(async () => expect((await ottla('cluster')).err).toContain(`broker ${lost!.id} is drained`))
  await until(async () => expect(JSON.stringify(kafka.logs)).toContain('a running broker gets no replicas'))

  await stop(coordinatorId)
  expect(await ottla('groups', 'list')).toMatchObject({
    code: 1,
    out: expect.stringMatching(/^GROUP/),
    err: expect.stringContaining('the groups in __consumer_offsets-0 could not be read'),
  })
}, 180_000)
