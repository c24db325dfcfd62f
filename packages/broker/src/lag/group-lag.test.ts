import type { Connection } from '@ottla/client/connection'
import { World } from '@ottla/platform/simulated'
import * as messages from '@ottla/protocol/messages'
import { RecordBatchBuilder } from '@ottla/protocol/record'
import { expect, it } from 'vitest'
import { type SimulatedBroker, SimulatedCluster } from '../testing/index.ts'
import { batchOf, ServedBroker } from '../testing/served-broker.ts'

const settings = {
  'metrics.listen': ':0',
  'metrics.measure.interval.ms': '1000',
  'offsets.topic.num.partitions': '1',
  'offsets.topic.replication.factor': '1',
}
const about = (seconds: number) => expect.closeTo(seconds, -0.7)

function lagOn({ node }: SimulatedBroker) {
  const samples = node.platform.metrics.snapshot().filter(({ name }) => name.startsWith('kafka_consumergroup_'))
  return Object.fromEntries(samples.map(({ name, value }) => [name.replace('kafka_consumergroup_', ''), value]))
}

async function commit(connection: Connection, committedOffset: number): Promise<boolean> {
  const topics = [{ name: 't', partitions: [{ partitionIndex: 0, committedOffset }] }]
  const response = await connection.send(messages.offsetCommitApi, { groupId: 'g', topics }, { versionMax: 8 })
  return response.topics[0]!.partitions[0]!.errorCode === 0
}

it.each([1, 2])('measures lag in records and seconds, and a stall, when broker %i is the leader', async (leader) => {
  const world = new World('lag')
  const cluster = await SimulatedCluster.prepare(world, { controllerIds: [1], brokerIds: [1, 2], settings })
  await world.run(async () => {
    await cluster.start([1])
    const coordinator = await cluster.connect(1)
    await coordinator.send(messages.findCoordinatorApi, { coordinatorKeys: ['g'] })
    await cluster.start([2])
    const assignments = [{ partitionIndex: 0, brokerIds: [leader] }]
    await coordinator.send(messages.createTopicsApi, {
      topics: [{ name: 't', numPartitions: -1, replicationFactor: -1, assignments }],
      timeoutMs: 9_000,
    })
    const producer = await cluster.connect(leader)
    const produce = (ageMs: number) => {
      const builder = new RecordBatchBuilder()
      builder.append(cluster.node(1).node.platform.clock.now() - ageMs, null, null)
      const topicData = [{ name: 't', partitionData: [{ index: 0, records: builder.buildSync() }] }]
      return producer.send(messages.produceApi, { acks: 1, topicData }, { versionMax: 12 })
    }
    const lagAfter = (ms: number) => world.sleep(ms).then(() => lagOn(cluster.node(1)))
    await world.sleep(2_000)
    // For a record written before the first measurement, the age comes from its timestamp.
    await produce(3_600_000)
    await cluster.until('the offset is committed', () => commit(coordinator, 0))
    expect(await lagAfter(20_000)).toMatchObject({ lag: 1, lag_seconds: about(3_620), stalled_seconds: about(20) })
    await produce(9_000_000)
    await world.sleep(30_000)
    await commit(coordinator, 1)
    expect(await lagAfter(10_000)).toMatchObject({ lag: 1, lag_seconds: about(40), stalled_seconds: about(10) })
    await commit(coordinator, 2)
    expect(await lagAfter(10_000)).toMatchObject({ current_offset: 2, lag: 0, lag_seconds: 0, stalled_seconds: 0 })
    cluster.node(2).kill()
    expect(await lagAfter(40_000)).toMatchObject({ lag_unanswered_partitions: leader === 2 ? 1 : 0 })
    await coordinator.send(messages.deleteGroupsApi, { groupsNames: ['g'] })
    expect(await lagAfter(2_000)).toEqual({ lag_omitted_series: 0, lag_unanswered_partitions: 0 })
  })
})

it('does not report a stall if only a transaction marker is unread', async () => {
  const served = await ServedBroker.start('marker', settings)
  await served.createTopic('t')
  await served.send(messages.findCoordinatorApi, { coordinatorKeys: ['g'] })
  await served.produce('t', batchOf(1))
  const marker = {
    producerId: 7,
    producerEpoch: 0,
    transactionResult: true,
    topics: [{ name: 't', partitionIndexes: [0] }],
  }
  await served.send(messages.writeTxnMarkersApi, { markers: [marker] })
  await served.world.run(() => commit(served.connection, 1).then(() => served.world.sleep(10_000)))
  expect(lagOn(served.simulated)).toMatchObject({ lag: 1, lag_seconds: 0, stalled_seconds: 0 })
})
