import { Client } from '@ottla/client'
import { World } from '@ottla/platform/simulated'
import { expect, it } from 'vitest'
import { SimulatedCluster } from '../testing/simulated-cluster.ts'

const settings = {
  'offsets.topic.replication.factor': '1',
  'offsets.topic.num.partitions': '1',
  'share.coordinator.state.topic.num.partitions': '1',
  'share.coordinator.state.topic.replication.factor': '1',
  'share.coordinator.state.topic.min.isr': '1',
}

it.each(['working', 'stopped'] as const)(
  'a share group gets all records of a partition that was added while it was %s, but starts a new topic at its end',
  async (state) => {
    const world = new World('added partition')
    const cluster = await SimulatedCluster.prepare(world, { controllerIds: [1], brokerIds: [1], settings })
    await world.run(async () => {
      await cluster.start()
      const client = new Client({ bootstrapServers: 'node-1:9092', platform: world.node('client').platform })
      await client.admin.createTopic({ name: 'jobs', partitions: 1, replicationFactor: 1 })
      const producer = client.producer()
      await producer.send('jobs', { partition: 0, value: 'before the group' })
      const join = () => client.shareConsumer({ groupId: 'workers', topics: ['jobs'] })
      let worker = join()
      expect(await worker.poll({ timeoutMs: 10_000 })).toHaveLength(0)
      if (state === 'stopped') await worker.close()

      await client.admin.createPartitions('jobs', 2)
      const other = new Client({ bootstrapServers: 'node-1:9092', platform: world.node('other').platform })
      await other.producer().send('jobs', { partition: 1, value: 'first of its partition' })
      await other.close()
      if (state === 'stopped') worker = join()
      const records = await worker.poll({ timeoutMs: 30_000 })
      expect(records.map(({ partition, offset }) => ({ partition, offset }))).toEqual([{ partition: 1, offset: 0 }])
      await client.close()
    })
  },
)

it('starts the other partitions at their end after a reset of one partition of a new topic', async () => {
  const world = new World('partial reset')
  const cluster = await SimulatedCluster.prepare(world, { controllerIds: [1], brokerIds: [1], settings })
  await world.run(async () => {
    await cluster.start()
    const client = new Client({ bootstrapServers: 'node-1:9092', platform: world.node('client').platform })
    await client.admin.createTopic({ name: 'jobs', partitions: 2, replicationFactor: 1 })
    const producer = client.producer()
    for (const partition of [0, 1]) await producer.send('jobs', { partition, value: 'before the group' })
    await client.admin.groups.share.setOffsets('workers', [{ topic: 'jobs', partition: 0, startOffset: 0 }])
    const worker = client.shareConsumer({ groupId: 'workers', topics: ['jobs'] })
    const records = [...(await worker.poll({ timeoutMs: 30_000 })), ...(await worker.poll({ timeoutMs: 20_000 }))]
    expect(records.map(({ partition }) => partition)).toEqual([0])
    await client.close()
  })
})
