import { type Client, connect, succeeded } from '@ottla/client'
import { World } from '@ottla/platform/simulated'
import { asExtension, errorCodes, extensionIn } from '@ottla/protocol'
import { describeGroupsApi } from '@ottla/protocol/messages'
import { lagHistoryAnswer, lagHistoryQuery } from '@ottla/protocol/records'
import { expect, it } from 'vitest'
import { SimulatedBroker, type SimulatedBrokerOptions, SimulatedCluster } from '../testing/index.ts'

const MINUTE_MS = 60_000
const settings = {
  'group.lag.history.enable': 'true',
  'offsets.topic.num.partitions': '1',
  'offsets.topic.replication.factor': '1',
  'share.coordinator.state.topic.num.partitions': '1',
  'share.coordinator.state.topic.replication.factor': '1',
  'share.coordinator.state.topic.min.isr': '1',
}

function clientOf({ node, port, clientPlatform: platform }: SimulatedBroker, clientId = 'test'): Promise<Client> {
  return connect({ bootstrapServers: `${node.name}:${port}`, 'client.id': clientId, platform, openTelemetry: false })
}

async function write(client: Client, topic: string, count: number): Promise<void> {
  const producer = client.producer({ 'enable.idempotence': false })
  await producer.send(
    topic,
    Array.from({ length: count }, () => ({ value: 'x' })),
  )
  await producer.close()
}

const commit = ({ admin }: Client, groupId: string, topic: string, offset: number) =>
  admin.groups.commit(groupId, [{ topic, partition: 0, offset }])

/** Returns a chart's values without consecutive duplicates. */
const stepsOf = (values: readonly (number | null)[]) => values.filter((value, index) => value !== values[index - 1])

async function recordsOf({ admin }: Client, groupId: string) {
  return stepsOf((await admin.groups.lagHistory([groupId], { points: 12 })).charts[0]!.records)
}

async function withBroker(
  options: SimulatedBrokerOptions,
  work: (client: Client, broker: SimulatedBroker, world: World) => Promise<void>,
): Promise<void> {
  const world = new World('lag history')
  const broker = await SimulatedBroker.prepare(world, { settings, ...options })
  await world.run(async () => {
    await broker.start()
    const client = await clientOf(broker)
    succeeded(await client.admin.topics.create([{ name: 'open' }, { name: 'secret' }]))
    await work(client, broker, world)
    await client.close()
  })
}

const filesOf = async ({ node, directory }: SimulatedBroker) =>
  (await node.platform.disk.list(directory)).map(({ name }) => name)

it("merges a group's history from all brokers that coordinated it, across a restart", { tags: 'slow' }, async () => {
  const world = new World('moving coordinator')
  const cluster = await SimulatedCluster.prepare(world, { controllerIds: [1], brokerIds: [1, 2, 3], settings })
  await world.run(async () => {
    await cluster.start()
    const client = await clientOf(cluster.node(1))
    const moveTo = async (topic: string, brokerId: number) => {
      succeeded(await client.admin.partitions.move([{ topic, partition: 0, replicas: [brokerId] }]))
      await cluster.until('it has moved', async () => (await client.admin.partitions.moves()).length === 0)
    }
    succeeded(await client.admin.topics.create([{ name: 't', replicationFactor: 1 }]))
    await write(client, 't', 100)
    await moveTo('t', 1)
    await commit(client, 'g', 't', 0)
    for (const [coordinator, offset] of [
      [2, 0],
      [3, 90],
      [2, 50],
    ] as const) {
      await moveTo('__consumer_offsets', coordinator)
      await commit(client, 'g', 't', offset)
      await world.sleep(3 * MINUTE_MS)
    }
    await cluster.stop([3])
    expect(await client.admin.groups.lagHistory(['g'])).toMatchObject({ keptBy: [1, 2] })
    expect(await recordsOf(client, 'g')).toEqual([100, null, 50])
    await cluster.start([3])
    expect(await recordsOf(client, 'g')).toEqual([100, 10, 50])
    const { chart } = await client.admin.groups.totalLagHistory({ seconds: 120 })
    expect(stepsOf(chart.records)).toEqual([50])
    expect(chart.seconds.at(-1)).toBeGreaterThan(8 * 60)
    cluster.node(3).kill()
    expect(await client.admin.groups.lagHistory(['g'], { timeoutMs: 500 })).toMatchObject({ unanswered: [3] })
    await client.close()
  })
})

