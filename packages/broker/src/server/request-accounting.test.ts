import { ClientQuotas } from '@ottla/metadata/quota'
import { World } from '@ottla/platform/simulated'
import { errorCodes } from '@ottla/protocol'
import * as messages from '@ottla/protocol/messages'
import { RecordBatchBuilder } from '@ottla/protocol/record'
import { describe, expect, it } from 'vitest'
import { SimulatedCluster } from '../testing/index.ts'
import { RECORD_MS, ServedBroker } from '../testing/served-broker.ts'

const { NONE, THROTTLING_QUOTA_EXCEEDED, POLICY_VIOLATION } = errorCodes

function quota(key: string, value: number | undefined, entityType = 'client-id') {
  return {
    entries: [
      { entity: [{ entityType, entityName: null }], ops: [{ key, value: value ?? 0, remove: value === undefined }] },
    ],
  }
}

async function brokerWith(...limit: Parameters<typeof quota>): Promise<ServedBroker> {
  const served = await ServedBroker.start(limit.join())
  await served.createTopic('t')
  await served.send(messages.alterClientQuotasApi, quota(...limit))
  return served
}

function batchOfSize(sizeBytes: number): Uint8Array {
  const builder = new RecordBatchBuilder()
  builder.append(RECORD_MS, null, new Uint8Array(sizeBytes))
  return builder.buildSync()
}

const produceOf = (sizeBytes: number) => ({
  acks: -1,
  timeoutMs: 20_000,
  topicData: [{ name: 't', partitionData: [{ index: 0, records: batchOfSize(sizeBytes) }] }],
})
const topicsOf = (counts: Record<string, number>, replicationFactor = 1) => ({
  topics: Object.entries(counts).map(([name, numPartitions]) => ({ name, numPartitions, replicationFactor })),
  timeoutMs: 20_000,
})
const BY_NAME = { versionMax: 12 }

/** Returns the simulated seconds until a request on the connection gets its response. */
async function mutedSeconds(served: ServedBroker): Promise<number> {
  const beforeMs = served.world.nowMs
  await served.send(messages.metadataApi, { topics: [] })
  return Math.round((served.world.nowMs - beforeMs) / 1_000)
}

describe('a producer over its quota', () => {
  it('gets the throttle time and is muted, on that connection only', async () => {
    const served = await brokerWith('producer_byte_rate', 2_000)
    const produce = () => served.send(messages.produceApi, produceOf(30_000), BY_NAME)
    expect((await produce()).throttleTimeMs).toBeCloseTo(5_060, -2)
    expect(await mutedSeconds(served)).toBe(5)
    expect((await produce()).throttleTimeMs).toBeGreaterThan(15_000)
    await served.reconnect()
    expect(await mutedSeconds(served)).toBe(0)
    await served.send(messages.alterClientQuotasApi, quota('producer_byte_rate', undefined))
    expect((await produce()).throttleTimeMs).toBe(0)
  })

  it('is held to its rate even if it ignores the throttle time and pipelines', async () => {
    const { world, connection } = await brokerWith('producer_byte_rate', 10_000)
    const beforeMs = world.nowMs
    const send = () => connection.send(messages.produceApi, produceOf(5_000), { ...BY_NAME, timeoutMs: 500_000 })
    await world.run(() => Promise.all(Array.from({ length: 200 }, send)))
    expect((world.nowMs - beforeMs) / 1_000).toSatisfy((seconds: number) => seconds > 80 && seconds < 115)
  })

  it('is disconnected when its queued requests hold memory that others need', async () => {
    const served = await ServedBroker.start('muted memory', {
      'queued.max.request.bytes': '3000',
      'socket.request.max.bytes': '3000',
    })
    await served.send(messages.alterClientQuotasApi, quota('producer_byte_rate', 1))
    const beforeMs = served.world.nowMs
    await served.world.run(async () => {
      for (let count = 0; count < 20; count++) {
        const connection = await served.simulated.connect()
        const sent = Array.from({ length: 20 }, () =>
          connection.send(messages.produceApi, produceOf(100), { ...BY_NAME, timeoutMs: 1e6 }),
        )
        await Promise.any(sent)
      }
    })
    expect(served.world.log.tail(50).join()).toContain('over a quota')
    expect(served.world.nowMs - beforeMs).toBeLessThan(200_000)
  })

  it('loses its connection after connections.max.idle.ms, however long it was muted for', async () => {
    const served = await brokerWith('producer_byte_rate', 1)
    await served.send(messages.produceApi, produceOf(30_000), BY_NAME)
    await served.world.run(() => served.world.sleep(610_000))
    expect(served.simulated.node.platform.metrics.snapshot()).toContainEqual({
      name: 'kafka_network_connections',
      labels: {},
      value: 0,
    })
  })
})

