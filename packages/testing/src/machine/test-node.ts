import { Broker, type BrokerConfig, type BrokerOptions, type RequestInterceptor } from '@ottla/broker'
import { type Disk, type Logger, MetricRegistry, type Network } from '@ottla/platform'
import { NodeRandom, NodeWorkers } from '@ottla/platform/node'
import type { HeldPort } from './held-port.ts'
import { NodeIncarnation } from './node-incarnation.ts'
import type { MovableClock } from './test-clock.ts'

/** One broker of a test. It keeps its address and its data when it is stopped or killed. */
export interface TestBroker {
  /** The id of the broker. */
  readonly id: number
  /** The host name or IP address of the broker. */
  readonly host: string
  /** The port of the broker. */
  readonly port: number
  /** Whether the broker is running, and not stopped or killed. */
  readonly isRunning: boolean
  /** Shuts down cleanly. In a cluster, other brokers take over its partitions first. */
  stop(): Promise<void>
  /** Kills the broker, like kill -9. In a cluster, the controller is notified immediately and elects new leaders. */
  kill(): Promise<void>
  /** Starts a broker that was stopped or killed, and resolves when it serves requests. */
  start(): Promise<void>
  /** Stops the broker cleanly and starts it again. */
  restart(): Promise<void>
}

export interface TestNodeParts {
  readonly config: BrokerConfig
  readonly authentication: BrokerOptions['authentication']
  readonly clusterId: string
  /** The host at which clients reach the node. */
  readonly host: string
  /** The node's ports, starting with the client port. */
  readonly ports: readonly HeldPort[]
  readonly clock: MovableClock
  readonly disk: Disk
  readonly network: Network
  readonly logger: Logger
  readonly intercept: RequestInterceptor
  /** Called when the node has gone down, except when the test cluster is closing. */
  readonly onDown: () => Promise<void> | undefined
}

export class TestNode implements TestBroker {
  readonly id: number
  readonly host: string
  readonly port: number
  isDiskFull = false
  readonly #parts: TestNodeParts
  #run: Run | undefined
  #ending: Promise<unknown> = Promise.resolve()
  #isClosed = false

  constructor(parts: TestNodeParts) {
    this.#parts = parts
    this.id = parts.config.nodeId
    this.host = parts.host
    this.port = parts.ports[0]!.port
  }

  get isRunning(): boolean {
    return this.#run !== undefined
  }

  async start(): Promise<void> {
    await this.#ending
    if (this.#isClosed) throw new Error(`broker ${this.id} is closed and cannot start again`)
    this.#run ??= this.#launch()
    const { broker, killed } = this.#run
    try {
      await Promise.race([broker, killed.then((cause) => Promise.reject(cause))])
    } catch (error) {
      await this.kill()
      throw error
    }
  }

  async stop(): Promise<void> {
    const run = this.#run
    try {
      if (run !== undefined) await Promise.race([run.broker.then((broker) => broker.stop()), run.killed])
    } finally {
      if (this.#run === run) await this.kill()
    }
  }

  async kill(): Promise<void> {
    this.#end(new Error(`broker ${this.id} was killed while it started`))
    await this.#ending
  }

  async restart(): Promise<void> {
    await this.stop()
    await this.start()
  }

  disconnectClients(): void {
    this.#run?.incarnation.disconnect(this.port)
  }

  close(): Promise<void> {
    this.#isClosed = true
    return this.kill()
  }

  #end(cause: Error): void {
    const run = this.#run
    if (run === undefined) return
    this.#run = undefined
    this.#ending = run.incarnation
      .end()
      .then(() => (this.#isClosed ? undefined : this.#parts.onDown()))
      .catch((error: unknown) =>
        this.#parts.logger.warn({ error }, 'could not notify the controller that a broker is down'),
      )
    run.onKilled(cause)
  }

  #launch(): Run {
    const { config, authentication, clusterId, clock, disk, network, ports, logger, intercept } = this.#parts
    const incarnation = new NodeIncarnation()
    let onKilled!: (cause: Error) => void
    const killed = new Promise<Error>((resolve) => {
      onKilled = resolve
    })
    const broker = Broker.start({
      platform: {
        clock: incarnation.clock(clock.steady),
        disk: incarnation.disk(disk, () => this.isDiskFull),
        network: incarnation.network(network, ports),
        random: new NodeRandom(),
        workers: new NodeWorkers(),
        metrics: new MetricRegistry(),
        logger,
      },
      postponesRetention: (limits) => clock.keepsOldRecords(limits),
      expiryClock: incarnation.clock(clock),
      config,
      authentication,
      clusterId,
      unformatted: 'format',
      intercept,
      lagHistoryByDefault: false,
      onFatal: (error) => {
        logger.error({ error }, 'the broker failed and exits')
        this.#end(error)
      },
    })
    return { incarnation, broker, killed, onKilled }
  }
}

interface Run {
  readonly incarnation: NodeIncarnation
  readonly broker: Promise<Broker>
  /**
   * Resolves when the broker is killed. The promises of a killed broker never settle, so callers race them with this
   * promise.
   */
  readonly killed: Promise<Error>
  readonly onKilled: (cause: Error) => void
}
