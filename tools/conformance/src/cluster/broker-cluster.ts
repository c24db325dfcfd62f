import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { type Client, connect, isRetriableError, type PartitionDescription, type TopicPartition } from '@ottla/client'
import { BrokerProcess, type ClusterNodeOptions, freePorts, kafkaNode, type LaunchOptions, ottlaNode } from '@ottla/rig'
import type { Make } from '../quorum/mixed-cluster.ts'

export interface BrokerClusterOptions extends Pick<LaunchOptions, 'tls'>, Pick<ClusterNodeOptions, 'extraJars'> {
  readonly kafkaVersion: string
  /** The controller's implementation. */
  readonly controller: Make
  /** Each broker's implementation, in ID order starting at 1. */
  readonly brokers: readonly Make[]
  /** Setting overrides for every node. */
  readonly settings?: Readonly<Record<string, string>>
  /** Login settings for `client()`, with Java's property names. */
  readonly clientSettings?: Readonly<Record<string, string>>
}

export interface DescribedPartition extends TopicPartition, Omit<PartitionDescription, 'partition'> {}

const CLUSTER_ID = 'bWl4ZWQtYnJva2Vycy10ZX'
const CONTROLLER_ID = 100
/** Java nodes start slowly on a busy machine. */
const READY_WITHIN_MS = 240_000
/** How long clients keep retrying after a broker is killed on a busy machine. */
export const PATIENCE_MS = 240_000

/** Use a long session timeout, so that a broker starved of CPU is not fenced. */
const controllerSettings = {
  'broker.session.timeout.ms': '30000',
  'min.insync.replicas': '2',
}

const brokerSettings = {
  'min.insync.replicas': '2',
  'default.replication.factor': '3',
  'offsets.topic.num.partitions': '3',
  'offsets.topic.replication.factor': '3',
  'transaction.state.log.num.partitions': '3',
  'transaction.state.log.replication.factor': '3',
  'transaction.state.log.min.isr': '2',
  'group.initial.rebalance.delay.ms': '0',
  'log.cleaner.backoff.ms': '1000',
  'log.initial.task.delay.ms': '1000',
  'initial.broker.registration.timeout.ms': String(READY_WITHIN_MS),
}

/** A mixed cluster of Ottla and Apache Kafka brokers with one controller. Each broker ID keeps its port. */
export class BrokerCluster {
  readonly brokers = new Map<number, BrokerProcess>()
  readonly #options: BrokerClusterOptions
  readonly #ports = new Map<number, number>()
  readonly #folder = mkdtempSync(join(tmpdir(), 'ottla-brokers-'))
  #controller: BrokerProcess | undefined
  #controllerPort = 0
  #folderCount = 0
  #client: Client | undefined

  static async launch(options: BrokerClusterOptions): Promise<BrokerCluster> {
    const cluster = new BrokerCluster(options)
    try {
      const [controllerPort, ...ports] = await freePorts(1 + options.brokers.length)
      cluster.#controllerPort = controllerPort!
      await cluster.#startController(options.controller, cluster.#newFolder())
      await Promise.all(options.brokers.map((make, index) => cluster.add(index + 1, make, { port: ports[index]! })))
    } catch (error) {
      await cluster.dispose()
      throw error
    }
    return cluster
  }

  private constructor(options: BrokerClusterOptions) {
    this.#options = options
  }