describe('a consumer over its quota', () => {
  it('gets no records, keeps its fetch session, and gets them after the windows have passed', async () => {
    const served = await brokerWith('consumer_byte_rate', 2_000)
    for (let count = 0; count < 3; count++) await served.produce('t', batchOfSize(12_000))
    const fetch = (fetchOffset: number, sessionId: number, sessionEpoch: number) => {
      const topics = [{ topic: 't', partitions: [{ partition: 0, fetchOffset, partitionMaxBytes: 1e6 }] }]
      return served.send(messages.fetchApi, { sessionId, sessionEpoch, topics }, BY_NAME)
    }
    const { sessionId, responses } = await fetch(0, 0, 0)
    expect(responses[0]!.partitions[0]!.records).toHaveLength(batchOfSize(12_000).length)
    expect(await fetch(1, sessionId, 1)).toMatchObject({
      sessionId,
      responses: [],
      throttleTimeMs: expect.closeTo(2_000, -3),
    })
    await served.world.run(() => served.world.sleep(11_000))
    expect(await fetch(1, sessionId, 2)).toMatchObject({
      errorCode: NONE,
      responses: [{ topic: 't' }],
      throttleTimeMs: 0,
    })
  })

  it('gets a batch that exceeds all quota windows, and is muted for it', async () => {
    const served = await brokerWith('consumer_byte_rate', 1_000)
    await served.produce('t', batchOfSize(30_000))
    expect((await served.fetch('t', 0)).partition?.records?.length).toBeGreaterThan(30_000)
    expect(await mutedSeconds(served)).toBe(20)
  })
})

it('throttles for request time, by at most one window', () => {
  const clientQuotas = new Map([
    ['', { entity: [{ type: 'user', name: 'ann' }], quotas: new Map([['request_percentage', 1]]) }],
  ])
  const { clock } = new World('request time').node('a').platform
  const quotas = new ClientQuotas({
    clock,
    metadata: { image: { clientQuotas } },
    windows: { count: 11, sizeMs: 1_000 },
  })
  const charge = (principal: string, timeMs: number) => quotas.chargeRequestTime({ principal }, timeMs)
  expect([charge('User:ann', 100), charge('User:ann', 5), charge('User:ann', 500), charge('User:bo', 500)]).toEqual([
    0, 500, 1_000, 0,
  ])
})

it('counts created, added and deleted partitions, rejects new clients and only mutes old ones', async () => {
  const served = await brokerWith('controller_mutation_rate', 1)
  await served.send(messages.createTopicsApi, { ...topicsOf({ a: 99 }), validateOnly: true })
  const grown = await served.send(messages.createPartitionsApi, {
    topics: [{ name: 't', count: 16, assignments: null }],
    timeoutMs: 9_000,
  })
  expect(grown).toMatchObject({ throttleTimeMs: 0, results: [{ errorCode: NONE }] })
  const remove = (versionMax: number) =>
    served.send(messages.deleteTopicsApi, { topicNames: ['t'], timeoutMs: 9_000 }, { versionMax })
  expect((await remove(5)).responses).toMatchObject([{ name: 't', errorCode: THROTTLING_QUOTA_EXCEEDED }])
  expect((await remove(4)).responses).toMatchObject([{ errorCode: NONE }])
  expect(await mutedSeconds(served)).toBe(16)
})

it('throttles a client of a remote controller, and never a follower', async () => {
  const world = new World('quotas in a cluster')
  const cluster = await SimulatedCluster.prepare(world, { controllerIds: [1], brokerIds: [2, 3] })
  await world.run(async () => {
    await cluster.start()
    const connection = await cluster.connect(2)
    await connection.send(messages.alterClientQuotasApi, quota('consumer_byte_rate', 1))
    await connection.send(messages.alterClientQuotasApi, quota('controller_mutation_rate', 0.1))
    const assignments = [0, 1].map((partitionIndex) => ({ partitionIndex, brokerIds: [2, 3] }))
    const { topics, timeoutMs } = topicsOf({ t: -1, u: -1 }, -1)
    const created = await connection.send(messages.createTopicsApi, {
      topics: topics.map((topic) => ({ ...topic, assignments })),
      timeoutMs,
    })
    expect(created).toMatchObject({
      throttleTimeMs: expect.closeTo(9_000, -1),
      topics: [{ errorCode: NONE }, { errorCode: THROTTLING_QUOTA_EXCEEDED }],
    })
    for (let count = 0; count < 3; count++) {
      const { responses } = await connection.send(messages.produceApi, produceOf(10_000), BY_NAME)
      expect(responses[0]!.partitionResponses[0]!.errorCode).toBe(NONE)
    }
  })
})

it('closes connections over the rate of their address, until the quota is removed', async () => {
  const served = await brokerWith('connection_creation_rate', 1, 'ip')
  const connect = () => served.world.run(() => served.simulated.connect())
  for (let count = 0; count < 10; count++) await connect()
  await expect(connect()).rejects.toThrow()
  await served.send(messages.alterClientQuotasApi, quota('connection_creation_rate', undefined, 'ip'))
  await connect()
})

it('rejects topics and partitions beyond the cluster limits, except internal topics', async () => {
  const served = await ServedBroker.start('limits', {
    'max.topics': '2',
    'max.partitions': '5',
    'max.partitions.per.topic': '3',
  })
  const { topics } = await served.send(messages.createTopicsApi, topicsOf({ a: 4, b: 3, c: 3, d: 1, e: 1 }))
  expect(topics.map(({ errorMessage }) => errorMessage?.split(', and ')[1])).toEqual([
    'max.partitions.per.topic is 3',
    undefined,
    'max.partitions is 5',
    undefined,
    'max.topics is 2',
  ])
  const grow = async (count: number) =>
    (
      await served.send(messages.createPartitionsApi, {
        topics: [{ name: 'd', count, assignments: null }],
        timeoutMs: 9_000,
      })
    ).results[0]!.errorCode
  expect([await grow(3), await grow(2)]).toEqual([POLICY_VIOLATION, NONE])
  expect((await served.send(messages.findCoordinatorApi, { coordinatorKeys: ['g'] })).coordinators).toMatchObject([
    { errorCode: NONE },
  ])
})
