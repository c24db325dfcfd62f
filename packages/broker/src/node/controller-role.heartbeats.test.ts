import { World } from '@ottla/platform/simulated'
import { createTopicsApi, describeQuorumApi, metadataApi } from '@ottla/protocol/messages'
import { expect, it } from 'vitest'
import { SimulatedCluster } from '../testing/simulated-cluster.ts'

it.each(['2000', '8000'])(
  'keeps brokers unfenced if a controller hangs, with a long request timeout and a fetch timeout of %s (KAFKA-19294)',
  { tags: 'slow' },
  async (fetchTimeoutMs) => {
    const world = new World('hanging controller')
    const ids = [1, 2, 3]
    const settings = {
      'controller.quorum.request.timeout.ms': '30000',
      'controller.quorum.fetch.timeout.ms': fetchTimeoutMs,
    }
    const cluster = await SimulatedCluster.prepare(world, { controllerIds: ids, brokerIds: ids, settings })
    await world.run(async () => {
      await cluster.start()
      const first = await cluster.connect(1)
      const quorum = [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }]
      const { leaderId } = (await first.send(describeQuorumApi, { topics: quorum })).topics[0]!.partitions[0]!
      const others = ids.filter((id) => id !== leaderId)
      const assignments = others.map((id, partitionIndex) => ({ partitionIndex, brokerIds: [id] }))
      const topics = [{ name: 'orders', numPartitions: -1, replicationFactor: -1, assignments }]
      await first.send(createTopicsApi, { topics, timeoutMs: 5_000 })
      cluster.node(leaderId).node.pause()
      await world.sleep(25_000)
      const described = await (await cluster.connect(others[0]!)).send(metadataApi, { topics: [{ name: 'orders' }] })
      expect(described.brokers.map(({ nodeId }) => nodeId).sort()).toEqual(others)
      expect(described.topics[0]!.partitions.map(({ leaderEpoch }) => leaderEpoch)).toEqual([0, 0])
    })
  },
)
