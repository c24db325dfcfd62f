import type { Connection } from '@ottla/client/connection'
import { type LogLine, World } from '@ottla/platform/simulated'
import { encodeRequest, errorNameOf } from '@ottla/protocol'
import {
  addRaftVoterApi,
  createTopicsApi,
  describeQuorumApi,
  envelopeApi,
  metadataApi,
  removeRaftVoterApi,
  updateFeaturesApi,
} from '@ottla/protocol/messages'
import { expect, it } from 'vitest'
import { SimulatedBroker } from '../testing/index.ts'
import { SimulatedCluster } from '../testing/simulated-cluster.ts'

const PORT = 9093

/** Settings that take a snapshot every few topics and retain almost no log. */
const eagerSnapshots = {
  'internal.metadata.log.segment.bytes': '2000',
  'metadata.log.max.record.bytes.between.snapshots': '700',
  'metadata.max.retention.bytes': '3000',
}

/** Creates a node of the same cluster that uses node 1 as its bootstrap controller. */
function newcomer(world: World, id: number, role: 'broker' | 'controller') {
  const name = `node-${id}`
  const port = role === 'broker' ? 9092 : PORT
  return SimulatedBroker.prepare(world, {
    name,
    port,
    features: new Map(),
    settings: {
      'process.roles': role,
      'node.id': String(id),
      listeners: `${role === 'broker' ? 'PLAINTEXT' : 'CONTROLLER'}://${name}:${port}`,
      'controller.quorum.bootstrap.servers': `node-1:${PORT},node-3:${PORT}`,
      ...eagerSnapshots,
    },
  })
}

async function ask<Answer>(node: SimulatedBroker, question: (connection: Connection) => Promise<Answer>) {
  const connection = await node.connect()
  try {
    return await question(connection)
  } finally {
    connection.close()
  }
}

const quorumOn = (node: SimulatedBroker) =>
  ask(node, async (connection) => {
    const topics = [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }]
    const answer = await connection.send(describeQuorumApi, { topics })
    const { leaderId, currentVoters, observers } = answer.topics[0]!.partitions[0]!
    const ids = (replicas: typeof observers) => replicas.map(({ replicaId }) => replicaId).sort()
    return { leaderId, voters: ids(currentVoters), observers, observerIds: ids(observers), nodes: answer.nodes }
  })

/** Sends DescribeQuorum in an envelope, as a Kafka broker does, and returns the error of the envelope. */
const forwardDescribeQuorum = (node: SimulatedBroker) =>
  ask(node, async (connection) => {
    const topics = [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }]
    const frame = Buffer.concat(encodeRequest(describeQuorumApi, 1, { correlationId: 0, clientId: null }, { topics }))
    const { errorCode } = await connection.send(envelopeApi, {
      requestData: frame.subarray(4),
      // These bytes are version 0 of Kafka's DefaultPrincipalData for User:ANONYMOUS.
      requestPrincipal: Buffer.from('\0\0\x05User\x0aANONYMOUS\0\0'),
      clientHostAddress: Uint8Array.of(127, 0, 0, 1),
    })
    return errorNameOf(errorCode)
  })

const create = (node: SimulatedBroker, name: string) =>
  ask(node, async (connection) => {
    const topics = [{ name, numPartitions: 4, replicationFactor: 1 }]
    const answer = await connection.send(createTopicsApi, { topics, timeoutMs: 20_000 })
    return errorNameOf(answer.topics[0]!.errorCode)
  })

const upgrade = (node: SimulatedBroker, validateOnly = false) =>
  ask(node, (connection) =>
    connection.send(updateFeaturesApi, {
      featureUpdates: [{ feature: 'kraft.version', maxVersionLevel: 1, upgradeType: 1 }],
      validateOnly,
    }),
  )

