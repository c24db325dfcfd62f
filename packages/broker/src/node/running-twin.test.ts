import { World } from '@ottla/platform/simulated'
import { expect, it } from 'vitest'
import { SimulatedBroker, SimulatedCluster } from '../testing/index.ts'

it.each([
  ['does not start while its original runs', '1@node-1:9093,2@node-2:9093', /already running at node-1:9093/],
  ['starts if another controller has its former address', '1@node-2:9093,2@node-1:9093', /^started$/],
  ['starts if nothing listens at its address', '1@node-1:9099,2@node-2:9093', /^started$/],
])('a controller on another machine %s', async (_, voters, outcome) => {
  const world = new World('twin')
  const cluster = await SimulatedCluster.prepare(world, { controllerIds: [1, 2] })
  const settings = {
    'process.roles': 'controller',
    listeners: 'CONTROLLER://copy:9093',
    'controller.quorum.voters': voters,
  }
  const copy = await SimulatedBroker.prepare(world, { name: 'copy', settings, features: new Map() })
  await world.run(async () => {
    await cluster.start()
    await world.sleep(5_000)
    expect(await copy.start().then(() => 'started', String)).toMatch(outcome)
  })
})
