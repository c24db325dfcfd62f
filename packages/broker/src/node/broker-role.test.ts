import { World } from '@ottla/platform/simulated'
import { errorNameOf } from '@ottla/protocol'
import { createTopicsApi, deleteRecordsApi, describeLogDirsApi, produceApi } from '@ottla/protocol/messages'
import { RecordBatchBuilder } from '@ottla/protocol/record'
import { expect, test } from 'vitest'
import { SimulatedCluster } from '../testing/simulated-cluster.ts'

const PARTITIONS = 100

test('a broker that stops while it creates logs reports no error, and has them all after its next start', async () => {
  const world = new World('stop while logs are created', { logLevel: 'warn' })
  const cluster = await SimulatedCluster.prepare(world, { controllerIds: [9], brokerIds: [1] })
  await world.run(async () => {
    await cluster.start()
    const topics = [{ name: 'orders', numPartitions: PARTITIONS, replicationFactor: 1 }]
    const { disk } = cluster.node(1).node
    // Make the disk so slow that most log creations are still queued when the broker closes its log directories.
    const { latency } = disk
    disk.latency = { ...latency, name: [400, 500] }
    await (await cluster.connect(9)).send(createTopicsApi, { topics, timeoutMs: 20_000 })
    await cluster.node(1).stop()
    expect(world.log.lines().filter(({ level }) => level === 'error')).toEqual([])

    disk.latency = latency
    await cluster.node(1).start()
    const { results } = await (await cluster.connect(1)).send(describeLogDirsApi, { topics: null })
    expect(results[0]!.topics[0]!.partitions).toHaveLength(PARTITIONS)
  })
})

test('acks=all and DeleteRecords complete when the session of the only follower expires', async () => {
  const world = new World('a follower is fenced')
  // With this long lag time, the periodic ISR check comes too late to complete the waiting requests.
  const settings = { 'replica.lag.time.max.ms': '600000' }
  const cluster = await SimulatedCluster.prepare(world, { controllerIds: [9], brokerIds: [1, 2], settings })
  await world.run(async () => {
    await cluster.start()
    const [writing, deleting] = [await cluster.connect(1), await cluster.connect(1)]
    const assignments = [{ partitionIndex: 0, brokerIds: [1, 2] }]
    const topics = [{ name: 'orders', numPartitions: -1, replicationFactor: -1, assignments }]
    const { topicId } = (await writing.send(createTopicsApi, { topics, timeoutMs: 20_000 })).topics[0]!
    // The default session timeout, plus time for the metadata to reach the leader.
    const timeoutMs = 9_200
    const produce = async () => {
      const builder = new RecordBatchBuilder()
      builder.append(1_000, null, Buffer.from('order'))
      const topicData = [{ topicId, partitionData: [{ index: 0, records: builder.buildSync() }] }]
      const { responses } = await writing.send(produceApi, { acks: -1, timeoutMs, topicData })
      return errorNameOf(responses[0]!.partitionResponses[0]!.errorCode)
    }
    await cluster.until('the leader takes a record', async () => (await produce()) === 'NONE')

    cluster.node(2).kill()
    const deletion = { topics: [{ name: 'orders', partitions: [{ partitionIndex: 0, offset: 1 }] }], timeoutMs }
    const [produced, deleted] = await Promise.all([produce(), deleting.send(deleteRecordsApi, deletion)])
    expect(produced).toBe('NONE')
    expect(deleted.topics[0]!.partitions[0]).toMatchObject({ errorCode: 0, lowWatermark: 1 })
  })
})
