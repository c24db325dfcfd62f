import { Client, succeeded } from '@ottla/client'
import { defineLogger, type Logger, type Platform } from '@ottla/platform'
import { World } from '@ottla/platform/simulated'
import { SimulatedBroker } from '../simulated-broker.ts'

export const TOPIC = 'orders'
export const TOMBSTONE_RETENTION_MS = 90_000

const SETTINGS = {
  'group.initial.rebalance.delay.ms': '0',
  'offsets.topic.num.partitions': '1',
  'transaction.state.log.num.partitions': '1',
  'auto.create.topics.enable': 'false',
  'log.cleaner.backoff.ms': '5000',
}
const CONFIGS = {
  'cleanup.policy': 'compact,delete',
  'delete.retention.ms': String(TOMBSTONE_RETENTION_MS),
  'segment.ms': '30000',
  'min.cleanable.dirty.ratio': '0.001',
}

/** A reader's machine and two clusters. The record with the id `a` has the key `a` and the value `{"id":"a"}`. */
export class Scene {
  readonly world = new World('matrix')
  /** The warnings and errors of the reader's clients. */
  readonly warnings: string[] = []
  /** The cluster that the reader connects to when it starts. */
  cluster: 'old' | 'new' = 'old'
  readonly brokers = new Map<string, SimulatedBroker>()
  readonly #admins = new Map<string, Client>()

  static async run(play: (scene: Scene) => Promise<void>): Promise<void> {
    const scene = new Scene()
    for (const name of ['old', 'new'])
      scene.brokers.set(name, await SimulatedBroker.prepare(scene.world, { name, settings: SETTINGS }))
    await scene.world.run(async () => {
      await scene.brokers.get('old')!.start()
      await scene.createTopic()
      await play(scene)
    })
  }

  get bootstrapServers(): string {
    return `${this.cluster}:9092`
  }

  /** A client of the present cluster, on a machine that is never cut off. */
  get admin(): Client {
    const { bootstrapServers, world } = this
    const client =
      this.#admins.get(bootstrapServers) ?? new Client({ bootstrapServers, platform: world.node('admin').platform })
    this.#admins.set(bootstrapServers, client)
    return client
  }

  /** Starts a new process on the reader's machine. Its disk stays. */
  startProcess(): { readonly platform: Platform; readonly logger: Logger; readonly client: Client } {
    const platform = this.world.node('reader').restart()
    const logger = defineLogger({
      isEnabled: (level) => level === 'warn' || level === 'error',
      write: (_level, _fields, message) => void this.warnings.push(message),
    })
    const client = new Client({ bootstrapServers: this.bootstrapServers, platform, logger, metadataMaxAgeMs: 10_000 })
    return { platform, logger, client }
  }

  async createTopic(): Promise<void> {
    succeeded(await this.admin.admin.topics.create([{ name: TOPIC, partitions: 1, configs: CONFIGS }]))
  }

  /** Writes one batch for each letter. */
  async write(ids: string, partition = 0): Promise<void> {
    for (const id of ids) await this.admin.produce(TOPIC, [{ key: id, value: JSON.stringify({ id }), partition }])
  }

  /** Returns the keys of a topic's committed records, or '' if it does not exist. */
  async readKeys(topic: string): Promise<string> {
    const [described] = await this.admin.admin.topics.describe([topic])
    let keys = ''
    for (const { partition } of described?.error === undefined ? described!.partitions : [])
      for await (const { key } of this.admin.read({
        topic,
        partition,
        from: 'earliest',
        until: 'end',
        isolation: 'read-committed',
      }))
        keys += Buffer.from(key ?? []).toString()
    return keys
  }
}
