import { connect } from '@ottla/client'
import { clientDefaults } from '@ottla/client/internal/defaults'
import { ConfigError } from '@ottla/connect-data'
import type { MetricRegistry, Platform } from '@ottla/platform'
import { defaultValues, parseDefaultsName } from '@ottla/platform/internal/defaults'
import { defaultPlatform } from '../define/context.ts'
import type { Authenticate } from '../rest/mount-routes.ts'
import { RestServer } from '../rest/rest-server.ts'
import { BUILT_IN_VERSION, knownPlugin } from '../runtime/plugins.ts'
import { openOffsetFile } from '../storage/offset-file.ts'
import { TextOffsetStore } from '../storage/offset-store.ts'
import { distributedHerder, parseDistributed } from './distributed.ts'
import type { Herder } from './herder.ts'
import { collectMetrics } from './metrics.ts'
import { Shutdown } from './shutdown.ts'
import { standaloneHerder } from './standalone.ts'
import { type BaseOptions, type WorkerBase, workerBase } from './worker-parts.ts'

/** Options for `startWorker`. */
export interface WorkerOptions extends BaseOptions {
  /**
   * Defaults to distributed if `group.id` is set and `offset.storage.file.filename` is not, and otherwise to
   * standalone.
   */
  readonly mode?: 'standalone' | 'distributed' | undefined
  /** Defaults to the real platform with logging disabled. */
  readonly platform?: Platform | undefined
  /**
   * Set to false to start no REST API. Each worker then writes its task configs itself, because it cannot reach the
   * leader.
   */
  readonly rest?: boolean
  /**
   * Runs before each user request to the REST API, after the `rest.basic.auth.file` check. It rejects the request by
   * throwing an `HttpError`.
   */
  readonly authenticate?: Authenticate | undefined
  /** How long to wait for a broker at the start. With the safe defaults there is no limit, and otherwise it is 0. */
  readonly waitForBrokerMs?: number | undefined
  /** Formats the metrics for `GET /metrics`. Without it, that route does not exist. */
  readonly exposeMetrics?: (metrics: MetricRegistry) => Promise<string>
}

/** A worker that `startWorker` has started. Manage its connectors through `herder`. */
export interface RunningWorker extends AsyncDisposable {
  readonly herder: Herder
  /** The advertised URL of the REST API, without a trailing slash. */
  readonly url: string
  /** Resolves with the error if the group permanently rejects the worker. The worker then stops itself. */
  readonly failed: Promise<unknown>
  /** Returns a snapshot of the worker's metrics. */
  metrics(): MetricRegistry
  /** Commits the tasks' progress and leaves the group. */
  stop(): Promise<void>
}

/**
 * Starts a worker, and resolves when it accepts requests. A standalone worker without an offset file keeps offsets in
 * memory.
 *
 * ```ts
 * await using worker = await startWorker({ plugins: [mySink], properties })
 * await worker.herder.putConnector('orders', { 'connector.class': 'MySink', topics: 'orders' })
 * ```
 */
export async function startWorker(options: WorkerOptions): Promise<RunningWorker> {
  const base = workerBase(options, options.platform ?? defaultPlatform())
  const files = base.config['plugin.watch'] ? options.pluginFiles : null
  if (files === undefined)
    throw new ConfigError('plugin.watch is true, but this worker was started without pluginFiles')
  checkConverters(base)
  const shutdown = new Shutdown(base.platform)
  const stop = () => shutdown.run()
  let onFailed!: (error: unknown) => void
  const failed = new Promise<unknown>((resolve) => {
    onFailed = resolve
  })
  void failed.then(stop)
  try {
    const rejected = failed.then((error) => Promise.reject(error))
    const { herder, url } = await Promise.race([start(base, { ...options, shutdown, onFailed }), rejected])
    if (files !== null) {
      const stopping = new AbortController()
      const watching = files.watch(base.platform.clock, stopping.signal, (plugins) =>
        herder.supervisor.replacePlugins(plugins),
      )
      shutdown.add('plug-in files', () => {
        stopping.abort()
        return watching
      })
    }
    return { herder, url, failed, metrics: () => collectMetrics(herder), stop, [Symbol.asyncDispose]: stop }
  } catch (error) {
    await stop()
    throw error
  }
}

/**
 * Infers a worker's mode: distributed if `group.id` is set and `offset.storage.file.filename` is not, and otherwise
 * standalone.
 */
export function modeOf(properties: WorkerOptions['properties']): 'standalone' | 'distributed' {
  return properties['group.id'] !== undefined && properties['offset.storage.file.filename'] === undefined
    ? 'distributed'
    : 'standalone'
}

async function start(
  base: WorkerBase,
  options: WorkerOptions & { readonly shutdown: Shutdown; readonly onFailed: (error: unknown) => void },
) {
  const { shutdown, onFailed, exposeMetrics, authenticate } = options
  const { properties, platform } = base
  const isDistributed = (options.mode ?? modeOf(properties)) === 'distributed'
  const distributed = isDistributed ? parseDistributed(properties) : undefined
  // Start listening first, because the port is part of the worker ID and `/health` must respond during startup.
  const rest =
    options.rest === false ? undefined : await RestServer.start(base, { isDistributed, exposeMetrics, authenticate })
  if (rest !== undefined) shutdown.add('REST API', () => rest.stop())
  const url = rest?.url ?? `none://${properties['client.id'] ?? `worker-${platform.random.integer(2 ** 32)}`}`
  const workerId = url.replace(/^\w+:\/\//, '')
  const ofTable = defaultValues(clientDefaults, parseDefaultsName(properties.defaults)).waitForBrokerMs
  const { waitForBrokerMs = Number(ofTable ?? 0) } = options
  if (waitForBrokerMs > 0) await (await connect({ ...base.clients.workerOptions, waitForBrokerMs })).close()
  const client = base.clients.ofWorker(properties['client.id'] ?? `connect-${workerId}`)
  shutdown.add('client', () => client.close())
  await client.metadata.refresh(await client.anyConnection(), [])
  const herder =
    distributed === undefined
      ? await startAlone(base, workerId, shutdown)
      : await distributedHerder(base, {
          distributed,
          client,
          workerId,
          url: `${url}/`,
          peers: rest?.peers,
          shutdown,
          onFailed,
        })
  rest?.serve({ herder, version: BUILT_IN_VERSION, clusterId: client.metadata.clusterId })
  return { herder, url }
}

function checkConverters({ config, plugins }: WorkerBase): void {
  for (const setting of ['key.converter', 'value.converter'] as const) {
    if (config[setting] !== null) knownPlugin(plugins.converters, setting, config[setting])
  }
  knownPlugin(plugins.headerConverters, 'header.converter', config['header.converter'])
}

async function startAlone(base: WorkerBase, workerId: string, shutdown: Shutdown): Promise<Herder> {
  const path = base.config['offset.storage.file.filename']
  const offsets =
    path === null ? new TextOffsetStore('', () => Promise.resolve()) : await openOffsetFile(path, base.platform)
  const herder = standaloneHerder(base, offsets, workerId)
  shutdown.add('tasks', () => herder.stop(), { isBounded: true })
  return herder
}
