import type { Connection } from '@ottla/client/connection'
import { World } from '@ottla/platform/simulated'
import { errorNameOf } from '@ottla/protocol'
import {
  createTopicsApi,
  deleteTopicsApi,
  describeClusterApi,
  describeQuorumApi,
  initProducerIdApi,
} from '@ottla/protocol/messages'
import { expect, it } from 'vitest'
import { SimulatedCluster } from '../testing/simulated-cluster.ts'

const CONTROLLERS = [1, 2, 3]

/** Returns the active controller and the registered controllers, according to one node. */
async function controllersOn(cluster: SimulatedCluster, id: number) {
  const connection = await cluster.connect(id)
  const { controllerId, brokers } = await connection.send(describeClusterApi, { endpointType: 2 })
  connection.close()
  return { controllerId, registered: brokers.map(({ brokerId }) => brokerId).sort() }
}

async function quorumOn(cluster: SimulatedCluster, id: number) {
  const connection = await cluster.connect(id)
  const asked = [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }]
  const { topics } = await connection.send(describeQuorumApi, { topics: asked })
  connection.close()
  const partition = topics[0]!.partitions[0]!
  return { ...partition, currentVoters: partition.currentVoters.map(({ replicaId }) => replicaId).sort() }
}

it('three controllers elect an active one, and another when it fails', async () => {
  const world = new World('three controllers')
  const cluster = await SimulatedCluster.prepare(world, { controllerIds: CONTROLLERS })
  await world.run(async () => {
    await cluster.start()
    const areRegistered = async () => (await controllersOn(cluster, 1)).registered.length === CONTROLLERS.length
    await cluster.until('all of them are registered', areRegistered)
    const { controllerId: first } = await controllersOn(cluster, 1)
    expect(await quorumOn(cluster, first)).toMatchObject({ leaderId: first, currentVoters: [1, 2, 3] })
    cluster.node(first).kill()
    const other = CONTROLLERS.find((id) => id !== first)!
    const hasAnother = async () => ![first, -1].includes((await controllersOn(cluster, other)).controllerId)
    await cluster.until('another one leads', hasAnother)
    await cluster.node(first).start()
    const follows = async () => (await controllersOn(cluster, first)).controllerId > 0
    await cluster.until('the first one follows', follows)
    expect(await controllersOn(cluster, first)).toEqual(await controllersOn(cluster, other))
    await cluster.stop()
  })
})

it("a controller failover only delays a broker's clients, even in the middle of a request", {
  tags: 'slow',
}, async () => {
  const world = new World('a controller dies at work')
  const cluster = await SimulatedCluster.prepare(world, { controllerIds: CONTROLLERS, brokerIds: [4] })
  await world.run(async () => {
    await cluster.start()
    const connections = await Promise.all(Array.from({ length: 12 }, () => cluster.connect(4)))
    for (const round of [0, 1]) {
      const { leaderId } = await quorumOn(cluster, 4)
      const ask = async (connection: Connection, index: number) => {
        const errors: string[] = []
        for (let count = 0; count < 6; count += 1) {
          const name = `topic-${round}-${index}-${count}`
          const topics = [{ name, numPartitions: 1, replicationFactor: 1 }]
          const created = await connection.send(createTopicsApi, { topics, timeoutMs: 25_000 })
          const deleted = await connection.send(deleteTopicsApi, { topics: [{ name }], timeoutMs: 25_000 })
          const { errorCode } = await connection.send(initProducerIdApi, {
            transactionalId: null,
            transactionTimeoutMs: 1,
          })
          errors.push(...[created.topics[0]!.errorCode, deleted.responses[0]!.errorCode, errorCode].map(errorNameOf))
        }
        return errors
      }
      const asking = connections.map(ask)
      await world.sleep(15 + 20 * round)
      cluster.node(leaderId).kill()
      expect(new Set((await Promise.all(asking)).flat())).toEqual(new Set(['NONE']))
      await cluster.node(leaderId).start()
    }
    await cluster.stop()
  })
})

it('another controller leads soon after a kill, and immediately after a clean stop', { tags: 'slow' }, async () => {
  const world = new World('how long without a leader')
  const cluster = await SimulatedCluster.prepare(world, { controllerIds: CONTROLLERS })
  await world.run(async () => {
    await cluster.start()
    const { clock } = world.node('watch').platform
    /** Measures the time until one of the other controllers knows a new leader. */
    const takenMs = async (leaderId: number, end: () => unknown) => {
      const others = CONTROLLERS.filter((id) => id !== leaderId)
      const beganMs = clock.monotonicMs()
      const ended = end()
      for (let next = -1; next === -1 || next === leaderId; await world.sleep(1)) {
        for (const id of others)
          if (next === -1 || next === leaderId) next = (await controllersOn(cluster, id)).controllerId
      }
      const tookMs = clock.monotonicMs() - beganMs
      await ended
      return tookMs
    }
    await cluster.until('one leads', async () => (await controllersOn(cluster, 1)).controllerId > 0)
    const { controllerId: first } = await controllersOn(cluster, 1)
    await world.sleep(2_000)
    expect(await takenMs(first, () => cluster.node(first).kill())).toBeLessThan(2_500)
    await cluster.node(first).start()
    await world.sleep(2_000)
    const { controllerId: second } = await controllersOn(cluster, first)
    expect(await takenMs(second, () => cluster.node(second).stop())).toBeLessThan(100)
  })
})
