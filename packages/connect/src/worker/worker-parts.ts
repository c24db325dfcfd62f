import type { Client } from '@ottla/client'
import type { LogLevel, Platform } from '@ottla/platform'
import { nodeConfigProviders } from '@ottla/platform/node'
import { type Properties, parseConfig } from '../config/config-def.ts'
import { definedEntries } from '../config/properties.ts'
import type { ConnectorContext } from '../define/connector.ts'
import type { Membership } from '../group/membership.ts'
import type { PluginFiles } from '../node/plugin-files.ts'
import { Clients } from '../runtime/clients.ts'
import { type AnyPlugin, Plugins } from '../runtime/plugins.ts'
import { redactingLogger } from '../runtime/redaction.ts'
import { within } from '../runtime/waiting.ts'
import type { DistributedConfig } from '../settings/distributed-settings.ts'
import { type WorkerConfig, workerSettings } from '../settings/worker-settings.ts'
import type { ConfigStore } from '../storage/config-store.ts'
import type { ConnectorNotes } from '../storage/connector-notes.ts'
import type { FencingWriter } from '../storage/fencing-writer.ts'
import type { OffsetStore } from '../storage/offset-store.ts'
import type { StatusStore } from '../storage/status-store.ts'
import { Loggers, RUNTIME_LOGGER } from './loggers.ts'
import { type Resolved, Secrets } from './secrets.ts'
import { findUnusedConverterSettings } from './validation/unused-settings.ts'

/** Runs connector or task code, and passes its uncaught asynchronous errors to `onError`. */
export type Guard = <T>(onError: (error: unknown) => void, run: () => T) => T

export interface BaseOptions {
  /** The worker's settings, under Kafka's names. */
  readonly properties: Properties
  /** The connectors, and any transforms and converters in addition to the built-in ones. */
  readonly plugins: readonly AnyPlugin[]
  /** Connection settings, such as TLS and SASL, for the worker and all its connectors. */
  readonly connection?: Properties | undefined
  /** The initial level of all loggers. A message must also pass the level of the platform's logger. */
  readonly logLevel?: LogLevel | 'off' | undefined
  /** A module that calls `serveTask` with the same plug-ins. `task.isolation=thread` needs it. */
  readonly taskModule?: URL | undefined
  readonly guard?: Guard | undefined
  /** The loaded files of `plugin.path`, which `plugin.watch` needs. */
  readonly pluginFiles?: PluginFiles | undefined
}

/** The parts of a worker that exist before it connects to a broker. */
export interface WorkerBase extends Omit<BaseOptions, 'plugins'> {
  readonly config: WorkerConfig
  readonly platform: Platform
  readonly plugins: Plugins
  readonly clients: Clients
  readonly secrets: Secrets
  readonly loggers: Loggers
}

/** A worker's parts, including its stores. A standalone worker has in-memory stores. */
export interface WorkerParts extends WorkerBase {
  /** The worker's host and port, as shown in statuses. */
  readonly workerId: string
  readonly distributed: DistributedConfig | undefined
  readonly membership: Membership
  readonly configs: ConfigStore
  readonly statuses: StatusStore
  readonly offsets: OffsetStore
  readonly notes: ConnectorNotes
  /** Whether followers can reach the leader. Without a REST API they write the config topic themselves. */
  readonly hasPeerRequests: boolean
  /** Set if `exactly.once.source.support` is `preparing` or `enabled`. */
  readonly fencingWriter: FencingWriter | undefined
}

export function workerBase(options: BaseOptions, given: Platform, shared?: Client): WorkerBase {
  const entries = definedEntries(options.properties)
  const providers = nodeConfigProviders(entries)
  const properties = Object.fromEntries(providers.resolve(entries, 'operator').texts)
  const loggers = new Loggers(given.logger, given.clock, options.logLevel ?? 'info')
  const platform = { ...given, logger: loggers.named(RUNTIME_LOGGER) }
  const plugins = new Plugins(options.plugins, options.pluginFiles)
  for (const { setting, message } of findUnusedConverterSettings(plugins, properties))
    platform.logger.warn({ setting, warning: message }, "a worker's setting needs attention")
  return {
    ...options,
    properties,
    config: parseConfig(workerSettings, properties),
    platform,
    plugins,
    clients: new Clients({ properties, connection: options.connection, shared, platform }),
    secrets: new Secrets(providers, plugins),
    loggers,
  }
}

export function isExactlyOnce({ distributed }: Pick<WorkerParts, 'distributed'>): boolean {
  return distributed?.['exactly.once.source.support'].toLowerCase() === 'enabled'
}

export function transactionalIdOf({ distributed }: WorkerParts, connector: string, task: number): string {
  return `${distributed?.['group.id']}-${connector}-${task}`
}

export function contextOf(
  { plugins, loggers, platform }: WorkerBase,
  { properties, secrets }: Resolved,
  signal: AbortSignal,
): ConnectorContext {
  const connectorName = properties.name ?? ''
  const named = loggers.named(plugins.connectorOf(properties).className).child({ connector: connectorName })
  const logger = redactingLogger(named, secrets)
  return { connectorName, properties, logger, platform: { ...platform, logger }, signal }
}

const CONNECTOR_CALL_MS = 60_000

/** Calls a connector on behalf of a request. A call that hangs or throws asynchronously fails only that request. */
export function callConnector<T>(
  base: WorkerBase,
  resolved: Resolved,
  ask: (context: ConnectorContext) => Promise<T>,
): Promise<T> {
  const done = new AbortController()
  const answer = new Promise<T>((resolve, reject) => {
    const run = () => void ask(contextOf(base, resolved, done.signal)).then(resolve, reject)
    if (base.guard === undefined) run()
    else base.guard(reject, run)
  })
  return within(base.platform.clock, { timeoutMs: CONNECTOR_CALL_MS, what: 'the connector' }, answer).finally(() =>
    done.abort(),
  )
}
