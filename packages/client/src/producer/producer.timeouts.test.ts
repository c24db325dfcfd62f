import { World } from '@ottla/platform/simulated'
import { expect, it } from 'vitest'
import { Client } from '../client.ts'

it('names the connection failure when a send times out without metadata (KAFKA-17019)', async () => {
  const world = new World(1)
  world.node('broker')
  const client = new Client({ bootstrapServers: 'broker:9092', platform: world.node('client').platform })
  world.network.isolate('broker')
  await expect(world.run(() => client.producer().send('orders', { value: 'a' }))).rejects.toThrow(
    /^no metadata of topic orders.*broker:9092/,
  )
})
