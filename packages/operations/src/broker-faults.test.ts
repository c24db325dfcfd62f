// @module-tag slow
import { SimulatedCluster } from '@ottla/broker/testing'
import { connect, succeeded } from '@ottla/client'
import { World } from '@ottla/platform/simulated'
import { expect, it } from 'vitest'
import { checkHealth } from './health.ts'

it.each([
  [3, /^broker 3 has stepped aside, because its followers cannot reach it$/],
  [1, /^broker 3 is faulty: its followers cannot reach it\. It keeps its partitions, because .* of logs-\d$/],
])('blames only the unreachable broker, beside a topic with %i replicas', async (replicationFactor, detail) => {
  const world = new World('health')
  const cluster = await SimulatedCluster.prepare(world, { controllerIds: [1], brokerIds: [1, 2, 3] })
  await world.run(async () => {
    await cluster.start()
    const platform = cluster.node(2).clientPlatform
    const client = await connect({ bootstrapServers: 'node-2:9092', platform, openTelemetry: false })
    const orders = { name: 'orders', partitions: 3, replicationFactor: 3 }
    succeeded(await client.admin.topics.create([orders, { name: 'logs', partitions: 3, replicationFactor }]))
    for (const from of ['node-1', 'node-2']) world.network.block(from, 'node-3', 9092)
    await world.sleep(25_000)
    const { findings } = await checkHealth(client)
    expect(findings).toEqual([{ problem: 'broker faulty', node: 3, detail: expect.stringMatching(detail) }])
    await client.close()
  })
})