it('counts only the groups and topics that the reader may describe', () => {
  const authorizer: SimulatedBrokerOptions['authorizer'] = ({ clientId }, { resource }) =>
    clientId !== 'guest' || resource.name !== 'secret'
  return withBroker({ authorizer }, async (client, broker, world) => {
    await write(client, 'open', 7)
    await write(client, 'secret', 100)
    await commit(client, 'both', 'open', 0)
    await commit(client, 'both', 'secret', 0)
    await commit(client, 'secret', 'open', 4)
    await world.sleep(MINUTE_MS)
    const seenBy = async (reader: Client) => [
      await recordsOf(reader, 'both'),
      await recordsOf(reader, 'secret'),
      stepsOf((await reader.admin.groups.totalLagHistory()).chart.records),
    ]
    const guest = await clientOf(broker, 'guest')
    expect(await seenBy(client)).toEqual([[107], [3], [110]])
    expect(await seenBy(guest)).toEqual([[7], [], [7]])
    await guest.close()
  })
})

it('excludes deleted records, and keeps the saved history after a kill', () =>
  withBroker({}, async (client, broker, world) => {
    await write(client, 'open', 10)
    await commit(client, 'g', 'open', 0)
    await world.sleep(2 * MINUTE_MS)
    succeeded(await client.admin.topics.deleteRecords([{ topic: 'open', partition: 0, offset: 6 }]))
    await world.sleep(4 * MINUTE_MS)
    broker.kill()
    await world.sleep(10 * MINUTE_MS)
    await broker.start()
    await world.sleep(MINUTE_MS)
    expect(await recordsOf(client, 'g')).toEqual([10, 4, null, 4])
  }))

it('records the lag of a share group from its start offset', () =>
  withBroker({}, async (client, _broker, world) => {
    await write(client, 'open', 10)
    for (const startOffset of [2, 10]) {
      succeeded(await client.admin.groups.share.setOffsets('queue', [{ topic: 'open', partition: 0, startOffset }]))
      await world.sleep(2 * MINUTE_MS)
    }
    const { records, seconds } = (await client.admin.groups.lagHistory(['queue'], { points: 12 })).charts[0]!
    expect(stepsOf(records)).toEqual([8, 0])
    expect([Math.max(...seconds.map(Number)) > 90, seconds.at(-1)]).toEqual([true, 0])
  }))

it('starts empty if its file is corrupt', () =>
  withBroker({}, async (client, broker, world) => {
    const file = await broker.node.platform.disk.open(`${broker.directory}/lag-history`, 'create')
    await file.write([Buffer.from('{"format":1}\n')], 0)
    await file.close()
    await write(client, 'open', 3)
    await commit(client, 'g', 'open', 1)
    await world.sleep(MINUTE_MS)
    expect(await recordsOf(client, 'g')).toEqual([2])
  }))

it('writes no file without groups, and neither records nor responds when disabled', () =>
  withBroker({}, async (client, broker, world) => {
    await world.sleep(MINUTE_MS)
    const off = { name: 'group.lag.history.enable', operation: 'set', value: 'false' } as const
    await client.admin.alterConfigs({ type: 'broker', name: '' }, [off])
    await commit(client, 'g', 'open', 0)
    await world.sleep(MINUTE_MS)
    expect(await client.admin.groups.lagHistory(['g'])).toMatchObject({ keptBy: [], charts: [{ times: [] }] })
    await broker.stop()
    await broker.start()
    expect(await filesOf(broker)).not.toContain('lag-history')
  }))

it('rejects a query beyond its limits, and the client splits a long list of groups', () =>
  withBroker({}, async (client, broker, world) => {
    await commit(client, 'g149', 'open', 0)
    await world.sleep(MINUTE_MS)
    const groupIds = Array.from({ length: 150 }, (_, index) => `g${index}`)
    const connection = await broker.connect()
    for (const query of [{ groupIds, points: 2 }, { points: 1 }, { points: 1_001 }, { points: 2, seconds: -1 }]) {
      const response = await connection.send(describeGroupsApi, { unknownTags: asExtension(lagHistoryQuery, query) })
      expect(extensionIn(lagHistoryAnswer, response)?.errorCode).toBe(errorCodes.INVALID_REQUEST)
    }
    const { charts } = await client.admin.groups.lagHistory(groupIds)
    expect(charts.findIndex(({ times }) => times.length > 0)).toBe(149)
    await expect(client.admin.groups.lagHistory([], { points: 1 })).rejects.toThrow('points must be')
  }))
