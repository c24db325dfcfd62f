import { type ClientOptions, connect } from '@ottla/client'
import { Connection } from '@ottla/client/connection'
import { NodeClock, NodeNetwork } from '@ottla/platform/node'
import { errorCodes } from '@ottla/protocol'
import { listGroupsApi } from '@ottla/protocol/messages'
import { describe, expect, test, vi } from 'vitest'
import { startBroker, startCluster } from './start.ts'
import type { TestKafka } from './test-kafka.ts'

const timeout = '2m'
const patiently = { timeout: 120_000 }

function clientOf({ bootstrapServers }: TestKafka, options: ClientOptions = {}) {
  return connect({ bootstrapServers, retryBackoffMs: 5, reconnectBackoffMs: 5, ...options })
}

function connectionTo(kafka: TestKafka, clientId = 'raw'): Promise<Connection> {
  const { host, port } = kafka.broker()
  return Connection.open({ network: new NodeNetwork(), clock: new NodeClock(), host, port, clientId })
}

describe('request faults', () => {
  test('fail responds to the next matching requests with an error, and writes nothing', async () => {
    await using kafka = await startBroker({ topics: ['orders', 'other'] })
    await using client = await clientOf(kafka)
    const fault = kafka.faults.fail('Produce', 'NOT_LEADER_OR_FOLLOWER', { times: 2, topic: 'orders' })
    await client.produce('other', [{ value: 'spared' }])
    await kafka.topic('orders').produce('spared too')
    expect(fault.hits).toBe(0)
    await client.produce('orders', [{ value: 'retried' }])
    await fault.done
    expect(kafka.requests('Produce', { topic: 'orders' }).map(({ fault }) => fault)).toEqual([
      'fail',
      'fail',
      undefined,
    ])
    await kafka.topic('orders').expectRecords(['spared too', 'retried'])
  })

  test.each([
    ['cut', ['a', 'a']],
    ['disconnect', ['a']],
  ] as const)('after %s, a producer without idempotence has written %j', async (kind, values) => {
    await using kafka = await startBroker({ topics: ['orders'] })
    await using client = await clientOf(kafka)
    kafka.faults[kind]('Produce')
    await client.producer({ enableIdempotence: false }).send('orders', { value: 'a' })
    await kafka.topic('orders').expectRecords(values)
  })

  test('a dropped request gets no response and blocks no other connection', async () => {
    await using kafka = await startBroker()
    const [first, second] = [await connectionTo(kafka, 'first'), await connectionTo(kafka)]
    const fault = kafka.faults.drop('ListGroups', { clientId: 'first', times: Number.POSITIVE_INFINITY })
    const outcome = first.send(listGroupsApi, {}).then(
      () => 'answered',
      () => 'closed',
    )
    await vi.waitFor(() => expect(fault.hits).toBe(1), patiently)
    expect(await second.send(listGroupsApi, {})).toMatchObject({ errorCode: 0 })
    kafka.faults.disconnectClients()
    expect(await outcome).toBe('closed')
  })

  test('a delayed request is handled after a later one', async () => {
    await using kafka = await startBroker({ topics: ['orders'], timeout })
    await using client = await clientOf(kafka)
    const fault = kafka.faults.delay('Produce', '1h')
    const sending = client.produce('orders', [{ value: 'late' }])
    await fault.done
    await kafka.topic('orders').produce('early')
    // A broker handles a request that it has read, even if the client is gone.
    kafka.faults.disconnectClients()
    await sending
    await kafka.topic('orders').expectRecords(['early', 'late'])
  })

  test('answer sends a given response, or a modified response of the broker', async () => {
    await using kafka = await startBroker()
    const connection = await connectionTo(kafka)
    kafka.faults.answer('ListGroups', { groups: [{ groupId: 'made-up' }] })
    kafka.faults.answer('ListGroups', async (_request, handle) => ({ ...(await handle()), throttleTimeMs: 1 }))
    expect(await connection.send(listGroupsApi, {})).toMatchObject({ groups: [{ groupId: 'made-up' }] })
    expect(await connection.send(listGroupsApi, {})).toMatchObject({ groups: [], throttleTimeMs: 1 })
  })

  test('a response that cannot be encoded fails the close, so that the test does not pass by accident', async () => {
    const kafka = await startBroker()
    kafka.faults.answer('ListGroups', { groups: 7 as never })
    const response = await (await connectionTo(kafka)).send(listGroupsApi, {})
    expect(response.errorCode).toBe(errorCodes.UNKNOWN_SERVER_ERROR)
    await expect(kafka.close()).rejects.toThrow('a response function of a fault failed')
  })

  test('misspelt names are rejected', async () => {
    await using kafka = await startBroker()
    expect(() => kafka.faults.drop('offset_commit' as never)).toThrow("did you mean 'OffsetCommit'?")
    expect(() => kafka.requests('Nothing' as never)).toThrow('is not a Kafka API')
    expect(() => kafka.faults.fail('Fetch', 'OOPS' as never)).toThrow('is not a Kafka error')
    expect(() => kafka.faults.cut('Fetch', { count: 2 } as never)).toThrow("has no 'count'")
    expect(() => kafka.faults.cut('Fetch', { times: 0 })).toThrow('times must be')
    await expect(kafka.faults.loseLeader((await kafka.topic('t').create()).name)).rejects.toThrow('startCluster')
  })
})

