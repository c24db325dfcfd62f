import { SimulatedBroker } from '@ottla/broker/testing'
import { Client, string, topic } from '@ottla/client'
import { defineLogger } from '@ottla/platform'
import { World } from '@ottla/platform/simulated'
import { expect } from 'vitest'
import { KafkaStreams, type KafkaStreamsOptions, StreamsBuilder, type Topology } from '../index.ts'

export const text = { key: string(), value: string() }
/** The consumer options of every instance in a scene. */
export const group = { sessionTimeoutMs: 6000, heartbeatIntervalMs: 1000, fetchMaxWaitMs: 500 }

/** A simulated broker with the topics `in`, `out`, `table` and `dead`. All waiting is in virtual time. */
export class Scene {
  readonly world = new World('streams')
  /** The warnings and errors that the instances have logged. */
  readonly warnings: string[] = []
  client!: Client
  broker!: SimulatedBroker

  static async run(body: (scene: Scene) => Promise<void>, partitions = 1, more = {}): Promise<void> {
    const scene = new Scene()
    const settings = {
      'offsets.topic.num.partitions': '1',
      'transaction.state.log.num.partitions': '1',
      'group.initial.rebalance.delay.ms': '0',
      ...more,
    }
    const broker = await SimulatedBroker.prepare(scene.world, { settings })
    scene.broker = broker
    await scene.world.run(async () => {
      await broker.start()
      scene.client = new Client({ bootstrapServers: 'broker:9092', platform: broker.clientPlatform })
      for (const name of ['in', 'out', 'table', 'dead']) await scene.client.admin.createTopic({ name, partitions })
      await body(scene)
    })
  }

  /** Creates an instance on a machine, after killing the process that runs there, if any. */
  create(machine: string, topology: Topology, options: Partial<KafkaStreamsOptions> = {}): KafkaStreams {
    const platform = this.world.node(machine).restart()
    const logger = defineLogger({
      isEnabled: (level) => level === 'warn' || level === 'error',
      write: (_level, { code, gap }, message) => void this.warnings.push(gap ? `${code}: ${gap}` : message),
    })
    const client = new Client({ bootstrapServers: 'broker:9092', platform, logger, metadataMaxAgeMs: 10_000 })
    const common = { applicationId: 'app', client, disk: platform.disk, commitIntervalMs: 100, pollMs: 500 }
    return new KafkaStreams(topology, { ...common, ...options, consumer: { ...group, ...options.consumer } })
  }

  async start(machine: string, topology: Topology, options?: Partial<KafkaStreamsOptions>): Promise<KafkaStreams> {
    const app = this.create(machine, topology, options)
    await app.start()
    await app.waitUntil('running')
    return app
  }

  async write(topic: string, ...values: string[]): Promise<void> {
    await this.client.produce(
      topic,
      values.map((value) => ({ key: 'k', value, partition: 0 })),
    )
  }

  async read(topic: string, isolation: 'read-committed' | 'read-uncommitted' = 'read-committed'): Promise<string[]> {
    const values: string[] = []
    for await (const { value } of this.client.read({
      topic,
      partition: 0,
      from: 'earliest',
      until: 'end',
      isolation,
    })) {
      values.push(Buffer.from(value!).toString())
    }
    return values
  }

  /** Returns the committed records of a topic's first partition, with their headers as strings. */
  async readRecords(topic: string) {
    const records = []
    const range = { topic, partition: 0, from: 'earliest', until: 'end', isolation: 'read-committed' } as const
    const asText = (bytes: Uint8Array | null) => bytes && Buffer.from(bytes).toString()
    for await (const record of this.client.read(range)) {
      const headers = Object.fromEntries(record.headers.map(({ key, value }) => [key, asText(value)]))
      records.push({ key: asText(record.key), value: asText(record.value), headers })
    }
    return records
  }

  async until(condition: () => boolean | Promise<boolean>): Promise<void> {
    const deadlineMs = this.world.nowMs + 60_000
    while (!(await condition())) {
      if (this.world.nowMs > deadlineMs) throw new Error(`never true: ${condition}`)
      await this.world.sleep(100)
    }
  }

  async expectRecords(topic: string, values: readonly string[]): Promise<void> {
    await this.until(async () => (await this.read(topic)).length >= values.length)
    expect(await this.read(topic)).toEqual(values)
  }
}

/** Builds a topology that concatenates the values of each key. `after` is called with each result before the sink. */
export function concatenation(after: (result: string | null) => Promise<void> | void = () => {}): Topology {
  const builder = new StreamsBuilder()
  const all = builder
    .stream(topic('in', text))
    .groupByKey()
    .reduce((before, value) => before + value, { store: 'all' })
  all.toStream().peek(after).to('out')
  return builder.build()
}
