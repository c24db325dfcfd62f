// @module-tag sim
import { SimulatedCluster } from '@ottla/broker/testing'
import { World } from '@ottla/platform/simulated'
import { expect, test } from 'vitest'
import { drawClusterPlan } from './cluster-plan.ts'
import { ClusterStage } from './cluster-stage.ts'

test('a stuck run reports which node it is waiting for and why that node fails to start', async () => {
  const world = new World(1)
  const plan = { ...drawClusterPlan(world.random, ['newest']), brokerIds: [1], controllerIds: [2] }
  const cluster = await SimulatedCluster.prepare(world, plan)
  const stage = new ClusterStage(world, plan, cluster)
  await world.run(async () => {
    await cluster.start()
    stage.machines.kill(1)
    cluster.node(1).node.disk.faults.add({ operations: ['list'], kind: 'io' })
    const waiting = stage.within(5_000, () => stage.machines.down, stage.machines.startAll())
    await expect(waiting).rejects.toThrow(/^still waiting after 5000 ms: node 1 \(StorageError: open .*: io\)/)
  })
})
