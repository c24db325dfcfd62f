import type { Connection } from '@ottla/client/connection'
import { World } from '@ottla/platform/simulated'
import { type ErrorName, errorNameOf } from '@ottla/protocol'
import { createTopicsApi, metadataApi, produceApi } from '@ottla/protocol/messages'
import { RecordBatchBuilder } from '@ottla/protocol/record'
import { expect, it } from 'vitest'
import { SimulatedCluster } from '../testing/simulated-cluster.ts'

it('replicates records, continues after a broker dies, and takes the broker back into the ISR', async () => {
  const world = new World('replication')
  const settings = { 'min.insync.replicas': '2' }
  const cluster = await SimulatedCluster.prepare(world, { controllerIds: [1, 2, 3], brokerIds: [1, 2, 3], settings })
  await world.run(async () => {
    await cluster.start()
    const connection = await cluster.connect(1)
    const topic = { name: 't', numPartitions: 1, replicationFactor: 3 }
    const { topics } = await connection.send(createTopicsApi, { topics: [topic], timeoutMs: 20_000 })
    expect(errorNameOf(topics[0]!.errorCode)).toBe('NONE')
    const { topicId } = topics[0]!
    await cluster.until('the topic is known', async () => (await partitionOf(connection)) !== undefined)
    const { leaderId: first, isrNodes } = (await partitionOf(connection))!
    expect(isrNodes).toHaveLength(3)
    const leader = await cluster.connect(first)
    for (let offset = 0; offset < 5; offset += 1) {
      expect(await produce(leader, topicId, offset)).toEqual({ errorName: 'NONE', baseOffset: offset })
    }
    cluster.node(first).kill()
    const other = await cluster.connect([1, 2, 3].find((id) => id !== first)!)
    const leaderOn = async (): Promise<number> => (await partitionOf(other))!.leaderId
    await cluster.until('another leads', async () => ![first, -1].includes(await leaderOn()))
    const next = await cluster.connect(await leaderOn())
    expect(await produce(next, topicId, 5)).toEqual({ errorName: 'NONE', baseOffset: 5 })
    await cluster.node(first).start()
    await cluster.until('all are in sync', async () => (await partitionOf(other))!.isrNodes.length === 3)
    await cluster.stop()
  })
})

it('moves leadership away from a leader whose disk is full, if enough replicas remain', { tags: 'slow' }, async () => {
  const world = new World('full disk')
  const settings = { 'min.insync.replicas': '2' }
  const cluster = await SimulatedCluster.prepare(world, { controllerIds: [9], brokerIds: [1, 2, 3], settings })
  const fill = (id: number) =>
    cluster.node(id).node.disk.faults.add({ kind: 'full', operations: ['write'], path: /t-0/ })
  await world.run(async () => {
    await cluster.start()
    const connection = await cluster.connect(1)
    const topic = { name: 't', numPartitions: 1, replicationFactor: 3 }
    const { topicId } = (await connection.send(createTopicsApi, { topics: [topic], timeoutMs: 20_000 })).topics[0]!
    await cluster.until('the topic is known', async () => (await partitionOf(connection)) !== undefined)
    const partition = async () => (await partitionOf(connection))!
    const write = async (value: number) => produce(await cluster.connect((await partition()).leaderId), topicId, value)
    expect(await write(0)).toEqual({ errorName: 'NONE', baseOffset: 0 })

    const { leaderId: first } = await partition()
    const emptyFirst = fill(first)
    expect(await write(1)).toMatchObject({ errorName: 'KAFKA_STORAGE_ERROR' })
    await world.sleep(2_000)
    const { leaderId: second, isrNodes } = await partition()
    expect(isrNodes).toEqual(expect.not.arrayContaining([first]))
    expect(await write(1)).toEqual({ errorName: 'NONE', baseOffset: 1 })

    const emptySecond = fill(second)
    expect(await write(2)).toMatchObject({ errorName: 'KAFKA_STORAGE_ERROR' })
    await world.sleep(20_000)
    expect(await partition()).toMatchObject({ leaderId: second, isrNodes })

    emptyFirst()
    emptySecond()
    await cluster.until('all are in sync', async () => (await partition()).isrNodes.length === 3)
    expect(await write(2)).toEqual({ errorName: 'NONE', baseOffset: 2 })
    await cluster.stop()
  })
})

it('moves leadership of a new partition away from a leader that has no space for its log', async () => {
  const world = new World('no room for a log')
  const settings = { 'min.insync.replicas': '2' }
  const cluster = await SimulatedCluster.prepare(world, { controllerIds: [9], brokerIds: [1, 2, 3], settings })
  await world.run(async () => {
    await cluster.start()
    const makeRoom = cluster.node(1).node.disk.faults.add({ kind: 'full', operations: ['write'], path: /t-0/ })
    const connection = await cluster.connect(2)
    const assignments = [{ partitionIndex: 0, brokerIds: [1, 2, 3] }]
    const topic = { name: 't', numPartitions: -1, replicationFactor: -1, assignments }
    const { topicId } = (await connection.send(createTopicsApi, { topics: [topic], timeoutMs: 20_000 })).topics[0]!
    await cluster.until('another broker leads', async () => (await partitionOf(connection))?.leaderId === 2)
    expect(await produce(connection, topicId, 0)).toEqual({ errorName: 'NONE', baseOffset: 0 })
    makeRoom()
    await cluster.until('all are in sync', async () => (await partitionOf(connection))!.isrNodes.length === 3)
  })
})

async function partitionOf(connection: Connection) {
  const { topics } = await connection.send(metadataApi, { topics: [{ name: 't' }], allowAutoTopicCreation: false })
  return topics[0]!.partitions[0]
}

async function produce(
  leader: Connection,
  topicId: string,
  value: number,
): Promise<{ errorName: ErrorName; baseOffset: number }> {
  const builder = new RecordBatchBuilder()
  builder.append(1_000, null, Buffer.from(String(value)))
  const { responses } = await leader.send(produceApi, {
    acks: -1,
    timeoutMs: 20_000,
    topicData: [{ topicId, partitionData: [{ index: 0, records: builder.buildSync() }] }],
  })
  const { errorCode, baseOffset } = responses[0]!.partitionResponses[0]!
  return { errorName: errorNameOf(errorCode), baseOffset }
}
