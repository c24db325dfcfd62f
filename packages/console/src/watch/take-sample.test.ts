// @module-tag slow
import { SimulatedCluster } from '@ottla/broker/testing'
import { type Client, connect, succeeded } from '@ottla/client'
import { checkHealth } from '@ottla/operations'
import { World } from '@ottla/platform/simulated'
import { expect, it } from 'vitest'
import type { CallContext } from '../calls/call.ts'
import { groupReads } from '../calls/groups.ts'
import { RecordAges } from './record-ages.ts'
import { takeSample } from './take-sample.ts'

async function play(
  controllerIds: number[],
  body: (client: Client, kill: (...ids: number[]) => Promise<void>) => Promise<void>,
) {
  const world = new World('health')
  const cluster = await SimulatedCluster.prepare(world, { controllerIds, brokerIds: [1, 2, 3] })
  await world.run(async () => {
    await cluster.start()
    const platform = cluster.node(2).clientPlatform
    const client = await connect({
      bootstrapServers: 'node-2:9092',
      platform,
      retryTimeoutMs: 10_000,
      openTelemetry: false,
    })
    const configs = { 'min.insync.replicas': '3' }
    succeeded(await client.admin.topics.create([{ name: 'orders', partitions: 3, replicationFactor: 3, configs }]))
    await world.sleep(2_000)
    expect(await checkHealth(client)).toEqual({ status: 'healthy', findings: [], partitions: [] })
    expect(await takeSample(client, new RecordAges(client), undefined)).toMatchObject({ findings: [], gaps: [] })
    await body(client, async (...ids) => {
      for (const id of ids) cluster.node(id).node.kill()
      await world.sleep(20_000)
    })
    await client.close()
  })
}

it('does not trust the frozen metadata of a cluster without a majority', () =>
  play([1, 2, 3], async (client, kill) => {
    await kill(1, 3)
    const findings = [
      { problem: 'no controller' },
      { problem: 'broker unreachable' },
      { problem: 'broker unreachable' },
    ]
    expect(await checkHealth(client)).toMatchObject({ status: 'unhealthy', findings, partitions: [] })
    const startMs = client.clock.now()
    const sample = await takeSample(client, new RecordAges(client), undefined)
    // In simulated time, it waits only for the controller, and retries no dead broker.
    expect(sample.atMs - startMs).toBeLessThan(8_000)
    const context = { watch: { current: async () => sample, refresh: async () => sample } } as CallContext
    await expect(groupReads.group.run(context, { id: 'billing' } as never)).rejects.toThrow('billing is unknown')
    expect(sample.findings).toMatchObject(findings)
    expect(sample.gaps.join('\n')).toMatch(/^No active controller.*the groups of broker 1.*offsets could not be read/s)
  }))

it('finds a lost controller, and the partitions that reject writes after the loss of a broker', () =>
  play([7, 8, 9], async (client, kill) => {
    await kill(8, 3)
    const { findings } = await checkHealth(client)
    expect(findings).toMatchObject([
      { problem: 'controller down', node: 8 },
      { problem: 'broker down', node: 3 },
      { problem: 'below min ISR' },
    ])
  }))
