import { World } from '@ottla/platform/simulated'
import { expect, it } from 'vitest'
import { ModelBroker } from '../../testing/model-broker.ts'
import { GroupReaders } from '../consumer/group-readers.ts'
import { createLogger } from '../logger.ts'
import { createProducer } from './producer.ts'

it('writes earlier sends before it disconnects, but does not wait forever for a missing topic', async () => {
  const world = new World(1)
  const broker = new ModelBroker({ topic: 'orders' })
  const { platform } = world.node('client')
  await world.run(async () => {
    const config = { brokers: [await broker.listen(world.node('broker').platform.network, 'broker')] }
    const logger = createLogger({ clock: platform.clock, level: 0, logCreator: () => () => undefined })
    const retry = { retries: Number.MAX_SAFE_INTEGER }
    const producer = createProducer({ config, platform, logger, readers: new GroupReaders() }, { retry })
    await producer.connect()
    const sends = ['orders', 'missing'].map((topic) =>
      producer.send({ topic, messages: [{ value: 'last' }] }).catch(String),
    )
    await producer.disconnect()
    expect(broker.logs).toEqual([['last']])
    expect(await sends[0]).toMatchObject([{ baseOffset: '0' }])
    expect(await sends[1]).toContain('The producer disconnected before the metadata of topic "missing"')
    await producer.connect()
    await Promise.all([producer.disconnect(), producer.disconnect(), producer.connect()])
    await producer.send({ topic: 'orders', messages: [{ value: 'reconnected' }] })
    await Promise.all([producer.disconnect(), producer.connect(), producer.disconnect()])
    await expect(producer.send({ topic: 'orders', messages: [{ value: 'late' }] })).rejects.toThrow('is disconnected')
    await Promise.all([producer.disconnect(), producer.disconnect(), producer.connect(), producer.disconnect()])
    await expect(producer.send({ topic: 'orders', messages: [{ value: 'late' }] })).rejects.toThrow('is disconnected')
    expect(broker.logs).toEqual([['last', 'reconnected']])
    await broker.close()
  })
})
