import { Client, succeeded } from '@ottla/client'
import { World } from '@ottla/platform/simulated'
import { MemoryObjectStore } from '@ottla/tiered-storage'
import { SimulatedBroker } from './simulated-broker.ts'

const SETTINGS = {
  'group.initial.rebalance.delay.ms': '0',
  'offsets.topic.num.partitions': '1',
  'remote.log.storage.system.enable': 'true',
  'remote.log.storage.url': 'file:///store',
  'remote.log.manager.task.interval.ms': '1000',
  'rlmm.config.remote.log.metadata.topic.num.partitions': '1',
  'rlmm.config.remote.log.metadata.topic.replication.factor': '1',
}
const TIERED = { 'remote.storage.enable': 'true', 'segment.ms': '1000' }

/** The topic `orders`, which moves from the cluster at `old:9092` to the one at `new:9092`, for tests of its readers. */
export class MovingTopic {
  static readonly WAYS = ['promotion', 'failover', 'restore'] as const
  readonly world = new World(1)
  readonly old = new Client({ bootstrapServers: 'old:9092', platform: this.world.node('test').platform })
  readonly client = new Client({ bootstrapServers: 'new:9092', platform: this.world.node('test').platform })

  static async run(play: (topic: MovingTopic) => Promise<void>): Promise<void> {
    const topic = new MovingTopic()
    const store = new MemoryObjectStore()
    const brokers = await Promise.all(
      ['old', 'new'].map((name) =>
        SimulatedBroker.prepare(topic.world, { name, settings: SETTINGS, objects: () => store }),
      ),
    )
    await topic.world.run(async () => {
      for (const broker of brokers) await broker.start()
      succeeded(await topic.old.admin.topics.create([{ name: 'orders', configs: TIERED }]))
      await play(topic)
    })
  }

  /** Writes the IDs 0 to 2 to the old cluster, and 3 and 4 to the new one. Only a promotion takes the ID 2 along. */
  async move(way: (typeof MovingTopic.WAYS)[number]): Promise<void> {
    const { links, topics } = this.client.admin
    if (way !== 'restore') await links.create({ name: 'old', source: 'old:9092', topics: ['orders'] })
    await this.write(this.old, 0, 1)
    if (way === 'failover') await links.failover('old')
    // Even an idle partition is copied to the store after segment.ms.
    if (way === 'restore')
      succeeded(
        await this.old.admin.configs.alter([
          {
            resource: { type: 'topic', name: 'orders' },
            changes: [{ name: 'segment.ms', operation: 'set', value: '86400000' }],
          },
        ]),
      )
    await this.write(this.old, 2)
    if (way === 'promotion') await links.promote('old')
    if (way === 'restore') {
      const [found] = await this.old.admin.topics.metadata(['orders'])
      succeeded(
        await topics.create([{ name: 'orders', configs: { ...TIERED, 'remote.log.restore.from': `${found!.id}:1` } }]),
      )
    }
    await this.write(this.client, 3, 4)
  }

  async write(client: Client, ...ids: number[]): Promise<void> {
    await client.produce(
      'orders',
      ids.map((id) => ({ value: JSON.stringify({ id }) })),
    )
    await this.world.sleep(5000)
  }
}
