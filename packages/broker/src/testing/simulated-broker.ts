import type { BrokerConfig } from '@ottla/broker-config'
import { Connection } from '@ottla/client/connection'
import type { Platform } from '@ottla/platform'
import type { SimulatedNode, World } from '@ottla/platform/simulated'
import { SpoilingPool } from '@ottla/platform/testing'
import { loadSyncCodecs } from '@ottla/protocol/compression'
import { synchronousCodecs } from '@ottla/storage'
import { loadAuthentication } from '../authentication/node-security.ts'
import { Broker } from '../broker.ts'
import { chooseFeatures, formatCluster } from '../format/index.ts'
import { handlers, quorumHandlers } from '../handlers/index.ts'
import { loadLagModules, loadShareLag } from '../lag/lag-watch.ts'
import type { BrokerOptions } from '../node/broker-options.ts'
import { loadSettingTimes } from '../node/broker-role.ts'
import { loadHandler } from '../server/served-apis.ts'
import { testConfig } from './test-settings.ts'

export interface SimulatedBrokerOptions {
  /** The machine that it runs on, which is also its address. */
  readonly name?: string
  readonly port?: number
  /** Kafka property names. */
  readonly settings?: Readonly<Record<string, string>>
  /** Finalised levels of a new folder that differ from those of the newest release. */
  readonly features?: ReadonlyMap<string, number>
  /** How the coordinators of transactions are asked. */
  readonly admission?: BrokerOptions['admission']
  /** Decides what clients may do. */
  readonly authorizer?: BrokerOptions['authorizer']
  /** Takes the metrics that clients push. */
  readonly telemetry?: BrokerOptions['telemetry']
  /** Stands in for the Schema Registry. */
  readonly schemaIds?: BrokerOptions['schemaIds']
}

/**
 * A whole broker in a simulated world: its disk, its clock and its network are the world's, so a test can kill
 * it, cut it off, break its disk or let days pass. All calls but `prepare` belong into `world.run`.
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
  readonly #features: ReadonlyMap<string, number> | undefined
  readonly #admission: BrokerOptions['admission']
  readonly #authorizer: BrokerOptions['authorizer']
  readonly #telemetry: BrokerOptions['telemetry']
  readonly #schemaIds: BrokerOptions['schemaIds']
  #broker: Broker | undefined
  #lastWords: string | undefined
  /** Rejects when the process ends by itself. */
  #ended: Promise<never> | undefined

  /** Loads what is otherwise loaded when first used: the simulated world does not wait for real files. */
  static async prepare(world: World, options: SimulatedBrokerOptions = {}): Promise<SimulatedBroker> {
    await Promise.all([
      loadSyncCodecs(),
      loadAuthentication(),
      loadLagModules(),
      loadShareLag(),
      loadSettingTimes(),
      ...[...handlers, ...quorumHandlers].map(loadHandler),
    ])
    return new SimulatedBroker(world, options)
  }

  private constructor(world: World, options: SimulatedBrokerOptions) {
    const name = options.name ?? 'broker'
    this.node = world.node(name)
    this.port = options.port ?? 9092
    this.#client = world.node(`client of ${name}`)
    this.#features = options.features
    this.#admission = options.admission
    this.#authorizer = options.authorizer
    this.#telemetry = options.telemetry
    this.#schemaIds = options.schemaIds
    this.#config = testConfig({
      host: name,
      port: this.port,
      directory: this.directory,
      ...(options.settings === undefined ? {} : { settings: options.settings }),
    })
  }

  get broker(): Broker {
    if (this.#broker === undefined) throw new Error(`the broker on ${this.node.name} does not run`)
    return this.#broker
  }

  /** Why the process has ended by itself, where it has. */
  get lastWords(): string | undefined {
    return this.#lastWords
  }

  /** The outside world of the client that `connect` connects. */
  get clientPlatform(): Platform {
    return this.#client.platform
  }

  /**
   * Starts a process, on a new machine or on what earlier ones have left there. A promise that was given before a
   * kill or a crash never settles, as nothing of a process that is gone does; those of `start` and `stop` reject where the
   * process has ended by itself.
   */
  async start(): Promise<Broker> {
    const platform = this.node.restart()
    this.#broker = undefined
    this.#lastWords = undefined
    let end: (error: Error) => void
    const ended = new Promise<never>((_, reject) => {
      end = reject
    })
    // Most tests never wait for it.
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
      ...(this.#authorizer === undefined ? {} : { authorizer: this.#authorizer }),
      telemetry: this.#telemetry,
      ...(this.#schemaIds && { schemaIds: this.#schemaIds }),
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

  /** Formats those of `log.dirs` that are empty, as an operator does for a new disk. No process may run. */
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
      clusterId: CLUSTER_ID,
      formatted: 'skip',
      features: chooseFeatures({ release: undefined, features }).levels,
    })
  }

  async stop(): Promise<void> {
    await Promise.race([this.broker.stop(), this.#ended])
    this.#broker = undefined
    this.node.kill()
  }

  /** kill -9. */
  kill(): void {
    this.#broker = undefined
    this.node.kill()
  }

  /** The machine loses power: what was not synced is gone, or torn. */
  crash(): void {
    this.#broker = undefined
    this.node.crash()
  }

  connect(clientId = 'test'): Promise<Connection> {
    const { network, clock, logger } = this.#client.platform
    return Connection.open({ network, clock, logger, host: this.node.name, port: this.port, clientId })
  }
}

/** Of folders that are formatted for a test. */
const CLUSTER_ID = 'c2ltdWxhdGVkLWJyb2tlcg'