it('a standalone node adds a broker and a controller, and then hands over its controller role', {
  tags: 'slow',
}, async () => {
  const world = new World('growing')
  const first = await SimulatedBroker.prepare(world, { name: 'node-1', features: new Map(), settings: eagerSnapshots })
  const broker = await newcomer(world, 2, 'broker')
  const controller = await newcomer(world, 3, 'controller')
  const until = async (what: string, holds: () => Promise<boolean>) => {
    for (let waitedMs = 0; !(await holds()); waitedMs += 50) {
      if (waitedMs > 60_000) throw new Error(`timed out after a minute waiting until ${what}`)
      await world.sleep(50)
    }
  }
  await world.run(async () => {
    await first.start()
    expect(await create(first, 'before')).toBe('NONE')
    await broker.start()
    expect(await create(broker, 'with-two')).toBe('NONE')
    const leaders = () =>
      ask(broker, async (connection) => {
        const { topics } = await connection.send(metadataApi, { topics: [{ name: 'with-two' }] })
        return new Set(topics[0]!.partitions.map(({ leaderId }) => leaderId))
      })
    await until('both lead', async () => (await leaders()).size === 2)

    // The voters are static until `kraft.version` is upgraded to store them in the log.
    await controller.start()
    await until('the controller follows', async () => (await quorumOn(first)).observerIds.includes(3))
    const { directoryId } = await replicaOf(3)
    const add = {
      clusterId: null,
      timeoutMs: 20_000,
      voterId: 3,
      voterDirectoryId: directoryId,
      ackWhenCommitted: true,
    }
    const listeners = [{ name: 'CONTROLLER', host: 'node-3', port: PORT }]
    const addVoter = () => ask(broker, (connection) => connection.send(addRaftVoterApi, { ...add, listeners }))
    expect(errorNameOf((await addVoter()).errorCode)).toBe('UNSUPPORTED_VERSION')
    expect(await upgrade(broker, true)).toMatchObject({ errorCode: 0 })
    expect(await upgrade(broker)).toMatchObject({ errorCode: 0 })
    expect(await addVoter()).toMatchObject({ errorCode: 0 })
    expect(await quorumOn(first)).toMatchObject({ leaderId: 1, voters: [1, 3], observerIds: [2] })
    // A Kafka broker looks for another controller only if the envelope itself fails.
    expect(await forwardDescribeQuorum(controller)).toBe('NOT_CONTROLLER')

    const own = await ask(first, async (connection) => {
      const topics = [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }]
      const answer = await connection.send(describeQuorumApi, { topics })
      return answer.topics[0]!.partitions[0]!.currentVoters.find(({ replicaId }) => replicaId === 1)!
    })
    const remove = { clusterId: null, voterId: 1, voterDirectoryId: own.replicaDirectoryId }
    expect(await ask(broker, (connection) => connection.send(removeRaftVoterApi, remove))).toMatchObject({
      errorCode: 0,
    })
    await until('the other one leads', async () => (await quorumOn(controller)).leaderId === 3)
    expect(await forwardDescribeQuorum(controller)).toBe('NONE')
    expect(await create(first, 'after')).toBe('NONE')
    expect(await quorumOn(broker)).toMatchObject({ leaderId: 3, voters: [3], observerIds: [1, 2] })

    // A late node gets only snapshots, so the snapshots must contain the voters.
    for (let index = 0; index < 20; index += 1) expect(await create(broker, `more-${index}`)).toBe('NONE')
    const late = await newcomer(world, 4, 'broker')
    await late.start()
    expect(await quorumOn(late)).toMatchObject({ leaderId: 3, voters: [3], observerIds: [1, 2, 4] })
    const tookSnapshot = ({ node, message }: LogLine) => node === 'node-4' && message.startsWith('installed a snapshot')
    expect(world.log.lines().some(tookSnapshot)).toBe(true)

    async function replicaOf(id: number) {
      const { observers } = await quorumOn(first)
      const { replicaDirectoryId } = observers.find(({ replicaId }) => replicaId === id)!
      return { directoryId: replicaDirectoryId }
    }
    await late.stop()
    await broker.stop()
    await first.stop()
    await controller.stop()
  })
})

it('a node that is new, far behind, or has a damaged snapshot gets one from the leader', { tags: 'slow' }, async () => {
  const world = new World('snapshots between nodes')
  const ids = { controllerIds: [1, 2, 3], brokerIds: [4, 5] }
  const cluster = await SimulatedCluster.prepare(world, { ...ids, settings: eagerSnapshots })
  const countOn = (id: number) =>
    ask(cluster.node(id), async (connection) => (await connection.send(metadataApi, { topics: null })).topics.length)
  const createMany = async (name: string) => {
    for (let index = 0; index < 20; index += 1) expect(await create(cluster.node(4), `${name}-${index}`)).toBe('NONE')
  }
  /** Returns the log lines about snapshots that a node installed from the leader. */
  const taken = (id: number) =>
    world.log.lines().filter(({ node, message }) => node === `node-${id}` && message.startsWith('installed a snapshot'))
  const trimmed = (id: number) => {
    const files = [...cluster.node(id).node.disk.volume.files()].map(({ path }) => path)
    return !files.includes('/data/__cluster_metadata-0/00000000000000000000.log')
  }
  await world.run(async () => {
    await cluster.start([1, 2, 3, 4])
    await createMany('first')
    await cluster.until('the logs are trimmed', async () => [1, 2, 3].every(trimmed))
    await cluster.start([5])
    await cluster.until('the new broker knows all topics', async () => (await countOn(5)) === 20)
    expect(taken(5).length).toBeGreaterThan(0)

    const { leaderId } = await quorumOn(cluster.node(4))
    const [behind, damaged] = [1, 2, 3].filter((id) => id !== leaderId) as [number, number]
    await cluster.node(behind).stop()
    await createMany('second')
    await cluster.node(behind).start()
    await cluster.until('it has caught up', async () => taken(behind).length > 0)

    await cluster.node(damaged).stop()
    const { disk } = cluster.node(damaged).node
    const snapshots = [...disk.volume.files()].map(({ path }) => path).filter((path) => path.endsWith('.checkpoint'))
    for (const path of snapshots) if (!path.includes('bootstrap')) disk.rot(path, { position: 80, bit: 1 })
    await cluster.node(damaged).start()
    await cluster.until('it has another snapshot', async () => taken(damaged).length > 0)
    const errors = world.log.lines().filter(({ level }) => level === 'error')
    expect(new Set(errors.map(({ node }) => node))).toEqual(new Set([`node-${damaged}`]))
    expect(errors[0]!.message).toBe('a snapshot of the metadata is damaged; fetching another from the quorum leader')

    // Both recovered nodes must count toward a majority again.
    cluster.node(leaderId).kill()
    await createMany('third')
    await cluster.until('the new broker knows all topics', async () => (await countOn(5)) === 60)
    await cluster.stop([4, 5])
    await cluster.stop([behind, damaged])
  })
})
