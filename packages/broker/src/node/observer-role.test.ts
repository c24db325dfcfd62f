import { World } from '@ottla/platform/simulated'
import { errorNameOf } from '@ottla/protocol'
import { createTopicsApi, metadataApi } from '@ottla/protocol/messages'
import { synchronousCodecs } from '@ottla/storage'
import { expect, it } from 'vitest'
import { Broker } from '../broker.ts'
import { SimulatedCluster } from '../testing/simulated-cluster.ts'
import { testConfig } from '../testing/test-settings.ts'

const topicOf = (name: string, numPartitions = 6, replicationFactor = 1) => ({ name, numPartitions, replicationFactor })

async function createTopic(cluster: SimulatedCluster, id: number, topic: ReturnType<typeof topicOf>) {
  const connection = await cluster.connect(id)
  const { topics } = await connection.send(createTopicsApi, { topics: [topic], timeoutMs: 20_000 })
  connection.close()
  return { error: errorNameOf(topics[0]!.errorCode), message: topics[0]!.errorMessage }
}

/** Returns the partition leaders of a topic, according to one broker's Metadata response. */
async function leadersOn(cluster: SimulatedCluster, id: number, name: string): Promise<number[]> {
  const connection = await cluster.connect(id)
  const { topics } = await connection.send(metadataApi, { topics: [{ name }], allowAutoTopicCreation: false })
  connection.close()
  return topics[0]!.partitions.map(({ leaderId }) => leaderId)
}

it('broker-only nodes get their metadata from remote controllers', { tags: 'slow' }, async () => {
  const world = new World('brokers elsewhere')
  const cluster = await SimulatedCluster.prepare(world, { controllerIds: [1, 2, 3], brokerIds: [4, 5, 6] })
  await world.run(async () => {
    await cluster.start()
    expect(await createTopic(cluster, 4, topicOf('orders'))).toMatchObject({ error: 'NONE' })
    for (const id of [4, 5, 6]) {
      await cluster.until('the broker knows it', async () => (await leadersOn(cluster, id, 'orders')).length === 6)
      expect(new Set(await leadersOn(cluster, id, 'orders'))).toEqual(new Set([4, 5, 6]))
    }
    expect(await createTopic(cluster, 4, topicOf('copied', 1, 2))).toMatchObject({ error: 'NONE' })
    cluster.node(5).kill()
    // The start waits until the session of the broker's previous process has expired.
    await cluster.node(5).start()
    expect(new Set(await leadersOn(cluster, 5, 'orders'))).toEqual(new Set([4, 5, 6]))
    await cluster.stop([4, 5, 6])
    await cluster.stop([1, 2, 3])
  })
})

it('a broker with only a bootstrap address finds its controller again', async () => {
  const world = new World('found by an address')
  const cluster = await SimulatedCluster.prepare(world, {
    controllerIds: [1],
    brokerIds: [2],
    // The voters are neither in the log nor in the broker's settings.
    settingsOf: (): Record<string, string> => ({
      'controller.quorum.voters': '',
      'controller.quorum.bootstrap.servers': 'node-1:9093',
    }),
  })
  await world.run(async () => {
    await cluster.start()
    await cluster.stop([2])
    await cluster.start([2])
    expect(await createTopic(cluster, 2, topicOf('orders'))).toMatchObject({ error: 'NONE' })
    await cluster.stop([2])
    await cluster.stop([1])
  })
})

it('a topic requested from a broker is auto-created by the controllers', async () => {
  const world = new World('auto-created elsewhere')
  const cluster = await SimulatedCluster.prepare(world, { controllerIds: [1], brokerIds: [2] })
  await world.run(async () => {
    await cluster.start()
    const connection = await cluster.connect(2)
    const ask = () => connection.send(metadataApi, { topics: [{ name: 'new' }], allowAutoTopicCreation: true })
    await cluster.until('the topic is there', async () => (await ask()).topics[0]!.partitions.length === 1)
    connection.close()
    await cluster.stop([2])
    await cluster.stop([1])
  })
})

it('a broker that is waiting for its controllers aborts its start immediately when stopped', async () => {
  const world = new World('no controllers')
  const { platform } = world.node('alone')
  const settings = {
    'process.roles': 'broker',
    'node.id': '4',
    listeners: 'PLAINTEXT://alone:9092',
    'controller.quorum.bootstrap.servers': 'nowhere:9093',
  }
  const config = testConfig({ host: 'alone', port: 9092, directory: '/data', settings })
  const stop = new AbortController()
  await world.run(async () => {
    const options = { platform, config, codecs: synchronousCodecs, clusterId: 'b3R0bGEAAAFAAAAAAAAAAQ' }
    const starting = Broker.start({ ...options, unformatted: 'format', stopSignal: stop.signal })
    const outcome = starting.catch((error: unknown) => error)
    await world.sleep(3_000)
    const before = world.nowMs
    stop.abort()
    expect(await outcome).toBe(stop.signal.reason)
    expect(world.nowMs - before).toBeLessThan(1_000)
  })
})
