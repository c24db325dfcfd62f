import { Client } from '@ottla/client'
import { MetadataVersion } from '@ottla/metadata'
import { World } from '@ottla/platform/simulated'
import { offsetCommitApi, offsetFetchApi } from '@ottla/protocol/messages'
import { expect, it, onTestFinished, vi } from 'vitest'
import { SimulatedCluster } from '../testing/simulated-cluster.ts'
import { ReplicaLog } from './replica-log.ts'

it('removes offsets without a topic id if their topic is recreated during a load', { tags: 'slow' }, async () => {
  const world = new World('deleted while loading')
  const features = new Map([['metadata.version', MetadataVersion.V3_9]])
  const cluster = await SimulatedCluster.prepare(world, { controllerIds: [1], brokerIds: [1], features })
  await world.run(async () => {
    await cluster.start()
    const client = new Client({ bootstrapServers: 'node-1:9092', platform: world.node('client').platform })
    const create = (name: string) => client.admin.createTopic({ name, partitions: 1, replicationFactor: 1 })
    const names = ['orders', 'payments']
    for (const name of ['__consumer_offsets', ...names]) await create(name)
    await world.sleep(500)
    const topics = names.map((name) => ({ name, partitions: [{ partitionIndex: 0, committedOffset: 7 }] }))
    await (await cluster.connect(1)).send(offsetCommitApi, { groupId: 'billing', topics }, { versionMax: 8 })
    await cluster.stop([1])
    const slowLoad = vi
      .spyOn(ReplicaLog.prototype, 'producers')
      .mockImplementation(() => world.sleep(10_000).then(() => []))
    onTestFinished(() => slowLoad.mockRestore())
    await cluster.start([1])
    await client.admin.deleteTopics(['orders'])
    await create('orders')
    await world.sleep(11_000)
    const { groups } = await (await cluster.connect(1)).send(
      offsetFetchApi,
      { groups: [{ groupId: 'billing', topics: null }] },
      { versionMax: 8 },
    )
    expect(groups[0]!.topics).toMatchObject([topics[1]])
    await client.close()
  })
})

it('handles the topics that are deleted while the coordinator is dead', { tags: 'slow' }, async () => {
  const world = new World('deleted while dead')
  const features = new Map([['metadata.version', MetadataVersion.V3_9]])
  const cluster = await SimulatedCluster.prepare(world, { controllerIds: [1], brokerIds: [1, 2], features })
  await world.run(async () => {
    await cluster.start()
    const client = new Client({ bootstrapServers: 'node-1:9092', platform: world.node('client').platform })
    const { admin } = client
    const create = (name: string) => admin.createTopic({ name, assignment: [[1]] })
    const names = ['audit', 'orders', 'payments']
    await admin.createTopic({ name: '__consumer_offsets', assignment: [[2, 1]] })
    for (const name of names) await create(name)
    // This deletion is not missed, so the new offset must stay without a warning.
    await admin.deleteTopics(['payments'])
    await create('payments')
    await world.sleep(500)
    await admin.groups.commit(
      'billing',
      names.map((topic) => ({ topic, partition: 0, offset: 7 })),
    )
    cluster.node(2).node.kill()
    await admin.deleteTopics(['audit', 'orders'])
    await create('audit')
    await world.sleep(15_000)
    await create('orders')
    expect.soft((await admin.groups.committed('billing')).map(({ topic }) => topic)).toEqual(['audit', 'payments'])
    const warnings = world.log.lines().filter(({ message }) => message.includes('older than their recreated topic'))
    expect(warnings).toMatchObject([{ fields: { groupId: 'billing', topic: 'audit' } }])
    await client.close()
  })
})
