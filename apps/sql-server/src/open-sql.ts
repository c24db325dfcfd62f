import { hostname } from 'node:os'
import { readKeystore } from '@ottla/app-kit/confluent-settings'
import { addressOf, listenFailureOf, reachableAddressOf } from '@ottla/app-kit/listen-address'
import { createProcessLogger } from '@ottla/app-kit/log-level'
import { withLoginSources } from '@ottla/app-kit/registry-settings'
import type { RunningServer } from '@ottla/app-kit/running-server'
import { readTextFile } from '@ottla/app-kit/text-file'
import { readTlsFiles } from '@ottla/app-kit/tls-files'
import { InputError, UsageError } from '@ottla/app-kit/user-errors'
import { MetricRegistry, NetworkError } from '@ottla/platform'
import { exposeMetrics, NodeClock, NodeDisk, NodeNetwork, NodeRandom } from '@ottla/platform/node'
import { type RegistryClient, serdeOptions } from '@ottla/serdes'
import { FunctionCatalog, loadUserFunctions, SqlError } from '@ottla/sql'
import {
  connectService,
  ServiceError,
  SqlServer,
  type SqlServerOptions,
  SqlService,
  StatementError,
} from '@ottla/sql/server'
import type { AppSettings } from './app-settings.ts'

type Retry = <T>(attempt: () => Promise<T>) => Promise<T>

/** Starts a server on the real platform. `retry` repeats the part of the start that needs Kafka. */
export async function openSql(app: AppSettings, retry: Retry = (attempt) => attempt()): Promise<RunningServer> {
  const { settings } = app.server
  const logger = createProcessLogger()
  if (settings.ignored.length > 0) logger.warn({ settings: settings.ignored }, 'the SQL server ignores some settings')
  const metrics = new MetricRegistry()
  const platform = {
    clock: new NodeClock(),
    network: new NodeNetwork({ logger }),
    random: new NodeRandom(),
    disk: new NodeDisk(),
    logger,
    metrics,
  }
  const tls = readTlsFiles(app.tlsFiles) ?? (app.keystore && (await readKeystore(app.keystore)))
  const functions = await loadFunctions(settings.get('ksql.functions.modules'))
  const registry = openRegistry(app.registry)
  const options = { ...app.server, hostName: app.server.hostName ?? hostname(), platform, tls, functions, registry }
  const file = settings.get('ksql.queries.file')
  const server = await retry(() => (file === undefined ? serve(options) : runHeadless(options, file))).catch(
    (cause: unknown) => {
      registry?.close()
      if (cause instanceof StatementError)
        throw new InputError(`${file ?? 'a statement failed'}: ${cause.message}`, { cause })
      if (cause instanceof NetworkError)
        throw new InputError(`cannot listen on ${addressOf(cause.host, cause.port)}: ${listenFailureOf(cause)}`, {
          cause,
        })
      if (cause instanceof SqlError) throw new UsageError(cause.message, { cause })
      throw cause instanceof ServiceError ? new InputError(cause.message, { cause }) : cause
    },
  )
  return {
    url: server.url,
    exposeMetrics: async () => (await exposeMetrics(metrics)).body,
    async stop() {
      await server.stop()
      registry?.close()
    },
  }
}

async function serve(options: SqlServerOptions): Promise<RunningServer> {
  const server = await SqlServer.start(options)
  return {
    url: `${options.tls === undefined ? 'http' : 'https'}://${reachableAddressOf(server.listeners[0]!)}`,
    stop: () => server.stop(),
  }
}

async function runHeadless(
  { settings, platform, registry, functions }: SqlServerOptions,
  file: string,
): Promise<RunningServer> {
  const statements = readTextFile(file).text
  const client = await connectService(settings, platform)
  try {
    const { logger, metrics } = platform
    const service = await SqlService.start({ client, settings, logger, metrics, registry, functions }, { statements })
    // Without a listener, nothing would keep the process alive while all queries wait for a restart.
    const keepAlive = setInterval(() => undefined, 3_600_000)
    const stop = () =>
      service
        .stop()
        .then(() => client.close())
        .finally(() => clearInterval(keepAlive))
    return { url: `${file} (headless)`, stop }
  } catch (error) {
    await client.close()
    throw error
  }
}

async function loadFunctions(modules: readonly string[]): Promise<FunctionCatalog> {
  try {
    return new FunctionCatalog(await loadUserFunctions(modules))
  } catch (cause) {
    throw new UsageError(`ksql.functions.modules: ${(cause as Error).message}`, { cause })
  }
}

function openRegistry(settings: ReadonlyMap<string, string>): RegistryClient | undefined {
  if (!settings.get('schema.registry.url')?.trim()) return undefined
  try {
    return serdeOptions(withLoginSources(settings)).registry
  } catch (cause) {
    throw cause instanceof TypeError ? new UsageError(cause.message, { cause }) : cause
  }
}
