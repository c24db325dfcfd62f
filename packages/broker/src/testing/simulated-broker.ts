import type { BrokerConfig } from '@ottla/broker-config'
import { Connection } from '@ottla/client/connection'
import { loadBalancer } from '@ottla/controller'
import { noteSituation, type Platform } from '@ottla/platform'
import type { SimulatedNode, World } from '@ottla/platform/simulated'
import { SpoilingPool } from '@ottla/platform/testing'
import { synchronousCodecs } from '@ottla/storage'
import { loadAuthentication } from '../authentication/node-security.ts'
import { Broker } from '../broker.ts'
import { chooseFeatures, formatCluster } from '../format/index.ts'
import { handlers, quorumHandlers } from '../handlers/index.ts'
import { loadLagModules, loadShareLag } from '../lag/lag-watch.ts'
import { loadLinkService } from '../links/link-host.ts'
import type { BrokerOptions } from '../node/broker-options.ts'
import { loadLinkFetchers, loadSettingTimes, loadTieredStorage } from '../node/broker-role.ts'
import { loadHandler } from '../server/served-apis.ts'
import { testConfig } from './test-settings.ts'

export interface SimulatedBrokerOptions {
  /** The name of the simulated machine, which is also its host name. */
  readonly name?: string
  readonly port?: number
  /** The cluster id to format with, if `features` is set. */
  readonly clusterId?: string | undefined
  /** Broker settings, by Kafka property name. */
  readonly settings?: Readonly<Record<string, string>>
  /** Feature levels to format with, if they differ from those of the newest release. */
  readonly features?: ReadonlyMap<string, number>
  /** Replaces the route to the transaction coordinator for verification. */
  readonly admission?: BrokerOptions['admission']
  readonly intercept?: BrokerOptions['intercept']
  /** Decides what clients may do. */
  readonly authorizer?: BrokerOptions['authorizer']
  /** Receives the metrics that clients push. */
  readonly telemetry?: BrokerOptions['telemetry']
  /** A fake schema registry. */
  readonly schemaIds?: BrokerOptions['schemaIds']
  /** Returns the store for tiered storage, for each process on the machine. */
  readonly objects?: ((platform: Platform) => BrokerOptions['objects']) | undefined
}

/**
 * A complete broker in the simulator. Its disk, clock and network are simulated, so a test can kill it, partition it,
 * break its disk or skip days. Call all methods except `prepare` inside `world.run`.
 *
 * @example
 * const world = new World(42)
 * const simulated = await SimulatedBroker.prepare(world)
 * await world.run(async () => {
 *   await simulated.start()
 *   const connection = await simulated.connect()
 *   await connection.send(metadataApi, { topics: null })
 *   simulated.kill()
 *   await simulated.start()
 * })
 */
export class SimulatedBroker {
  readonly node: SimulatedNode
  readonly port: number
  /** The log directory. */
  readonly directory = '/data'
  readonly #client: SimulatedNode
  readonly #config: BrokerConfig
  readonly #clusterId: string
  readonly #features: ReadonlyMap<string, number> | undefined
  readonly #admission: BrokerOptions['admission']
  readonly #intercept: BrokerOptions['intercept']
  readonly #authorizer: BrokerOptions['authorizer']
  readonly #telemetry: BrokerOptions['telemetry']
  readonly #schemaIds: BrokerOptions['schemaIds']
  readonly #objects: SimulatedBrokerOptions['objects']
  #broker: Broker | undefined
  #lastWords: string | undefined
  /** Rejects when the process exits because of a fatal error. */
  #ended: Promise<never> | undefined

  /** Preloads the lazily loaded modules, because the simulator cannot wait for real files. */
  static async prepare(world: World, options: SimulatedBrokerOptions = {}): Promise<SimulatedBroker> {
    await Promise.all([
      loadAuthentication(),
      loadBalancer(),
      loadLinkService(),
      loadLinkFetchers(),
      loadLagModules(),
      loadShareLag(),
      loadSettingTimes(),
      options.objects && loadTieredStorage(),
      ...[...handlers, ...quorumHandlers].map(loadHandler),
    ])
    return new SimulatedBroker(world, options)
  }