  get bootstrap(): string {
    return [...this.#ports.values()].map((port) => `127.0.0.1:${port}`).join()
  }

  get nodes(): BrokerProcess[] {
    return [...(this.#controller === undefined ? [] : [this.#controller]), ...this.brokers.values()]
  }

  async client(): Promise<Client> {
    this.#client ??= await connect({
      logger: false,
      ...this.#options.clientSettings,
      bootstrapServers: this.bootstrap,
      retryTimeoutMs: PATIENCE_MS,
    })
    return this.#client
  }

  /** Adds a broker, or replaces one that has stopped. */
  async add(id: number, make: Make, { folder, port }: { folder?: string; port?: number } = {}): Promise<BrokerProcess> {
    const at = port ?? this.#ports.get(id) ?? (await freePorts(1))[0]!
    this.#ports.set(id, at)
    const broker = await BrokerProcess.launch(await this.#program(make, id, 'broker'), {
      folder: folder ?? this.#newFolder(),
      ports: [at],
      settings: { ...brokerSettings, ...this.#options.settings },
      readyWithinMs: READY_WITHIN_MS,
      tls: this.#options.tls,
    })
    this.brokers.set(id, broker)
    return broker
  }

  /** Replaces a broker with another implementation under the same ID, on the same or an empty disk. */
  async replace(id: number, make: Make, disk: 'same' | 'empty'): Promise<BrokerProcess> {
    const before = this.brokers.get(id)!
    await before.stop()
    return this.add(id, make, disk === 'same' ? { folder: before.folder } : {})
  }

  /** Replaces the controller with another implementation that keeps its metadata. */
  async replaceController(make: Make): Promise<void> {
    const { folder } = this.#controller!
    // Kill the controller, because a graceful shutdown would wait for a successor.
    await this.#controller!.kill()
    await this.#startController(make, folder)
  }

  /** Removes a broker permanently. */
  async remove(id: number): Promise<void> {
    await this.brokers.get(id)!.stop()
    this.brokers.delete(id)
    this.#ports.delete(id)
  }

  async partitions(): Promise<DescribedPartition[]> {
    const { admin } = await this.client()
    const names = (await admin.topics.list()).map(({ name }) => name)
    const described = await admin.topics.describe([...names])
    return described.flatMap((topic) => {
      if (topic.error !== undefined) throw topic.error
      return topic.partitions.map((partition) => ({ topic: topic.topic, ...partition }))
    })
  }

  /** Waits until other brokers lead all of this broker's partitions. */
  async leadersWithout(broker: BrokerProcess): Promise<void> {
    const id = [...this.brokers].find(([, one]) => one === broker)![0]
    await until(`others lead what ${broker.name} has led`, async () =>
      (await this.partitions())
        .filter(({ leader }) => leader === id || leader < 0)
        .map(({ topic, partition, leader }) => `${topic}-${partition} is led by ${leader}`),
    )
  }

  /** Waits until all replicas are in sync, and elects the preferred leaders. */
  async settle(): Promise<void> {
    await until('all replicas are in sync', async () =>
      (await this.partitions())
        .filter(({ isr, replicas, leader }) => isr.length < replicas.length || leader < 0)
        .map(({ topic, partition, isr, replicas }) => `${topic}-${partition} has ${isr} of ${replicas}`),
    )
    const { admin } = await this.client()
    await until('the preferred replicas lead', async () => {
      // The election is repeated, because a broker with older metadata may have described the replicas above.
      await admin.partitions.electLeaders('preferred')
      return (await this.partitions())
        .filter(({ replicas, leader }) => leader !== replicas[0])
        .map(({ topic, partition, leader, replicas }) => `${topic}-${partition} is led by ${leader} of ${replicas}`)
    })
  }

  async dispose(): Promise<void> {
    await this.#client?.close().catch(() => {})
    await Promise.allSettled(this.nodes.map((node) => node.dispose()))
    rmSync(this.#folder, { recursive: true, force: true })
  }

  async #startController(make: Make, folder: string): Promise<void> {
    this.#controller = await BrokerProcess.launch(await this.#program(make, CONTROLLER_ID, 'controller'), {
      folder,
      ports: [this.#controllerPort],
      settings: { ...controllerSettings, ...this.#options.settings },
      readyWithinMs: READY_WITHIN_MS,
      tls: this.#options.tls,
    })
  }

  #newFolder(): string {
    this.#folderCount += 1
    return mkdtempSync(join(this.#folder, `${this.#folderCount}-`))
  }

  #program(make: Make, id: number, role: ClusterNodeOptions['role']) {
    const { kafkaVersion, extraJars } = this.#options
    // Use feature levels that the oldest node supports.
    const release = kafkaVersion.startsWith('4.4.') ? {} : { release: kafkaVersion.replace(/\.\d+$/, '') }
    const controllerPorts = new Map([[CONTROLLER_ID, this.#controllerPort]])
    const options = { id, role, clusterId: CLUSTER_ID, controllerPorts, extraJars, ...release }
    return make === 'ottla' ? ottlaNode(options) : kafkaNode(kafkaVersion, options)
  }
}

/** Polls until `missing` returns an empty list. */
export async function until(
  what: string,
  missing: () => Promise<readonly string[]>,
  withinMs = 2 * PATIENCE_MS,
): Promise<void> {
  const deadlineMs = performance.now() + withinMs
  for (;;) {
    // A broker's metadata may lag behind a recent change.
    const left = await missing().catch((error: unknown) => {
      if (isRetriableError(error)) return [String(error)]
      throw error
    })
    if (left.length === 0) return
    if (performance.now() > deadlineMs)
      throw new Error(`timed out after ${withinMs / 1000} s: ${what}; ${left.slice(0, 5).join('; ')}`)
    await delay(200)
  }
}
