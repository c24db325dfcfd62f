import type { Client } from '@ottla/client'
import type { Properties } from '../config/config-def.ts'
import { defaultPlatform } from '../define/context.ts'
import type { Plugin, Transformation } from '../plugin.ts'
import type { AnyPlugin, ConnectorPlugin } from '../runtime/plugins.ts'
import { type Job, jobOf } from '../storage/job.ts'
import type { OffsetStore } from '../storage/offset-store.ts'
import { Herder } from './herder.ts'
import { standaloneHerder } from './standalone.ts'
import { workerBase } from './worker-parts.ts'

/** The state of a RunningConnector or one of its tasks. */
export type ConnectorState = 'RUNNING' | 'PAUSED' | 'STOPPED' | 'FAILED'

/** The state of one task of a RunningConnector. */
export interface TaskStatus {
  readonly id: number
  readonly state: ConnectorState
  /** The error trace, if the task failed. */
  readonly trace?: string
}

/** The dependencies that a connector needs to run without a worker. */
export interface ConnectorHost {
  readonly client: Client
  /** Worker settings, used for whatever a connector's config omits. */
  readonly properties: Properties
  readonly offsets: OffsetStore
  readonly transformations: ReadonlyMap<string, Plugin<Transformation>>
  readonly flushIntervalMs: number
  /** @deprecated Failures go to the logger of the client. */
  readonly warn?: (message: string, error: unknown) => void
}

/** Creates a standalone herder whose connectors all share the caller's client. */
export function herderOnClient(
  { client, properties, offsets }: Pick<ConnectorHost, 'client' | 'properties' | 'offsets'>,
  plugins: readonly AnyPlugin[],
): Herder {
  const platform = { ...defaultPlatform(client.cluster.logger), clock: client.clock, random: client.random }
  return standaloneHerder(workerBase({ properties, plugins }, platform, client), offsets, 'embedded')
}

/** One connector of a `ConnectWorker`, with its tasks. */
export class RunningConnector {
  readonly name: string
  readonly plugin: ConnectorPlugin
  readonly #herder: Herder
  readonly #firstProperties: Properties

  constructor(name: string, plugin: ConnectorPlugin, properties: Properties, host: Herder | ConnectorHost) {
    this.name = name
    this.plugin = plugin
    this.#firstProperties = properties
    if (host instanceof Herder) this.#herder = host
    else {
      const worker = { ...host.properties, 'offset.flush.interval.ms': String(host.flushIntervalMs) }
      this.#herder = herderOnClient({ ...host, properties: worker }, [plugin, ...host.transformations.values()])
    }
  }

  get properties(): Properties {
    return this.#configs.connectors.get(this.name) ?? this.#firstProperties
  }

  get state(): ConnectorState {
    return this.#statusOf(jobOf(this.name)).state
  }

  /** The error trace, if the connector itself failed. */
  get trace(): string | undefined {
    return this.#statusOf(jobOf(this.name)).trace
  }

  get tasks(): readonly (TaskStatus & { readonly properties: Properties })[] {
    return this.#configs
      .taskConfigs(this.name)
      .map((properties, id) => ({ id, properties, ...this.#statusOf(jobOf(this.name, id)) }))
  }

  /** Stores the connector's config and starts it, even if it was stopped. */
  async start(): Promise<void> {
    await this.change(this.properties)
    if (this.state === 'STOPPED') await this.resume()
  }

  /** Replaces the connector's config. */
  async change(properties: Properties): Promise<void> {
    await this.#herder.putConnector(this.name, { 'connector.class': this.plugin.className, ...properties })
  }

  /** Pauses the connector. Its tasks keep existing but process no records. */
  pause(): void {
    if (this.state === 'RUNNING') void this.#herder.setTargetState(this.name, 'PAUSED')
  }

  /** Resumes a paused or stopped connector. */
  resume(): Promise<void> {
    return this.#herder.setTargetState(this.name, 'STARTED')
  }

  /** Stops the tasks. The connector keeps its config. */
  async stop(): Promise<void> {
    if (this.#configs.connectors.has(this.name)) await this.#herder.setTargetState(this.name, 'STOPPED')
  }

  /** Restarts the connector and its tasks. */
  async restart(): Promise<void> {
    if (this.state === 'STOPPED') await this.resume()
    else await this.#herder.restartAll(this.name, { includeTasks: true, onlyFailed: false })
  }

  /** Restarts one task. */
  restartTask(id: number): Promise<void> {
    return this.#herder.restart(this.name, id)
  }

  get #configs() {
    return this.#herder.parts.configs.state
  }

  #statusOf(job: Job): Omit<TaskStatus, 'id'> {
    const run = this.#herder.supervisor.runs.get(job)
    const trace = run?.trace ? { trace: run.trace } : {}
    if (run?.state === 'FAILED') return { state: 'FAILED', ...trace }
    const target = this.#configs.connectors.has(this.name) ? this.#configs.targetState(this.name) : 'STOPPED'
    return { state: target === 'STARTED' ? 'RUNNING' : target, ...trace }
  }
}
