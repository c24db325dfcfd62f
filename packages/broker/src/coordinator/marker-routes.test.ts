import { Client } from '@ottla/client'
import { World } from '@ottla/platform/simulated'
import { expect, it } from 'vitest'
import { SimulatedCluster } from '../testing/simulated-cluster.ts'

it.each([
  { first: 'abort', second: 'commit', visible: ['second'] },
  { first: 'commit', second: 'abort', visible: ['first'] },
] as const)(
  'delivers the $first marker to a partition that had no leader when the transaction ended (KAFKA-20734)',
  { tags: 'slow' },
  async ({ first, second, visible }) => {
    const world = new World(`leaderless ${first}`)
    const cluster = await SimulatedCluster.prepare(world, { controllerIds: [1], brokerIds: [1, 2] })
    await world.run(async () => {
      await cluster.start()
      const client = new Client({ bootstrapServers: 'node-1:9092', platform: world.node('client').platform })
      const configs = { 'min.insync.replicas': '1' }
      await client.admin.createTopic({ name: '__transaction_state', assignment: [[1]], configs })
      await client.admin.createTopic({ name: 'orders', assignment: [[2]], configs })
      const producer = client.producer({ transactionalId: 'billing' })
      await producer.begin()
      await producer.send('orders', [{ value: 'first' }])
      await cluster.stop([2])
      await world.sleep(1_000)
      await producer[first]()
      await world.sleep(1_000)
      await cluster.start([2])
      await producer.begin()
      await producer.send('orders', [{ value: 'second' }])
      await producer[second]()
      await world.sleep(1_000)

      const values = []
      const all = { topic: 'orders', partition: 0, from: 0, until: 'end', isolation: 'read-committed' } as const
      for await (const { value } of client.read(all)) values.push(new TextDecoder().decode(value!))
      expect(values).toEqual(visible)
      await client.close()
    })
  },
)
