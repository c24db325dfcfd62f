import { World } from '@ottla/platform/simulated'
import { expect, it } from 'vitest'
import { Client } from '../../client.ts'
import { ModelBroker } from '../../testing/model-broker.ts'
import { MessageSender } from './message-sender.ts'

it('partitions by fresh metadata after an idle time, and keeps the order of the sends that wait for it', async () => {
  const world = new World(1)
  const broker = new ModelBroker({ topic: 'orders' })
  const { platform } = world.node('client')
  await world.run(async () => {
    const bootstrapServers = await broker.listen(world.node('broker').platform.network, 'broker')
    const client = new Client({ bootstrapServers, platform })
    const producer = client.producer({ lingerMs: 0 })
    const sender = new MessageSender({
      client: () => client,
      partitioner: ({ partitionMetadata }) => partitionMetadata.length - 1,
      retry: { retries: 5, initialRetryTime: 300, maxRetryTime: 30_000, factor: 0.2, multiplier: 2 },
      allowAutoTopicCreation: false,
      demandsAllAcks: false,
      watched: (sending) => sending,
      producerFor: () => producer,
    })
    const send = (value: string) => sender.send({ topic: 'orders', messages: [{ value }] })
    await send('before')
    await platform.clock.sleep(30 * 60_000)
    broker.addPartition()
    const values = Array.from({ length: 200 }, (_, index) => `order-${index}`)
    // Timers of the same millisecond fire in any order, so each send takes the next value when it is called.
    const unsent = [...values]
    await Promise.all(values.map((_, index) => platform.clock.sleep(index / 4).then(() => send(unsent.shift()!))))
    expect(broker.logs).toEqual([['before'], values])
    await client.close()
    await broker.close()
  })
})

it('points to CompressionTypes if the compression is given by name', async () => {
  const sender = new MessageSender({} as never)
  const record = { topic: 'orders', messages: [{ value: 'a' }], compression: 'gzip' as never }
  await expect(async () => sender.send(record)).rejects.toThrow(
    'Invalid compression "gzip", expected one of CompressionTypes',
  )
})
