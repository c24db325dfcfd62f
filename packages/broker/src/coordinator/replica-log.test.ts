import { World } from '@ottla/platform/simulated'
import { errorNameOf } from '@ottla/protocol'
import { createTopicsApi, findCoordinatorApi, offsetCommitApi, offsetFetchApi } from '@ottla/protocol/messages'
import { expect, it } from 'vitest'
import { SimulatedCluster } from '../testing/simulated-cluster.ts'

const BROKERS = [1, 2, 3]
const GROUP = 'shop'

it('a new coordinator has every commit that the previous one acknowledged', async () => {
  const world = new World('coordinators move')
  const settings = {
    'offsets.topic.replication.factor': '3',
    'offsets.topic.num.partitions': '1',
    'min.insync.replicas': '2',
    'broker.session.timeout.ms': '3000',
    'broker.heartbeat.interval.ms': '500',
  }
  const cluster = await SimulatedCluster.prepare(world, { controllerIds: [4], brokerIds: BROKERS, settings })
  await world.run(async () => {
    await cluster.start()
    const connection = await cluster.connect(1)
    const topics = [{ name: 'orders', numPartitions: 1, replicationFactor: 3 }]
    await connection.send(createTopicsApi, { topics, timeoutMs: 20_000 })
    let first = -1
    await cluster.until('there is a coordinator', async () => {
      first = await coordinatorOn(cluster, 1)
      return first !== -1 && (await commit(cluster, first, 0)) === 'NONE'
    })
    for (let offset = 1; offset <= 20; offset += 1) expect(await commit(cluster, first, offset)).toBe('NONE')
    cluster.node(first).kill()
    const other = BROKERS.find((id) => id !== first)!
    let second = -1
    await cluster.until('another has loaded', async () => {
      second = await coordinatorOn(cluster, other)
      return second !== -1 && second !== first && (await committedOn(cluster, second)) !== undefined
    })
    expect(await committedOn(cluster, second)).toBe(20)
    expect(await commit(cluster, second, 21)).toBe('NONE')
    await cluster.stop([second])
    const third = BROKERS.find((id) => id !== first && id !== second)!
    await cluster.node(first).start()
    await cluster.until('the next one has loaded', async () => {
      const id = await coordinatorOn(cluster, third)
      return id !== -1 && id !== second && (await committedOn(cluster, id)) === 21
    })
  })
})

/** Returns the group's coordinator according to the given broker, or -1 if there is none yet. */
async function coordinatorOn(cluster: SimulatedCluster, id: number): Promise<number> {
  const connection = await cluster.connect(id)
  const { coordinators } = await connection.send(findCoordinatorApi, { keyType: 0, coordinatorKeys: [GROUP] })
  connection.close()
  return coordinators[0]!.errorCode === 0 ? coordinators[0]!.nodeId : -1
}

async function commit(cluster: SimulatedCluster, id: number, committedOffset: number): Promise<string> {
  const connection = await cluster.connect(id)
  const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0, committedOffset }] }]
  const request = { groupId: GROUP, generationIdOrMemberEpoch: -1, topics }
  const answer = await connection.send(offsetCommitApi, request, { versionMax: 9 })
  connection.close()
  return errorNameOf(answer.topics[0]!.partitions[0]!.errorCode)
}

/** Returns the committed offset according to the given broker, or `undefined` on an error. */
async function committedOn(cluster: SimulatedCluster, id: number): Promise<number | undefined> {
  const connection = await cluster.connect(id)
  const groups = [{ groupId: GROUP, topics: [{ name: 'orders', partitionIndexes: [0] }] }]
  const answer = await connection.send(offsetFetchApi, { groups }, { versionMax: 9 })
  connection.close()
  const [group] = answer.groups
  return group!.errorCode === 0 ? group!.topics[0]!.partitions[0]!.committedOffset : undefined
}
