// @module-tag slow
import { World } from '@ottla/platform/simulated'
import { alterPartitionReassignmentsApi, createTopicsApi } from '@ottla/protocol/messages'
import { expect, test } from 'vitest'
import { SimulatedCluster } from '../testing/simulated-cluster.ts'

const BROKERS = [1, 2, 3]
const SESSION_AND_LAG_MS = 60_000

async function play(controllerIds: number[], body: (cluster: SimulatedCluster, world: World) => Promise<void>) {
  const world = new World('in sync')
  const cluster = await SimulatedCluster.prepare(world, { controllerIds, brokerIds: BROKERS })
  await world.run(async () => {
    await cluster.start()
    await body(cluster, world)
  })
}

async function createTopic(cluster: SimulatedCluster, name: string, brokerIds: number[]): Promise<void> {
  const topic = { name, numPartitions: -1, replicationFactor: -1, assignments: [{ partitionIndex: 0, brokerIds }] }
  const { topics } = await (await cluster.connect(1)).send(createTopicsApi, { topics: [topic], timeoutMs: 20_000 })
  expect(topics[0]!.errorCode).toBe(0)
}

function untilInSync(cluster: SimulatedCluster, ids: number[]): Promise<void> {
  return cluster.until(`${ids} are in sync`, () => ids.every((id) => cluster.node(id).broker.syncHealth.isReady))
}

test('a restarted broker is ready before it is in sync', () =>
  play([9], async (cluster, world) => {
    await createTopic(cluster, 't', BROKERS)
    await cluster.stop([3])
    world.network.cut('node-3', 'node-1')
    await cluster.start([3])
    await world.sleep(SESSION_AND_LAG_MS)
    const { health, syncHealth } = cluster.node(3).broker
    expect(health.isReady).toBe(true)
    expect(syncHealth).toEqual({ isReady: false, reasons: ['the broker is not in the ISR of t-0'] })
    world.network.heal()
    await untilInSync(cluster, [...BROKERS, 9])
  }))

test('a replica that a reassignment is adding does not affect sync health', () =>
  play([9], async (cluster, world) => {
    await createTopic(cluster, 't', [1])
    world.network.cut('node-3', 'node-1')
    const topics = [{ name: 't', partitions: [{ partitionIndex: 0, replicas: [1, 3] }] }]
    const { responses } = await (await cluster.connect(1)).send(alterPartitionReassignmentsApi, { topics })
    expect(responses[0]!.partitions[0]!.errorCode).toBe(0)
    await world.sleep(SESSION_AND_LAG_MS)
    expect(cluster.node(3).broker.syncHealth.reasons).toEqual([])
  }))

test('a controller is not in sync while it cannot fetch the metadata log', () =>
  play([7, 8, 9], async (cluster, world) => {
    await cluster.stop([9])
    world.network.isolate('node-9')
    const starting = cluster.node(9).start()
    await world.sleep(SESSION_AND_LAG_MS)
    world.network.heal()
    const controller = await starting
    await untilInSync(cluster, [7, 8, 9])
    world.network.isolate('node-9')
    await world.sleep(SESSION_AND_LAG_MS)
    expect(controller.syncHealth.reasons).toContain('the metadata log has not caught up with a leader of the quorum')
  }))

test('all nodes get in sync after a cold start', () =>
  play(BROKERS, async (cluster) => {
    await createTopic(cluster, 't', BROKERS)
    for (const id of BROKERS) cluster.node(id).crash()
    await cluster.start()
    await untilInSync(cluster, BROKERS)
  }))

test('the survivors get in sync after a cold start without the last leader of a partition', () =>
  play(BROKERS, async (cluster, world) => {
    await createTopic(cluster, 'replicated', BROKERS)
    await createTopic(cluster, 'leaderless', [3, 2])
    await cluster.stop([2])
    for (const id of [1, 3]) cluster.node(id).kill()
    await cluster.start([1, 2])
    await world.sleep(SESSION_AND_LAG_MS)
    expect([1, 2].map((id) => cluster.node(id).broker.syncHealth.reasons)).toEqual([[], []])
  }))
