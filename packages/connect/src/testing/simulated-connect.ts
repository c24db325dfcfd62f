import { SimulatedBroker } from '@ottla/broker/testing'
import { type Client, type ConsumedRecord, connect } from '@ottla/client'
import { World } from '@ottla/platform/simulated'
import type { Properties } from '../config/config-def.ts'
import type { AnyPlugin } from '../runtime/plugins.ts'
import { type RunningWorker, startWorker } from '../worker/start-worker.ts'

/** A broker and workers without REST APIs in a simulated world, for the tests of this package. */
export interface SimulatedConnect {
  readonly world: World
  readonly broker: SimulatedBroker
  readonly client: Client
  /** Starts a worker on the simulated machine with this name. */
  start(name: string, plugins: readonly AnyPlugin[], properties?: Properties): Promise<RunningWorker>
  /** Advances simulated time until the check no longer throws. */
  eventually(check: () => unknown): Promise<void>
  /** The committed records of partition 0. */
  read(topic: string): Promise<ConsumedRecord[]>
  values(topic: string): Promise<string[]>
}

export const textConverters = { 'key.converter': 'StringConverter', 'value.converter': 'StringConverter' }

/** Returns the settings for a distributed worker cluster on a single broker. */
export function clusterSettings(groupId: string): Properties {
  const topics = ['config', 'offset', 'status'].flatMap((kind) => [
    [`${kind}.storage.topic`, `${groupId}-${kind}`],
    [`${kind}.storage.partitions`, '1'],
    [`${kind}.storage.replication.factor`, '1'],
  ])
  return { 'group.id': groupId, ...Object.fromEntries(topics) }
}

export const smallBroker = {
  'group.initial.rebalance.delay.ms': '0',
  'offsets.topic.num.partitions': '1',
  'transaction.state.log.num.partitions': '1',
}

const PATIENCE_MS = 120_000
const LOOK_EVERY_MS = 100

export async function simulateConnect(
  scenario: (simulated: SimulatedConnect) => Promise<void>,
  seed = 1,
  settings: Readonly<Record<string, string>> = {},
): Promise<void> {
  const world = new World(seed)
  const broker = await SimulatedBroker.prepare(world, { settings: { ...smallBroker, ...settings } })
  const common = { 'bootstrap.servers': 'broker:9092', 'offset.flush.interval.ms': '1000', ...textConverters }
  const start: SimulatedConnect['start'] = (name, plugins, properties) => {
    const node = world.node(name)
    const platform = node.isRunning ? node.platform : node.restart()
    return startWorker({ plugins, platform, rest: false, properties: { ...common, 'client.id': name, ...properties } })
  }
  await world.run(async () => {
    await broker.start()
    const client = await connect({
      bootstrapServers: 'broker:9092',
      platform: world.node('test').platform,
      openTelemetry: false,
    })
    const read = async (topic: string) => {
      const records: ConsumedRecord[] = []
      for await (const record of client.read({
        topic,
        partition: 0,
        from: 0,
        until: 'end',
        isolation: 'read-committed',
      }))
        records.push(record)
      return records
    }
    const values = async (topic: string) => (await read(topic)).map(({ value }) => Buffer.from(value ?? []).toString())
    await scenario({ world, broker, client, start, read, values, eventually: (check) => eventually(world, check) })
  })
}

async function eventually(world: World, check: () => unknown): Promise<void> {
  for (const untilMs = world.nowMs + PATIENCE_MS; ; await world.sleep(LOOK_EVERY_MS)) {
    try {
      await check()
      return
    } catch (error) {
      if (world.nowMs > untilMs) throw error
    }
  }
}
