import { type Client, type ConfigResource, connect, succeeded } from '@ottla/client'
import { World } from '@ottla/platform/simulated'
import { expect, it } from 'vitest'
import { SimulatedCluster } from './testing/index.ts'

const MINUTE_MS = 60_000
const topic = { type: 'topic', name: 't' } as const

/** Runs a test with a controller and a separate broker that replicates its log. */
async function withCluster(
  settings: Record<string, string>,
  work: (client: Client, later: () => Promise<unknown>, cluster: SimulatedCluster) => Promise<void>,
): Promise<void> {
  const world = new World('setting times')
  const cluster = await SimulatedCluster.prepare(world, { controllerIds: [1], brokerIds: [2], settings })
  await world.run(async () => {
    await cluster.start()
    const { node, port, clientPlatform: platform } = cluster.node(2)
    const client = await connect({ bootstrapServers: `${node.name}:${port}`, platform, openTelemetry: false })
    const later = async () => {
      await world.sleep(MINUTE_MS)
      return { timeMs: expect.closeTo(platform.clock.now(), -4), isExact: true }
    }
    await work(client, later, cluster)
    await client.close()
  })
}

async function timesOf({ admin, clock }: Client, resource: ConfigResource, includeTimes = true) {
  // The broker sees a change shortly after the controller has responded.
  await clock.sleep(1_000)
  const [{ settings } = { settings: [] }] = succeeded(await admin.configs.describe([resource], { includeTimes }))
  // Skip this setting, which every new cluster sets for all brokers.
  const others = settings.filter(({ name }) => name !== 'min.insync.replicas')
  return Object.fromEntries(others.flatMap(({ name, since }) => (since === undefined ? [] : [[name, since]])))
}

const set = ({ admin }: Client, resource: ConfigResource, name: string, value: string) =>
  admin.alterConfigs(resource, [{ name, operation: 'set', value }])

it(
  'reports when own and inherited settings were changed, only on request, and across a restart',
  { tags: 'slow' },
  () =>
    withCluster({}, async (client, later, cluster) => {
      const created = await later()
      await client.admin.createTopic({ name: 't', configs: { 'retention.ms': '1000', 'segment.ms': '70000' } })
      expect(await timesOf(client, topic)).toEqual({ 'retention.ms': created, 'segment.ms': created })
      const changed = await later()
      await set(client, topic, 'retention.ms', '2000')
      await set(client, { type: 'broker', name: '' }, 'message.max.bytes', '5000')
      await later()
      await set(client, { type: 'broker', name: '' }, 'message.max.bytes', '5000')
      const expected = { 'retention.ms': changed, 'segment.ms': created, 'max.message.bytes': changed }
      expect(await timesOf(client, topic)).toEqual(expected)
      expect(await timesOf(client, { type: 'broker', name: '2' })).toEqual({ 'message.max.bytes': changed })
      expect(await timesOf(client, topic, false)).toEqual({})
      await cluster.stop([2])
      await cluster.start([2])
      expect(await timesOf(client, topic)).toEqual(expected)
      await client.admin.deleteTopics(['t'])
      const createdAgain = await later()
      await client.admin.createTopic({ name: 't', configs: { 'segment.ms': '70000' } })
      expect(await timesOf(client, topic)).toEqual({ 'segment.ms': createdAgain, 'max.message.bytes': changed })
    }),
)

it('reports only that a value is older than the log if a snapshot has replaced its record', { tags: 'slow' }, () => {
  const settings = { 'metadata.log.max.record.bytes.between.snapshots': '100', 'metadata.max.retention.bytes': '1' }
  return withCluster(settings, async (client, later) => {
    await client.admin.createTopic({ name: 't', configs: { 'segment.ms': '70000' } })
    const setMs = client.clock.now()
    for (let round = 0; round < 5; round++) {
      await later()
      await set(client, topic, 'retention.ms', `${round}`)
    }
    const { 'segment.ms': since } = await timesOf(client, topic)
    expect(since?.isExact).toBe(false)
    expect(since?.timeMs).toBeGreaterThan(setMs)
  })
})