test('a full disk rejects writes until it is freed', async () => {
  await using kafka = await startBroker({ topics: ['orders'] })
  await using client = await clientOf(kafka)
  await client.produce('orders', [{ value: 'a' }])
  kafka.faults.fillDisk()
  const once = client.producer({ enableIdempotence: false, retries: 0 })
  await expect(once.send('orders', { value: 'b' })).rejects.toMatchObject({ errorName: 'KAFKA_STORAGE_ERROR' })
  kafka.faults.freeDisk()
  await client.produce('orders', [{ value: 'c' }])
  await kafka.topic('orders').expectRecords(['a', 'c'])
})

test.each(['classic', 'consumer'] as const)('an expired member of a %s group rejoins', async (groupProtocol) => {
  await using kafka = await startBroker({ topics: ['orders'], timeout })
  await using client = await clientOf(kafka)
  const beat = groupProtocol === 'classic' ? { heartbeatIntervalMs: 50 } : {}
  const consumer = client.consumer({ groupId: 'billing', topics: ['orders'], groupProtocol, ...beat })
  const running = consumer.run({ eachRecord() {} })
  await kafka.group('billing').expectMembers(1)
  const epoch = async () => {
    const { members, epoch } = await client.admin.groups.describe('billing')
    return members.map(({ memberId }) => `${memberId} ${epoch}`)
  }
  const before = await epoch()
  await expect(kafka.faults.expireSession('billing', { clientId: 'other' })).rejects.toThrow('has no member')
  await kafka.faults.expireSession('billing')
  await kafka.group('billing').expectMembers(1)
  expect(await epoch()).not.toEqual(before)
  await consumer.close()
  await running
})

test.each([
  ['expireTransaction', (kafka: TestKafka) => kafka.faults.expireTransaction('billing-1')],
  ['a jump of the clock', (kafka: TestKafka) => kafka.clock.advance('11m')],
])('%s aborts an open transaction', async (_way, expire) => {
  await using kafka = await startBroker({ topics: ['bills'], timeout })
  await using client = await clientOf(kafka)
  const producer = client.producer({ transactionalId: 'billing-1', transactionTimeoutMs: 600_000 })
  const committing = producer.transaction(async (transaction) => {
    await transaction.send('bills', { value: 'aborted' })
    await expire(kafka)
    await kafka.topic('bills').produce('after')
    await kafka.topic('bills').expectRecords(['after'])
  })
  await expect(committing).rejects.toThrow(/billing-1/)
  await kafka.topic('bills').expectRecords(['aborted', 'after'], { isolation: 'read-uncommitted' })
})

test('a cluster moves leaders and coordinators, loses a leader, and advances time by weeks', {
  tags: 'slow',
}, async () => {
  await using kafka = await startCluster({ topics: ['orders'], timeout })
  await using client = await clientOf(kafka)
  const orders = kafka.topic('orders')
  const leader = async () => (await client.admin.describeTopics(['orders']))[0]!.partitions[0]!.leader
  const first = await leader()
  const moved = await kafka.faults.moveLeader('orders')
  expect([await leader(), moved.id === first]).toEqual([moved.id, false])

  await client.admin.groups.commit('billing', [{ topic: 'orders', partition: 0, offset: 0 }])
  const before = (await client.admin.groups.describe('billing')).coordinatorId
  const coordinator = await kafka.faults.moveCoordinator({ groupId: 'billing' })
  expect(coordinator.id).not.toBe(before)
  expect((await client.admin.groups.describe('billing')).coordinatorId).toBe(coordinator.id)

  await client.produce('orders', [{ value: 'a' }])
  const lost = await kafka.faults.loseLeader('orders')
  expect(lost.isRunning).toBe(false)
  await client.produce('orders', [{ value: 'b' }])
  await lost.start()
  await orders.expectRecords(['a', 'b'])

  await kafka.clock.advance('30d')
  await orders.expectRecords([])
  await orders.produce('young')
  await orders.expectRecords([{ value: 'young', offset: 2 }])
})

test('keeps fixtures with old dates until the clock is advanced', async () => {
  await using kafka = await startBroker({ topics: ['dated'], timeout })
  await using client = await clientOf(kafka)
  await client.produce('dated', [{ value: 'a', timestampMs: Date.parse('2024-03-01') }])
  // This topic shows that retention has been checked.
  const brief = kafka.topic('brief', { settings: { 'retention.ms': 1 } })
  await brief.produce('b')
  await brief.expectRecords([])
  expect(await kafka.topic('dated').records()).toHaveLength(1)
  await kafka.clock.advance('1s')
  await kafka.topic('dated').expectRecords([])
})
