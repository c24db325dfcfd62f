import { randomBytes } from 'node:crypto'
import { type Client, connect, type QuorumDescription } from '@ottla/client'
import { BrokerProcess, type BrokerProgram, type ClusterNodeOptions, freePorts, kafkaNode, ottlaNode } from '@ottla/rig'

/** A node's implementation. */
export type Make = 'ottla' | 'kafka'

export interface MixedClusterOptions {
  readonly kafkaVersion: string
  /** Each controller's implementation, in ID order starting at 1. */
  readonly controllers: readonly Make[]
  /** Whether the quorum is dynamic (KIP-853). */
  readonly isDynamic: boolean
}

const CLUSTER_ID = 'bWl4ZWQtcXVvcnVtLXRlc3'
const FIRST_BROKER_ID = 4
/** The startup timeout. Five nodes, some of them JVMs, start slowly on a busy machine. */
const READY_WITHIN_MS = 240_000

/** Frequent snapshots, so that a one-minute run also trims the log, and long timeouts for busy machines. */
const controllerSettings = {
  'controller.quorum.fetch.timeout.ms': '5000',
  'controller.quorum.request.timeout.ms': '5000',
  'controller.quorum.election.timeout.ms': '2000',
  'broker.session.timeout.ms': '30000',
  'metadata.log.max.record.bytes.between.snapshots': '6000',
  'metadata.max.retention.bytes': '60000',
}

const brokerSettings = {
  'offsets.topic.replication.factor': '1',
  'transaction.state.log.replication.factor': '1',
  'transaction.state.log.min.isr': '1',
  'group.initial.rebalance.delay.ms': '0',
  'initial.broker.registration.timeout.ms': String(READY_WITHIN_MS),
}

/** A quorum of Ottla and Kafka controllers, with one broker of each implementation. */
export class MixedCluster {
  readonly controllers = new Map<number, BrokerProcess>()
  readonly brokers = new Map<number, BrokerProcess>()
  #client: Client | undefined

  static async launch({ kafkaVersion, controllers, isDynamic }: MixedClusterOptions): Promise<MixedCluster> {
    const cluster = new MixedCluster()
    const ports = await freePorts(controllers.length)
    const controllerPorts = new Map(ports.map((port, index) => [index + 1, port]))
    // Use feature levels that the oldest node supports.
    const release = kafkaVersion.startsWith('3.9.') ? { release: '3.9' } : {}
    const voters = [...controllerPorts].map(([id, port]) => `${id}@127.0.0.1:${port}:${randomDirectoryId()}`)
    const quorum = isDynamic ? { initialControllers: voters.join() } : {}
    const launch = async (make: Make, id: number, role: ClusterNodeOptions['role']) => {
      const options = { id, role, clusterId: CLUSTER_ID, controllerPorts, ...release, ...quorum }
      const program: BrokerProgram = make === 'ottla' ? ottlaNode(options) : await kafkaNode(kafkaVersion, options)
      const port = controllerPorts.get(id)
      const settings = { ...controllerSettings, ...(role === 'broker' ? brokerSettings : {}) }
      const node = await BrokerProcess.launch(program, {
        settings,
        readyWithinMs: READY_WITHIN_MS,
        ...(port === undefined ? {} : { ports: [port] }),
      })
      const nodes = role === 'controller' ? cluster.controllers : cluster.brokers
      nodes.set(id, node)
    }
    try {
      await Promise.all(controllers.map((make, index) => launch(make, index + 1, 'controller')))
      await Promise.all([launch('ottla', FIRST_BROKER_ID, 'broker'), launch('kafka', FIRST_BROKER_ID + 1, 'broker')])
    } catch (error) {
      await cluster.dispose()
      throw error
    }
    return cluster
  }

  private constructor() {}

  get nodes(): BrokerProcess[] {
    return [...this.controllers.values(), ...this.brokers.values()]
  }

  get bootstrap(): string {
    return [...this.brokers.values()].map(({ bootstrap }) => bootstrap).join()
  }

  async client(): Promise<Client> {
    this.#client ??= await connect({ logger: false, bootstrapServers: this.bootstrap, retryTimeoutMs: 60_000 })
    return this.#client
  }

  /** Describes the quorum through a broker. */
  async quorum(): Promise<QuorumDescription> {
    return (await this.client()).admin.quorum.describe()
  }

  async stop(): Promise<void> {
    await this.#client?.close()
    this.#client = undefined
    await Promise.all([...this.brokers.values()].map((node) => node.stop()))
    // Kill the controllers, because the last leader would wait for a successor.
    await Promise.all([...this.controllers.values()].map((node) => node.kill()))
  }

  async dispose(): Promise<void> {
    await this.#client?.close().catch(() => {})
    await Promise.allSettled(this.nodes.map((node) => node.dispose()))
  }
}

/** Returns a random directory ID. Like Kafka's IDs, it never starts with a dash, which would look like a flag. */
function randomDirectoryId(): string {
  return `d${randomBytes(16).toString('base64url').slice(1)}`
}
