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
import { transformations } from '../transforms/index.ts'
import type { Herder } from './herder.ts'
import { herderOnClient, RunningConnector } from './running-connector.ts'

/** Options for creating a ConnectWorker. */
export interface ConnectWorkerOptions {
  /** The client for all connectors. It stays open when the worker stops. */
  readonly client: Client
  readonly connectors: readonly ConnectorPlugin[]
  /** Transforms in addition to Apache Kafka's built-in ones. */
  readonly transformations?: readonly Plugin<Transformation>[]
  /**
   * Worker settings that act as defaults for connectors, such as `key.converter`, `value.converter` and
   * `offset.flush.interval.ms`.
   */
  readonly properties: Properties
  readonly offsets: OffsetStore
}

/**
 * A standalone worker that uses the caller's client and offset store. `startWorker` creates both from settings instead.
 */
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
    this.transformations = new Map([
      ...transformations,
      ...(options.transformations ?? []).map((one) => [one.className, one] as const),
    ])
    this.offsets = options.offsets
    configs.onRecord((record) => {
      if (record.type === 'connector') this.#track(record.name, record.properties)
    })
  }

  get connectors(): ReadonlyMap<string, RunningConnector> {
    return this.#running
  }

  /** Finds a connector plug-in by class name, with or without its package and the `Connector` suffix. */
  pluginNamed(name: string): ConnectorPlugin | undefined {
    return findPlugin(this.plugins, name)
  }

  /** Returns all settings of a connector: the common ones and its own. */
  settingsOf(plugin: ConnectorPlugin): ConfigDef {
    return settingsOf(plugin)
  }

  /** Creates a connector, or replaces the config of an existing one. Throws one ConfigError that lists all problems. */
  async put(
    name: string,
    given: Properties,
  ): Promise<{ readonly connector: RunningConnector; readonly isNew: boolean }> {
    const { isNew } = await this.herder.putConnector(name, given)
    return { connector: this.#running.get(name)!, isNew }
  }

  /** Deletes a connector if it exists. */
  async delete(name: string): Promise<void> {
    if (this.#running.has(name)) await this.herder.deleteConnector(name)
  }

  /** Stops all tasks and commits their progress. */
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

/** Options for `connectRoutes`. */
export interface ConnectRestOptions {
  readonly worker: ConnectWorker
  /** The worker's host and port, as shown in statuses. */
  readonly workerId: string
  readonly version: string
  readonly clusterId: string | null
}

/** Returns a function that mounts Connect's REST API on the caller's Fastify server. */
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
