import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { type Client, connect, isRetriableError, type PartitionDescription, type TopicPartition } from '@ottla/client'
import { BrokerProcess, type ClusterNodeOptions, freePorts, kafkaNode, type LaunchOptions, ottlaNode } from '@ottla/rig'
import type { Make } from '../quorum/mixed-cluster.ts'

export interface BrokerClusterOptions extends Pick<LaunchOptions, 'tls'> {
  readonly kafkaVersion: string
  /** Who made the controller. */
  readonly controller: Make
  /** By the id of each broker, which counts from 1. */
  readonly brokers: readonly Make[]
  /** For every node, in place of the cluster's own. */
  readonly settings?: Readonly<Record<string, string>>
  /** The login of `client()`, under Java's names. */
  readonly clientSettings?: Readonly<Record<string, string>>
}

export interface DescribedPartition extends TopicPartition, Omit<PartitionDescription, 'partition'> {}

const CLUSTER_ID = 'bWl4ZWQtYnJva2Vycy10ZX'
const CONTROLLER_ID = 100
/** On a busy machine nodes in Java take their time. */
const READY_WITHIN_MS = 240_000
/** What a client of this cluster goes through when a broker is killed and its machine is busy. */
export const PATIENCE_MS = 240_000

/** A node that has to wait for its turn on a busy machine must not count as gone. */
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

/** Brokers of Ottla and of Apache Kafka under one controller. Each id keeps its port, whoever serves it. */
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

  /** One more broker, or another one in the place of a broker that has ended. */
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

  /** A broker of another make under the same id, on the disk of the one before or on an empty one. */
  async replace(id: number, make: Make, disk: 'same' | 'empty'): Promise<BrokerProcess> {
    const before = this.brokers.get(id)!
    await before.stop()
    return this.add(id, make, disk === 'same' ? { folder: before.folder } : {})
  }

  /** A controller of another make goes on with the metadata of the one before. */
  async replaceController(make: Make): Promise<void> {
    const { folder } = this.#controller!
    // One that stops would wait for a successor.
    await this.#controller!.kill()
    await this.#startController(make, folder)
  }

  /** Ends a broker for good. */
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

  /** Waits until others lead whatever this broker has led. */
  async leadersWithout(broker: BrokerProcess): Promise<void> {
    const id = [...this.brokers].find(([, one]) => one === broker)![0]
    await until(`others lead what ${broker.name} has led`, async () =>
      (await this.partitions())
        .filter(({ leader }) => leader === id || leader < 0)
        .map(({ topic, partition, leader }) => `${topic}-${partition} is led by ${leader}`),
    )
  }

  /** Waits until all replicas are in sync, and has the first of each partition lead again. */
  async settle(): Promise<void> {
    await until('all replicas are in sync', async () =>
      (await this.partitions())
        .filter(({ isr, replicas, leader }) => isr.length < replicas.length || leader < 0)
        .map(({ topic, partition, isr, replicas }) => `${topic}-${partition} has ${isr} of ${replicas}`),
    )
    const { admin } = await this.client()
    await admin.partitions.electLeaders('preferred')
    await until('the preferred replicas lead', async () =>
      (await this.partitions())
        .filter(({ replicas, leader }) => leader !== replicas[0])
        .map(({ topic, partition, leader, replicas }) => `${topic}-${partition} is led by ${leader} of ${replicas}`),
    )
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
    const { kafkaVersion } = this.#options
    // What the oldest of them can follow.
    const release = kafkaVersion.startsWith('3.9.') ? { release: '3.9' } : {}
    const controllerPorts = new Map([[CONTROLLER_ID, this.#controllerPort]])
    const options = { id, role, clusterId: CLUSTER_ID, controllerPorts, ...release }
    return make === 'ottla' ? ottlaNode(options) : kafkaNode(kafkaVersion, options)
  }
}

/** Asks until nothing is missing any more. */
export async function until(
  what: string,
  missing: () => Promise<readonly string[]>,
  withinMs = 2 * PATIENCE_MS,
): Promise<void> {
  const deadlineMs = performance.now() + withinMs
  for (;;) {
    // A broker may not know yet what there is since a moment.
    const left = await missing().catch((error: unknown) => {
      if (isRetriableError(error)) return [String(error)]
      throw error
    })
    if (left.length === 0) return
    if (performance.now() > deadlineMs)
      throw new Error(`not within ${withinMs / 1000} s: ${what}; ${left.slice(0, 5).join('; ')}`)
    await delay(200)
  }
}
