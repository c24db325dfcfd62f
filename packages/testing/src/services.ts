import type { AnyPlugin, RunningWorker } from '@ottla/connect/worker'
import { type Platform, splitList } from '@ottla/platform'
import { HELPER_SETTINGS } from './helper-settings.ts'
import { LOOPBACK } from './machine/node-settings.ts'
import { type Settings, stringifySettings } from './options.ts'

/** Options of the Connect worker that `startPlatform` starts. */
export interface ConnectOptions {
  /** Connectors, transforms and converters in addition to the file and database connectors. */
  readonly plugins?: readonly AnyPlugin[]
  /** Worker settings, such as `plugin.path`. Keys and values are JSON without schemas by default. */
  readonly settings?: Settings
}

/** The schema registry of a test. */
export interface TestRegistry {
  /** The registry's URL, for `schema.registry.url`. */
  readonly url: string
}

/** The Connect worker of a test. */
export interface TestConnect {
  /** The URL of the worker's REST API. */
  readonly url: string
  /** Creates or updates a connector. Rejects with the worker's reason if the settings are invalid. */
  putConnector(name: string, settings: Settings): Promise<void>
}

interface Stoppable {
  stop(): Promise<void>
}

/** Starts a schema registry. Its module is imported lazily, because most tests need only a broker. */
export async function startRegistry(
  bootstrapServers: readonly string[],
  platform: Platform,
): Promise<TestRegistry & Stoppable> {
  const { loadRegistry, loadClient } = await import('./service-libraries.ts')
  const [{ SchemaRegistryServer }, { Client }] = await Promise.all([loadRegistry(), loadClient()])
  const { clock, logger } = platform
  const client = new Client({ ...HELPER_SETTINGS, bootstrapServers, platform })
  const release = () => client.cluster.close()
  try {
    const server = await SchemaRegistryServer.start({ client, listeners: [{ host: LOOPBACK, port: 0 }], clock, logger })
    return { url: `http://${LOOPBACK}:${server.listeners[0]!.port}`, stop: () => server.stop().finally(release) }
  } catch (error) {
    await release()
    throw error
  }
}

export async function startConnect(
  { plugins = [], settings }: ConnectOptions,
  around: { readonly bootstrap: string; readonly platform: Platform; readonly registryUrl: string | undefined },
): Promise<TestConnect & Stoppable> {
  const { loadConnect, loadDatabasePlugins } = await import('./service-libraries.ts')
  const [{ fileStreamSink, fileStreamSource, searchPlugins, startWorker }, { databasePlugins }] = await Promise.all([
    loadConnect(),
    loadDatabasePlugins(),
  ])
  const { bootstrap, platform, registryUrl } = around
  const converter = (part: string) => ({
    [`${part}.converter`]: 'org.apache.kafka.connect.json.JsonConverter',
    [`${part}.converter.schemas.enable`]: false,
    ...(registryUrl !== undefined && { [`${part}.converter.schema.registry.url`]: registryUrl }),
  })
  const properties = stringifySettings({
    'bootstrap.servers': bootstrap,
    listeners: `http://${LOOPBACK}:0`,
    'offset.flush.interval.ms': 200,
    ...converter('key'),
    ...converter('value'),
    ...settings,
  })
  const locations = await searchPlugins({ paths: splitList(properties['plugin.path']), from: process.cwd() })
  // A test should fail at the cause, and not at the connector that lacks its class.
  for (const { path, problem } of locations)
    if (problem !== undefined) throw new Error(`the plug-ins in ${path} cannot be loaded: ${problem}`)
  const worker: RunningWorker = await startWorker({
    platform,
    plugins: [
      fileStreamSource,
      fileStreamSink,
      ...databasePlugins,
      ...locations.flatMap((location) => location.plugins),
      ...plugins,
    ],
    properties,
  })
  return {
    url: worker.url,
    async putConnector(name, connector) {
      await worker.herder.putConnector(name, stringifySettings(connector))
    },
    stop: () => worker.stop(),
  }
}