  private constructor(world: World, options: SimulatedBrokerOptions) {
    const name = options.name ?? 'broker'
    this.node = world.node(name)
    this.port = options.port ?? 9092
    this.#client = world.node(`client of ${name}`)
    this.#clusterId = options.clusterId ?? CLUSTER_ID
    this.#features = options.features
    this.#admission = options.admission
    this.#intercept = options.intercept
    this.#authorizer = options.authorizer
    this.#telemetry = options.telemetry
    this.#schemaIds = options.schemaIds
    this.#objects = options.objects
    this.#config = testConfig({
      host: name,
      port: this.port,
      directory: this.directory,
      ...(options.settings === undefined ? {} : { settings: options.settings }),
    })
  }

  get broker(): Broker {
    if (this.#broker === undefined) throw new Error(`the broker on ${this.node.name} is not running`)
    return this.#broker
  }

  /** The message of the fatal error with which the process exited, if there was one. */
  get lastWords(): string | undefined {
    return this.#lastWords
  }

  /** The platform of the simulated client machine that `connect` uses. */
  get clientPlatform(): Platform {
    return this.#client.platform
  }

  /**
   * Starts a process on the machine, with any data that earlier processes left there. Promises from before a kill or
   * crash never settle. Those of `start` and `stop` reject if the process exits with a fatal error.
   */
  async start(): Promise<Broker> {
    const platform = this.node.restart()
    this.#broker = undefined
    this.#lastWords = undefined
    let end: (error: Error) => void
    const ended = new Promise<never>((_, reject) => {
      end = reject
    })
    // Prevent an unhandled rejection, because most tests never await this promise.
    ended.catch(() => undefined)
    this.#ended = ended
    if (this.#features !== undefined) await this.#format(platform, [this.directory])
    const starting = Broker.start({
      platform,
      config: this.#config,
      unformatted: 'format',
      codecs: synchronousCodecs,
      pool: new SpoilingPool(),
      ...(this.#admission === undefined ? {} : { admission: this.#admission }),
      ...(this.#intercept && { intercept: this.#intercept }),
      ...(this.#authorizer === undefined ? {} : { authorizer: this.#authorizer }),
      telemetry: this.#telemetry,
      ...(this.#schemaIds && { schemaIds: this.#schemaIds }),
      objects: this.#objects?.(platform),
      lagHistoryByDefault: false,
      onFatal: (error) => {
        this.#lastWords = error.message
        this.kill()
        end(error)
      },
    })
    this.#broker = await Promise.race([starting, ended])
    return this.#broker
  }

  /**
   * Formats the empty directories of `log.dirs`, as an operator would for a new disk. The broker must not be running.
   */
  format(): Promise<void> {
    return this.#format(this.node.restart(), this.#config.logDirs)
  }

  async #format({ disk, clock, random }: Platform, directories: readonly string[]): Promise<void> {
    const features = this.#features ?? new Map()
    await formatCluster({
      disk,
      random,
      nowMs: clock.now(),
      directories,
      nodeId: this.#config.nodeId,
      clusterId: this.#clusterId,
      formatted: 'skip',
      features: chooseFeatures({ release: undefined, features }).levels,
    })
  }

  async stop(): Promise<void> {
    try {
      await Promise.race([this.broker.stop(), this.#ended])
    } finally {
      noteSituation('broker-exits-during-shutdown', this.#lastWords !== undefined)
    }
    this.#broker = undefined
    this.node.kill()
  }

  /** Kills the process, like kill -9. */
  kill(): void {
    this.#broker = undefined
    this.node.kill()
  }

  /** Cuts the machine's power. Unsynced data is lost or partially written. */
  crash(): void {
    this.#broker = undefined
    this.node.crash()
  }

  connect(clientId = 'test'): Promise<Connection> {
    const { network, clock, logger } = this.#client.platform
    return Connection.open({ network, clock, logger, host: this.node.name, port: this.port, clientId })
  }
}

/** The cluster id with which test directories are formatted. */
const CLUSTER_ID = 'c2ltdWxhdGVkLWJyb2tlcg'
