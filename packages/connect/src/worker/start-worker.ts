import type { MetricRegistry, Platform } from '@ottla/platform'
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

export interface WorkerOptions extends BaseOptions {
  /** If left out: distributed where `group.id` is set and `offset.storage.file.filename` is not. */
  readonly mode?: 'standalone' | 'distributed' | undefined
  /** The real one, without a log, if left out. */
  readonly platform?: Platform | undefined
  /** False starts no REST API. Each worker then writes its task configs itself, as it cannot reach the leader. */
  readonly rest?: boolean
  /**
   * Runs before each request of a user to the REST API, after the check of `rest.basic.auth.file`. It rejects the request by throwing an
   * `HttpError`.
   */
  readonly authenticate?: Authenticate | undefined
  /** Serves `GET /metrics` with the text that it makes. */
  readonly exposeMetrics?: (metrics: MetricRegistry) => Promise<string>
}

export interface RunningWorker extends AsyncDisposable {
  readonly herder: Herder
  /** The advertised address of the REST API, without a slash at its end. */
  readonly url: string
  /** Resolves with the cause if the group refuses the worker for good. The worker then stops by itself. */
  readonly failed: Promise<unknown>
  /** The worker's metrics at this moment. */
  metrics(): MetricRegistry
  /** Commits what the tasks have done, and leaves the group. */
  stop(): Promise<void>
}

/**
 * Starts a worker, and resolves when it takes requests. A standalone worker without an offset file keeps offsets in memory.
 *
 *     await using worker = await startWorker({ plugins: [mySink], properties: { 'bootstrap.servers': broker, ...converters } })
 *     await worker.herder.putConnector('orders', { 'connector.class': 'MySink', topics: 'orders' })
 */
export async function startWorker(options: WorkerOptions): Promise<RunningWorker> {
  const base = workerBase(options, options.platform ?? defaultPlatform())
  checkConverters(base)
  const shutdown = new Shutdown(base.platform)
  const stop = () => shutdown.run()
  let onFailed!: (error: unknown) => void
  const failed = new Promise<unknown>((resolve) => {
    onFailed = resolve
  })
  void failed.then(stop)
  try {
    const refused = failed.then((error) => Promise.reject(error))
    const { herder, url } = await Promise.race([start(base, { ...options, shutdown, onFailed }), refused])
    return { herder, url, failed, metrics: () => collectMetrics(herder), stop, [Symbol.asyncDispose]: stop }
  } catch (error) {
    await stop()
    throw error
  }
}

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
  // It listens first: the port is part of the worker's name, and `/health` answers during the start.
  const rest =
    options.rest === false ? undefined : await RestServer.start(base, { isDistributed, exposeMetrics, authenticate })
  if (rest !== undefined) shutdown.add('REST API', () => rest.stop())
  const url = rest?.url ?? `none://${properties['client.id'] ?? `worker-${platform.random.integer(2 ** 32)}`}`
  const workerId = url.replace(/^\w+:\/\//, '')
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
