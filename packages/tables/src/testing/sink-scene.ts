import { SimulatedBroker } from '@ottla/broker/testing'
import { Client, succeeded } from '@ottla/client'
import { detectingConverter } from '@ottla/connect'
import { type Herder, startWorker } from '@ottla/connect/worker'
import { World } from '@ottla/platform/simulated'
import { type Progress, readProgress } from '../format/progress.ts'
import { type Interceptor, MemoryWarehouse, simulatedSinkSettings } from './memory-warehouse.ts'
import { readRows } from './read-rows.ts'

const TABLE = 'default.orders'
const SETTLING_MS = 4_000

/** A broker with the topic `orders`, a worker and a warehouse, in simulated time. */
export class SinkScene {
  readonly world = new World(1, { eventsPerTurn: 128, logLevel: 'info' })
  readonly platform = this.world.node('test').platform
  readonly warehouse = new MemoryWarehouse(this.platform.clock)
  readonly client = new Client({ bootstrapServers: 'broker:9092', platform: this.platform })
  herder!: Herder
  intercept: Interceptor = (_step, request) => request()

  static async run(
    play: (scene: SinkScene) => Promise<void>,
    topic: { partitions?: number; configs?: Record<string, string> } = {},
  ): Promise<void> {
    const scene = new SinkScene()
    const settings = {
      'group.initial.rebalance.delay.ms': '0',
      'offsets.topic.num.partitions': '1',
      'transaction.state.log.num.partitions': '1',
      'auto.create.topics.enable': 'false',
    }
    const broker = await SimulatedBroker.prepare(scene.world, { settings })
    await scene.world.run(async () => {
      await broker.start()
      succeeded(await scene.client.admin.topics.create([{ name: 'orders', partitions: 1, ...topic }]))
      const properties = {
        'bootstrap.servers': 'broker:9092',
        'key.converter': 'StringConverter',
        'value.converter': 'StringConverter',
      }
      const plugins = [detectingConverter, scene.warehouse.createSink((...request) => scene.intercept(...request))]
      scene.herder = (
        await startWorker({ plugins, platform: scene.world.node('worker').platform, rest: false, properties })
      ).herder
      await play(scene)
    })
  }

  /** The trace of the failed task. */
  get failure(): string | undefined {
    return this.herder.status('sink')?.tasks.find(({ state }) => state === 'FAILED')?.trace
  }

  get progress(): Progress {
    return readProgress(this.warehouse.tables.get(TABLE)!)
  }

  async start(settings: Record<string, string> = {}): Promise<void> {
    await this.herder.putConnector('sink', {
      ...simulatedSinkSettings,
      name: 'sink',
      topics: 'orders',
      'iceberg.control.commit.interval-ms': '1000',
      ...settings,
    })
    await this.settle()
  }

  async stop(): Promise<void> {
    await this.herder.deleteConnector('sink')
    await this.settle()
  }

  /** Sends values, or pairs of a key and a value. A string is sent as it is, and an object as JSON. */
  async send(...items: readonly unknown[]): Promise<void> {
    const encode = (value: unknown) => (typeof value === 'string' || value === null ? value : JSON.stringify(value))
    await this.client.produce(
      'orders',
      items.map((item) =>
        Array.isArray(item) ? { key: encode(item[0]), value: encode(item[1]) } : { value: encode(item) },
      ),
    )
    await this.settle()
  }

  settle(): Promise<void> {
    return this.world.sleep(SETTLING_MS)
  }

  rows(label = TABLE, branch?: string): Promise<Record<string, unknown>[]> {
    return readRows(this.warehouse.files, this.warehouse.tables.get(label)!, branch)
  }

  /** Returns the sorted values of the column `id`. */
  async ids(label = TABLE, branch?: string): Promise<unknown[]> {
    return (await this.rows(label, branch)).map(({ id }) => id).sort()
  }
}
