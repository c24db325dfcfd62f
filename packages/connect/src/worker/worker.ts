import type { Client } from '@ottla/client'
import type { FastifyInstance } from '@ottla/http-server'
import type { ConfigDef, Properties } from '../config/config-def.ts'
import type { Plugin, Transformation } from '../plugin.ts'
import { findPlugin } from '../plugin-name.ts'
import { mountRoutes } from '../rest/mount-routes.ts'
import { workerRoutes } from '../rest/worker-routes.ts'
import type { ConnectorPlugin } from '../runtime/plugins.ts'
import { settingsOf } from '../settings/connector-settings.ts'
import type { OffsetStore } from '../storage/offset-store.ts'
import type { Herder } from './herder.ts'
import { herderOnClient, RunningConnector } from './running-connector.ts'

export interface ConnectWorkerOptions {
  /** Stays open when the worker stops. */
  readonly client: Client
  readonly connectors: readonly ConnectorPlugin[]
  /** Beside those of Apache Kafka. */
  readonly transformations?: readonly Plugin<Transformation>[]
  /** `key.converter`, `value.converter`, `offset.flush.interval.ms` and what else connectors may leave out. */
  readonly properties: Properties
  readonly offsets: OffsetStore
}

/** A standalone worker on a client and an offset store of the caller. `startWorker` makes those from settings. */
export class ConnectWorker {
  readonly herder: Herder
  readonly plugins: ReadonlyMap<string, ConnectorPlugin>
  readonly transformations: ReadonlyMap<string, Plugin<Transformation>>
  readonly offsets: OffsetStore
  readonly #running = new Map<string, RunningConnector>()

  constructor(options: ConnectWorkerOptions) {
    this.herder = herderOnClient(options, [...options.connectors, ...(options.transformations ?? [])])
    const { plugins, configs } = this.herder.parts
    this.plugins = plugins.connectors
    this.transformations = plugins.transformations
    this.offsets = options.offsets
    configs.onRecord((record) => {
      if (record.type === 'connector') this.#track(record.name, record.properties)
    })
  }

  get connectors(): ReadonlyMap<string, RunningConnector> {
    return this.#running
  }

  /** By the name of its class, with or without the package and `Connector`. */
  pluginNamed(name: string): ConnectorPlugin | undefined {
    return findPlugin(this.plugins, name)
  }

  /** All settings that a connector takes. */
  settingsOf(plugin: ConnectorPlugin): ConfigDef {
    return settingsOf(plugin)
  }

  /** Starts a connector, or has one that is there work with other settings. Throws a ConfigError that tells all problems. */
  async put(
    name: string,
    given: Properties,
  ): Promise<{ readonly connector: RunningConnector; readonly isNew: boolean }> {
    const { isNew } = await this.herder.putConnector(name, given)
    return { connector: this.#running.get(name)!, isNew }
  }

  async delete(name: string): Promise<void> {
    if (this.#running.has(name)) await this.herder.deleteConnector(name)
  }

  /** Ends all tasks; what they have done is committed. */
  async stop(): Promise<void> {
    await Promise.all([...this.#running.values()].map((connector) => connector.stop()))
  }

  #track(name: string, properties: Properties | null): void {
    if (properties === null) {
      this.#running.delete(name)
      return
    }
    const plugin = this.herder.parts.plugins.connectorOf(properties)
    if (this.#running.get(name)?.plugin !== plugin)
      this.#running.set(name, new RunningConnector(name, plugin, properties, this.herder))
  }
}

export interface ConnectRestOptions {
  readonly worker: ConnectWorker
  /** Host and port, as statuses name it. */
  readonly workerId: string
  readonly version: string
  readonly clusterId: string | null
}

/** Connect's REST API for a fastify server of the caller. */
export function connectRoutes({
  worker: { herder },
  workerId,
  version,
  clusterId,
}: ConnectRestOptions): (server: FastifyInstance) => void {
  const { statuses } = Object.assign(herder.parts, { workerId })
  for (const [job, status] of statuses.statuses) statuses.put(job, { ...status, worker_id: workerId })
  const served = { herder, version, clusterId }
  const routes = workerRoutes({ hasAdmin: true, hasMetrics: false })
  return (server) => mountRoutes(server, { routes, served: () => served })
}
