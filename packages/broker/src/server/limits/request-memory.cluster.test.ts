import { Client } from '@ottla/client'
import { World } from '@ottla/platform/simulated'
import { expect, it } from 'vitest'
import { SimulatedCluster } from '../../testing/index.ts'

it('keeps replicating while writes that wait for followers fill the request memory', { tags: 'slow' }, async () => {
  const world = new World('full request memory')
  const settings = { 'queued.max.request.bytes': '200000', 'socket.request.max.bytes': '200000' }
  const cluster = await SimulatedCluster.prepare(world, { controllerIds: [1], brokerIds: [1, 2, 3], settings })
  await world.run(async () => {
    await cluster.start()
    const { platform } = world.node('client')
    const clients = Array.from({ length: 6 }, () => new Client({ bootstrapServers: 'node-1:9092', platform }))
    await clients[0]!.admin.createTopic({ name: 'orders', partitions: 1, replicationFactor: 3 })
    await clients[0]!.producer().send('orders', { value: 'the followers have connected' })
    const sends = clients.flatMap((client) => {
      const producer = client.producer({ requestTimeoutMs: 3_000, deliveryTimeoutMs: 4_000 })
      return [1, 2, 3].map(() => producer.send('orders', { value: new Uint8Array(150_000) }))
    })
    expect(new Set((await Promise.all(sends)).map(({ offset }) => offset)).size).toBe(18)
    await Promise.all(clients.map((client) => client.close()))
  })
})
