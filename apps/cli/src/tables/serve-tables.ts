import { resolve } from 'node:path'
import { type ClusterAccess, LOCAL_BROKER } from '@ottla/app-kit/cluster-access'
import { limitHeapGrowth } from '@ottla/app-kit/heap-growth'
import { parseListenAddress, reachableAddressOf } from '@ottla/app-kit/listen-address'
import { createProcessLogger } from '@ottla/app-kit/log-level'
import { isRegistrySetting, omitRegistrySecrets, toConverterSettings } from '@ottla/app-kit/registry-settings'
import type { RunningServer } from '@ottla/app-kit/running-server'
import { readSettingsFile } from '@ottla/app-kit/settings-file'
import { readTlsFiles, type TlsFiles } from '@ottla/app-kit/tls-files'
import { InputError, UsageError } from '@ottla/app-kit/user-errors'
import { serveUntilStopped } from '@ottla/app-kit/wait-for-kafka'
import { settingsByOwner } from '@ottla/client'
import { MetricRegistry, NetworkError } from '@ottla/platform'
import { nodePlatform } from '@ottla/platform/node'
import { PermanentError, startTableServer, type TableServerOptions } from '@ottla/tables/server'

export interface ServeOptions extends ClusterAccess, TlsFiles {
  readonly warehouse?: string
  readonly connect: string
  readonly registry?: string
  readonly listen: string
  readonly sharedLogin?: boolean
  readonly allowOrigin?: string[]
  readonly allowHost?: string[]
}

export interface TablesPlan extends Omit<TableServerOptions, 'platform' | 'client'> {
  /** The settings of the Kafka client and of the registry's client. */
  readonly access: Readonly<Record<string, string>>
}

const WAREHOUSE = 'iceberg.catalog.warehouse'

/** Runs the table server until it receives a signal. */
export async function serveTables(file: string | undefined, options: ServeOptions): Promise<void> {
  const { warehouse, registry, bootstrapServer, connect, defaults } = options
  const read = (path: string | undefined) =>
    Object.fromEntries(path === undefined ? [] : readSettingsFile(path).entries)
  const listener = parseListenAddress(options.listen)
  if (listener === undefined) throw new UsageError(`--listen takes host:port, not ${options.listen}`)
  if (!/^https?:\/\//.test(connect) || !URL.canParse(connect))
    throw new UsageError('--connect takes an HTTP or HTTPS URL')
  if (file === undefined && warehouse === undefined)
    throw new UsageError('give --warehouse, or a file with iceberg.catalog.* settings')
  const plan: TablesPlan = {
    listener,
    connectUrl: connect,
    settings: { ...read(file), ...(warehouse && { [WAREHOUSE]: warehouse }), ...(defaults && { defaults }) },
    access: {
      'bootstrap.servers': LOCAL_BROKER,
      ...read(options.commandConfig),
      ...(bootstrapServer && { 'bootstrap.servers': bootstrapServer }),
      ...(registry && { 'schema.registry.url': registry }),
    },
    tls: readTlsFiles(options),
    sharesLogin: options.sharedLogin,
    allowedHosts: options.allowHost,
    allowedOrigins: options.allowOrigin,
  }
  const copied = omitRegistrySecrets(plan.access)
  const withheld = Object.keys(plan.access).filter(
    (name) => isRegistrySetting(name) && copied[name] !== plan.access[name],
  )
  if (withheld.length > 0) {
    createProcessLogger().warn(
      { settings: withheld },
      "the registry's secrets are not copied to connectors; set them and schema.registry.url on the Connect workers, with the prefixes key.converter. and value.converter.",
    )
  }
  limitHeapGrowth()
  const start = () =>
    openTables(plan).catch((cause: unknown) => {
      throw cause instanceof NetworkError
        ? new InputError(`${cause.message}; use --listen for another address`, { cause })
        : cause
    })
  await serveUntilStopped(
    plan.settings.defaults,
    start,
    ({ url }) => `Table server on ${url} for ${plan.access['bootstrap.servers']}`,
  )
}

/** Starts the table server on the real platform. */
export async function openTables({ access, ...plan }: TablesPlan): Promise<RunningServer> {
  // Connect shows a connector's settings to its callers, so the workers have the registry's login instead.
  const settings = { ...toConverterSettings(omitRegistrySecrets(access)), ...plan.settings }
  // The workers have other working directories.
  if (!settings['iceberg.catalog.uri'] && /^[^:]+$/.test(settings[WAREHOUSE] ?? ''))
    settings[WAREHOUSE] = resolve(settings[WAREHOUSE]!)
  const platform = nodePlatform({ logger: createProcessLogger(), metrics: new MetricRegistry() })
  const { client } = settingsByOwner(Object.entries(access))
  const server = await startTableServer({ ...plan, settings, client, platform }).catch((cause: unknown) => {
    throw cause instanceof PermanentError ? new UsageError(cause.message, { cause }) : cause
  })
  return { url: `${plan.tls ? 'https' : 'http'}://${reachableAddressOf(server.listener)}`, stop: () => server.stop() }
}
