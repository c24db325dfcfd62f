import { World } from '@ottla/platform/simulated'
import { errorCodes } from '@ottla/protocol'
import { createTopicsApi, metadataApi } from '@ottla/protocol/messages'
import { expect, it } from 'vitest'
import type { SimulatedBroker } from '../testing/simulated-broker.ts'
import { SimulatedCluster } from '../testing/simulated-cluster.ts'

const NOT_READY = { isReady: false, reasons: ['the metadata log cannot be stored: the disk of the broker is full'] }
const SHAPES = {
  'a voter': { controllerIds: [1, 2, 3], brokerIds: [1, 2, 3] },
  'a broker without a vote': { controllerIds: [9], brokerIds: [1, 2, 3] },
  'a single node': { controllerIds: [1], brokerIds: [1] },
}

async function play(shape: keyof typeof SHAPES, body: (cluster: SimulatedCluster, world: World) => Promise<void>) {
  const world = new World('full metadata disk')
  const cluster = await SimulatedCluster.prepare(world, SHAPES[shape])
  await world.run(async () => {
    await cluster.start()
    await body(cluster, world)
  })
}

function fill({ node }: SimulatedBroker, path = /./): () => void {
  return node.disk.faults.add({ kind: 'full', operations: ['write'], path })
}

async function createTopic(node: SimulatedBroker, name: string, brokerIds: number[]): Promise<number> {
  const topic = { name, numPartitions: -1, replicationFactor: -1, assignments: [{ partitionIndex: 0, brokerIds }] }
  const { topics } = await (await node.connect()).send(createTopicsApi, { topics: [topic], timeoutMs: 20_000 })
  return topics[0]!.errorCode
}

async function partitionOn(node: SimulatedBroker) {
  return (await (await node.connect()).send(metadataApi, { topics: [{ name: 't' }] })).topics[0]!.partitions[0]!
}

it.each([
  ['a voter', 1],
  ['a voter', 2],
  ['a voter', 3],
  ['a broker without a vote', 1],
] as const)(
  '%s (node %i) with a full disk stops claiming leadership, and rejoins when there is room',
  { tags: 'slow' },
  (shape, id) =>
    play(shape, async (cluster, world) => {
      const others = [1, 2, 3].filter((other) => other !== id)
      const [full, healthy] = [cluster.node(id), cluster.node(others[0]!)]
      await createTopic(healthy, 't', [id, ...others])
      await world.sleep(1_000)
      const open = await full.connect()
      const makeRoom = fill(full)
      await createTopic(healthy, 'more', others)
      await world.sleep(20_000)
      expect(full.broker.health).toEqual(NOT_READY)
      expect(open.isOpen).toBe(false)
      await expect(partitionOn(full)).rejects.toMatchObject({ name: 'ConnectionError' })
      expect(await partitionOn(healthy)).toMatchObject({ leaderId: others[0], isrNodes: others })

      makeRoom()
      await cluster.until('all are in sync', async () => (await partitionOn(healthy)).isrNodes.length === 3)
      expect(full.broker.health.isReady).toBe(true)
      expect(await partitionOn(full)).toMatchObject({ leaderId: others[0] })
    }),
)

it('a single node keeps serving, and becomes ready again without another metadata change', () =>
  play('a single node', async (cluster, world) => {
    const node = cluster.node(1)
    await createTopic(node, 't', [1])
    const makeRoom = fill(node)
    expect(await createTopic(node, 'more', [1])).toBe(errorCodes.KAFKA_STORAGE_ERROR)
    await world.sleep(20_000)
    expect(node.broker.health).toEqual(NOT_READY)
    expect(await partitionOn(node)).toMatchObject({ leaderId: 1 })
    makeRoom()
    await cluster.until('it is ready', () => node.broker.health.isReady)
  }))

it.each([
  ['a voter', /quorum-state|\.log$/],
  ['a broker without a vote', /\.log$/],
  ['a single node', /quorum-state/],
  ['a single node', /\.log$/],
] as const)('starting %s fails with the cause if there is no space for %s', (shape, path) =>
  play(shape, async (cluster) => {
    const node = cluster.node(1)
    await node.stop()
    const makeRoom = fill(node, path)
    await expect(node.start()).rejects.toThrow('the disk of the broker is full')
    makeRoom()
    expect((await node.start()).health.isReady).toBe(true)
  }),
)
