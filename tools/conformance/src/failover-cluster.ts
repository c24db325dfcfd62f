import { setTimeout as delay } from 'node:timers/promises'
import { type Client, connect, recoveryOf } from '@ottla/client'
import { metadataApi } from '@ottla/protocol/messages'
import { type BrokerTarget, type ClusterNodeOptions, kafkaNode, NODE_IDS, ottlaNode, ThreeNodes } from '@ottla/rig'
import type { Place } from './foreign-client.ts'
import { stageSettings } from './records.ts'

const SETTINGS = {
  ...stageSettings,
  'default.replication.factor': '3',
  'min.insync.replicas': '2',
  'offsets.topic.replication.factor': '3',
  'offsets.topic.num.partitions': '6',
  'transaction.state.log.replication.factor': '3',
  'transaction.state.log.min.isr': '2',
  'transaction.state.log.num.partitions': '6',
  'share.coordinator.state.topic.replication.factor': '3',
  'share.coordinator.state.topic.min.isr': '2',
  'broker.session.timeout.ms': '3000',
  'broker.heartbeat.interval.ms': '500',
}
const WITHIN_MS = 120_000

/** A three-node cluster with replication factor 3, in which scenarios kill one node at a time. */
export class FailoverCluster implements BrokerTarget {
  readonly name: string
  /** The host of the first node. */
  readonly host: string
  readonly port: number
  readonly bootstrap: string
  readonly nodes: ThreeNodes
  readonly #client: Client

  /** Launches Ottla, or the given Apache Kafka version. */
  static async launch(kafkaVersion?: string, more: Readonly<Record<string, string>> = {}): Promise<FailoverCluster> {
    const programOf = (node: ClusterNodeOptions) =>
      kafkaVersion === undefined ? ottlaNode(node) : kafkaNode(kafkaVersion, node)
    const nodes = await ThreeNodes.launch({ programOf, settings: { ...SETTINGS, ...more } })
    try {
      const client = await connect({ logger: false, bootstrapServers: nodes.bootstrap })
      const cluster = new FailoverCluster(kafkaVersion === undefined ? 'ottla' : `kafka ${kafkaVersion}`, nodes, client)
      await cluster.#untilWhole()
      return cluster
    } catch (error) {
      await nodes.dispose()
      throw error
    }
  }

  private constructor(make: string, nodes: ThreeNodes, client: Client) {
    this.name = `three nodes of ${make}`
    this.host = nodes.all[0]!.host
    this.port = nodes.all[0]!.port
    this.bootstrap = nodes.bootstrap
    this.nodes = nodes
    this.#client = client
  }

  /** The nodes' logged errors. Warnings are omitted, because failovers cause many. */
  get errorLines(): string[] {
    return this.nodes.output.split('\n').filter((line) => /"level":"(error|fatal)"| (ERROR|FATAL) /.test(line))
  }

  killLeader({ topic, partition }: Place): Promise<void> {
    return this.#kill(async () => {
      const { partitions } = await this.#client.topic(topic, { fresh: true })
      return partitions.find((one) => one.partition === partition)!.leader
    })
  }

  killCoordinator(kind: 'group' | 'transaction', key: string): Promise<void> {
    return this.#kill(async () => (await this.#client.cluster.coordinator(kind, key)).nodeId)
  }

  /** Restarts the killed node and waits until all replicas are in sync. */
  async heal(): Promise<void> {
    if (this.nodes.all.every(({ isRunning }) => isRunning)) return
    await this.nodes.startAll()
    await this.#untilWhole()
  }

  /** Waits until every broker knows the topics. */
  untilAllKnow(names: readonly string[]): Promise<void> {
    const request = { topics: names.map((name) => ({ name })), allowAutoTopicCreation: false }
    return this.#untilEach(`it knows ${names[0]}`, async (id) => {
      const { topics } = await this.#metadataOf(id, request)
      return topics.every(({ errorCode }) => errorCode === 0)
    })
  }

  async dispose(): Promise<void> {
    await this.#client.close()
    await this.nodes.dispose()
  }

  /**
   * Kills a node and waits for failover. Restarts any earlier victim first, because the cluster tolerates only one
   * failure.
   */
  async #kill(findVictim: () => Promise<number>): Promise<void> {
    await this.heal()
    const victim = await this.#client.retrying(findVictim)
    await this.nodes.node(victim).kill()
    await this.#untilEach(`others lead in place of node ${victim}`, async (id) => {
      const { topics } = await this.#metadataOf(id, { topics: null })
      return topics.every(({ partitions }) => partitions.every(({ leaderId }) => leaderId >= 0 && leaderId !== victim))
    })
  }

  #untilWhole(): Promise<void> {
    return this.#untilEach('all replicas are in sync', async (id) => {
      const { brokers, topics } = await this.#metadataOf(id, { topics: null })
      const partitions = topics.flatMap((topic) => topic.partitions)
      return (
        brokers.length === NODE_IDS.length && partitions.every((one) => one.isrNodes.length === one.replicaNodes.length)
      )
    })
  }

  async #metadataOf(id: number, request: { topics: { name: string }[] | null }) {
    if (!this.#client.metadata.brokers.has(id)) await this.#client.cluster.refresh({ topics: [] })
    return (await this.#client.cluster.connection(id, 'control')).send(metadataApi, request)
  }

  /** Waits until the condition holds on every running node. */
  async #untilEach(what: string, holds: (id: number) => Promise<boolean>): Promise<void> {
    const deadlineMs = performance.now() + WITHIN_MS
    const notYet = (error: unknown) => (recoveryOf(error) === 'retriable' ? false : Promise.reject(error))
    for (const id of NODE_IDS.filter((one) => this.nodes.node(one).isRunning)) {
      while (!(await holds(id).catch(notYet))) {
        if (performance.now() > deadlineMs)
          throw new Error(`timed out after ${WITHIN_MS / 1000} s at node ${id}: ${what}`)
        await delay(50)
      }
    }
  }
}
