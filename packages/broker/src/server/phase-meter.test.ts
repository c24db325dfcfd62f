import type { MetricRegistry } from '@ottla/platform'
import { World } from '@ottla/platform/simulated'
import { listConfigResourcesApi } from '@ottla/protocol/messages'
import { expect, it } from 'vitest'
import { SimulatedBroker } from '../testing/simulated-broker.ts'

it('counts version 0 of ListConfigResources under its former name too (KAFKA-18904)', async () => {
  const world = new World(1)
  const broker = await SimulatedBroker.prepare(world, { settings: { 'metrics.listen': '127.0.0.1:0' } })
  await world.run(async () => {
    await broker.start()
    const connection = await broker.connect()
    for (const versionMax of [0, 1]) await connection.send(listConfigResourcesApi, {}, { versionMax })
    const counted = (broker.node.platform.metrics as MetricRegistry)
      .snapshot()
      .filter(({ labels }) => labels.request?.startsWith('List') && labels.version)
    expect(counted.map(({ labels, value }) => `${labels.request} v${labels.version}: ${value}`).sort()).toEqual([
      'ListClientMetricsResources v0: 1',
      'ListConfigResources v0: 1',
      'ListConfigResources v1: 1',
    ])
  })
})
