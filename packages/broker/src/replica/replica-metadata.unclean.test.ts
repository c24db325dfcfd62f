import { Client } from '@ottla/client'
import { World } from '@ottla/platform/simulated'
import { expect, it } from 'vitest'
import { SimulatedCluster } from '../testing/simulated-cluster.ts'

it('reports a transaction that loses its marker in an automatic unclean election', { tags: 'slow' }, async () => {
  const world = new World('lost marker')
  const cluster = await SimulatedCluster.prepare(world, { controllerIds: [1], brokerIds: [1, 2, 3] })
  const logged = (text: string) => world.log.lines().filter(({ message }) => message.includes(text))
  await world.run(async () => {
    await cluster.start()
    const client = new Client({ bootstrapServers: 'node-1:9092', platform: world.node('client').platform })
    const configs = { 'unclean.leader.election.enable': 'true', 'min.insync.replicas': '1' }
    await client.admin.createTopic({ name: '__transaction_state', assignment: [[1]], configs })
    await client.admin.createTopic({ name: 'orders', assignment: [[2, 3]], configs })
    const producer = client.producer({ transactionalId: 'billing' })
    const begin = async () => {
      await producer.begin()
      for (const value of ['debit', 'credit']) await producer.send('orders', [{ value }])
    }
    await begin()
    await producer.commit()
    await begin()
    await cluster.stop([3])
    await producer.abort()
    await world.sleep(1_000)
    await cluster.stop([2])
    await cluster.start([3])
    await begin()
    await producer.commit()
    expect
      .soft(logged('leads after an unclean'))
      .toMatchObject([{ fields: { logEndOffset: 5, transactionOffsets: [3] } }])
    expect(logged('has lost its marker')).toMatchObject([{ fields: { firstOffset: 3, nextOffset: 5 } }])
    await client.close()
  })
})
