import { findCoordinatorApi } from '@ottla/protocol/messages'
import { expect, it } from 'vitest'
import { ServedBroker } from '../testing/served-broker.ts'

it('logs one line when all partitions are loaded, on topic creation and at each start', async () => {
  const served = await ServedBroker.start('coordinator host', { 'offsets.topic.num.partitions': '7' })
  const { world, simulated } = served
  const told = () =>
    world.log
      .lines()
      .filter(({ level, message }) => level !== 'debug' && message.includes('coordinator'))
      .map(({ message, fields }) => [message, fields.topic, fields.partitions])
  const line = ['coordinators loaded', '__consumer_offsets', 7]
  await served.send(findCoordinatorApi, { coordinatorKeys: ['g'] })
  await world.until(() => told().length > 0)
  expect(told()).toEqual([line])
  await world.run(async () => {
    await simulated.stop()
    await simulated.start()
  })
  await world.until(() => told().length > 1)
  expect(told()).toEqual([line, line])
})
