// @module-tag sim
import { SimulatedCluster } from '@ottla/broker/testing'
import { World } from '@ottla/platform/simulated'
import { expect, test } from 'vitest'
import { drawClusterPlan } from './cluster-plan.ts'
import { ClusterStage, TOPIC } from './cluster-stage.ts'
import { ClusterSteps } from './cluster-steps.ts'

test('without eligible leader replicas, no repaired fault shrinks the ISR after the cluster has recovered', async () => {
  const world = new World(1)
  const drawn = drawClusterPlan(world.random, ['3.9'])
  const plan = { ...drawn, brokerIds: [1, 2], controllerIds: [1], replicationFactor: 2, hasTwoDirectories: false }
  const cluster = await SimulatedCluster.prepare(world, plan)
  const steps = new ClusterSteps(new ClusterStage(world, plan, cluster))
  const countFences = () => world.log.lines().filter(({ message }) => message.includes('broker fenced')).length
  await world.run(async () => {
    await steps.start()
    await steps.createTopic({ name: TOPIC })
    for (let isolatedMs = 2_000; isolatedMs < 3_000; isolatedMs += 100) {
      world.network.isolate('node-2')
      await world.sleep(isolatedMs)
      await steps.makePeace()
      const count = countFences()
      await world.sleep(5_000)
      expect(countFences()).toBe(count)
    }
    expect(countFences()).toBeGreaterThan(0)
  })
})
