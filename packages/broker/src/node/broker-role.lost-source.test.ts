import { Client } from '@ottla/client'
import { World } from '@ottla/platform/simulated'
import { describeTopicPartitionsApi } from '@ottla/protocol/messages'
import { expect, it } from 'vitest'
import { SimulatedCluster } from '../testing/simulated-cluster.ts'

it.each(['an incomplete copy from a move', 'no log'])(
  'does not elect an eligible replica that has %s beside a failed directory (KAFKA-16082)',
  { tags: 'slow' },
  async (left) => {
    const world = new World(1)
    const settingsOf = (id: number) => (id === 2 ? { 'log.dirs': '/data,/other', 'cordoned.log.dirs': '/other' } : {})
    const cluster = await SimulatedCluster.prepare(world, { controllerIds: [1], brokerIds: [2, 3], settingsOf })
    await world.run(async () => {
      await cluster.node(2).format()
      await cluster.start()
      const client = new Client({ bootstrapServers: 'node-3:9092', platform: world.node('client').platform })
      await client.admin.createTopic({ name: 't', replicationFactor: 2, configs: { 'min.insync.replicas': '2' } })
      for (const value of ['one', 'two']) await client.produce('t', [{ value }])
      await client.close()
      for (const id of [2, 3]) await cluster.stop([id])
      const { node } = cluster.node(2)
      const { disk } = node.restart()
      const path = `/data/t-0/${'0'.repeat(20)}.log`
      const file = await disk.open(path, 'read-write')
      const sizeBytes = await file.sizeBytes()
      await file.truncate(sizeBytes / 2)
      await disk.remove('/data/recovery-point-offset-checkpoint')
      await (left === 'no log'
        ? disk.remove('/data/t-0')
        : disk.rename('/data/t-0', `/data/t-0.${'a'.repeat(32)}-future`))
      node.disk.faults.add({ operations: ['read'], path: /^\/other\//, kind: 'io' })
      await cluster.start([2])
      const connection = await cluster.connect(2)
      const describe = async () =>
        (await connection.send(describeTopicPartitionsApi, { topics: [{ name: 't' }] })).topics[0]!.partitions[0]!
      expect(await describe()).toMatchObject({ leaderId: -1, isrNodes: [], eligibleLeaderReplicas: [3] })
      expect((await node.platform.disk.stat(path))?.sizeBytes).toBe(left === 'no log' ? 0 : sizeBytes / 2)
      await cluster.start([3])
      await cluster.until('both replicas are in sync', async () => (await describe()).isrNodes.length === 2)
      expect((await node.platform.disk.stat(path))?.sizeBytes).toBe(sizeBytes)
    })
  },
)
