import { World } from '@ottla/platform/simulated'
import { createTopicsApi, metadataApi } from '@ottla/protocol/messages'
import { readTextFile, replaceFile } from '@ottla/storage'
import { expect, it } from 'vitest'
import { SimulatedCluster } from '../testing/simulated-cluster.ts'

const IDS = [1, 2, 3]
const TRIMMING = {
  'metadata.log.max.record.bytes.between.snapshots': '500',
  'metadata.max.retention.bytes': '1',
  'metadata.log.segment.ms': '1',
}

async function withCluster(body: (cluster: SimulatedCluster, world: World) => Promise<void>): Promise<void> {
  const world = new World('controller disks')
  const settings = { 'log.dir.io.timeout.ms': '3000' }
  const cluster = await SimulatedCluster.prepare(world, { controllerIds: IDS, brokerIds: IDS, settings })
  await world.run(() => cluster.start().then(() => body(cluster, world)))
}

async function create(cluster: SimulatedCluster, id: number, name: string): Promise<number> {
  const topics = [{ name, numPartitions: 1, replicationFactor: 1 }]
  return (await (await cluster.connect(id)).send(createTopicsApi, { topics, timeoutMs: 10_000 })).topics[0]!.errorCode
}

it('keeps its metadata from a quorum that two empty controllers have formed', { tags: 'slow' }, () =>
  withCluster(async (cluster, world) => {
    const erase = (id: number) => {
      cluster.node(id).kill()
      cluster.node(id).node.disk.volume.remove('/data')
    }
    await create(cluster, 1, 'old')
    await world.sleep(1_000)
    cluster.node(1).kill()
    for (const id of [2, 3]) erase(id)
    await cluster.start([2, 3])
    for (let index = 0; index < 20; index += 1) await create(cluster, 2, `new-${index}`)
    void Promise.allSettled([cluster.start([1])])
    await world.sleep(10_000)
    const errors = world.log.errors().filter(({ node }) => node === 'node-1')

    // This follows the error's advice.
    for (const id of [2, 3]) erase(id)
    await cluster.start([1, 2])
    await cluster.start([3])
    const { topics } = await (await cluster.connect(3)).send(metadataApi, { topics: null })
    expect(topics.map(({ name }) => name)).toEqual(['old'])
    expect(errors[0]?.message).toContain('a different quorum')
  }),
)

it.each(['write', 'sync'] as const)(
  'changes metadata while the active controller hangs in a %s',
  { tags: 'slow' },
  (operation) =>
    withCluster(async (cluster, world) => {
      const active = IDS.find((id) => cluster.node(id).node.metric('kafka_controller_active_controllers') === 1)!
      const other = (active % 3) + 1
      const resume = cluster.node(active).node.disk.faults.hang({ operations: [operation] })
      await create(cluster, other, 'first')
      await world.sleep(8_000)
      expect(await create(cluster, other, 'second')).toBe(0)
      expect(cluster.node(active).broker.health.isReady).toBe(false)
      resume()
      await cluster.until('the node is ready again', () => cluster.node(active).broker.health.isReady)
    }),
)

it('starts a broker that has missed the growth of its quorum', { tags: 'slow' }, async () => {
  const world = new World('late broker')
  const cluster = await SimulatedCluster.prepare(world, { controllerIds: IDS, brokerIds: [4] })
  const broker = cluster.node(4)
  const path = '/data/__cluster_metadata-0'
  const stopWithOneVoter = async () => {
    await broker.stop()
    const { disk } = broker.node.restart()
    const text = (await readTextFile(disk, `${path}/quorum-state`)) ?? ''
    await replaceFile(disk, path, 'quorum-state', text.replace(/\[.*\]/, '[{"voterId":1}]'))
  }
  await world.run(async () => {
    await cluster.start()
    await stopWithOneVoter()
    await broker.start()
    expect(await create(cluster, 4, 'first')).toBe(0)

    // Without its origin, the broker cannot recognize another quorum. The error's advice starts it.
    await stopWithOneVoter()
    broker.node.disk.volume.remove(`${path}/quorum-origin`)
    await expect(broker.start()).rejects.toThrow("delete this broker's quorum-state file")
    broker.node.disk.volume.remove(`${path}/quorum-state`)
    await broker.start()
    expect(await create(cluster, 4, 'second')).toBe(0)
  })
})

it('keeps a trimmed metadata log from a second quorum', { tags: 'slow' }, async () => {
  const world = new World('trimmed log')
  const cluster = await SimulatedCluster.prepare(world, {
    controllerIds: [1],
    brokerIds: [1, 2],
    settingsOf: (id) => (id === 2 ? TRIMMING : {}),
  })
  const broker = cluster.node(2)
  const path = '/data/__cluster_metadata-0'
  await world.run(async () => {
    await cluster.start()
    for (let index = 0; index < 10; index += 1) await create(cluster, 2, `old-${index}`)
    await world.sleep(120_000)
    await broker.stop()
    // Kafka and earlier releases do not write the file.
    broker.node.disk.volume.remove(`${path}/quorum-origin`)
    await broker.start()
    expect(await create(cluster, 2, 'old-last')).toBe(0)
    expect(world.log.errors()).toEqual([])

    cluster.node(1).kill()
    cluster.node(1).node.disk.volume.remove('/data')
    await cluster.start([1])
    for (let index = 0; index < 50; index += 1) await create(cluster, 1, `new-${index}`)
    await world.sleep(5_000)
    const { topics } = await (await cluster.connect(2)).send(metadataApi, { topics: null })
    expect(topics.filter(({ name }) => name?.startsWith('new'))).toEqual([])
    expect(
      world.log
        .errors()
        .map(({ message }) => message)
        .join(),
    ).toContain('a different quorum')
    expect(await readTextFile(broker.node.platform.disk, `${path}/quorum-origin`)).toContain('@')
  })
})

it('warns before it takes the snapshot of a quorum that it cannot recognize', { tags: 'slow' }, async () => {
  const world = new World('trimmed quorum')
  const cluster = await SimulatedCluster.prepare(world, { controllerIds: [1], brokerIds: [1, 2], settings: TRIMMING })
  const isWarned = () => world.log.lines().some(({ message }) => message.includes('cannot confirm its quorum'))
  const startAfterTrimming = async (prefix: string) => {
    for (let index = 0; index < 10; index += 1) await create(cluster, 1, `${prefix}-${index}`)
    await world.sleep(70_000)
    await cluster.start([2])
  }
  await world.run(async () => {
    await cluster.start([1])
    await startAfterTrimming('old')
    expect(isWarned()).toBe(false)
    await cluster.stop([2])
    await startAfterTrimming('new')
    expect(isWarned()).toBe(true)
  })
})
