import { STANDARD_AUTHORIZER } from '@ottla/broker-config'
import { World } from '@ottla/platform/simulated'
import { expect, it } from 'vitest'
import { SimulatedCluster } from '../testing/index.ts'

it.each([
  ['a broker', [1], [3]],
  ['a node with both roles', [1, 3], [3]],
])(
  'names the principal and super.users when %s is denied by the controllers',
  async (_node, controllerIds, brokerIds) => {
    const world = new World('denied nodes')
    const settings = {
      'authorizer.class.name': STANDARD_AUTHORIZER,
      'super.users': 'User:admin',
      'initial.broker.registration.timeout.ms': '5000',
    }
    const cluster = await SimulatedCluster.prepare(world, { controllerIds, brokerIds, settings })
    const remedy = 'add User:ANONYMOUS to super.users'
    await expect(world.run(() => cluster.start())).rejects.toThrow(remedy)
    const lines = world.log.tail(200).filter((line) => line.includes(remedy))
    expect(lines).toContainEqual(expect.stringContaining('denied a request that only nodes of the cluster may send'))
    expect(lines).toContainEqual(expect.stringContaining('a controller denies the requests of this node'))
  },
)
