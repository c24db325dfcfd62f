import { ORIGINS_SETTING } from '@ottla/app-kit/allowed-origins'
import { LOCAL_BROKER } from '@ottla/app-kit/cluster-access'
import { callerRestrictions, KEYSTORE_SETTING, rejectRestrictions } from '@ottla/app-kit/confluent-settings'
import { takeOptions } from '@ottla/app-kit/given-settings'
import { parseListenAddress } from '@ottla/app-kit/listen-address'
import type { TlsFiles } from '@ottla/app-kit/tls-files'
import { UsageError } from '@ottla/app-kit/user-errors'
import { splitList } from '@ottla/platform'
import { SqlError } from '@ottla/sql'
import { type SqlServerOptions, SqlSettings } from '@ottla/sql/server'

type Settings = ReadonlyMap<string, string>

export interface AppSettings {
  readonly server: Omit<SqlServerOptions, 'platform' | 'registry' | 'functions' | 'tls'>
  /** The registry's settings, under the names of Confluent's clients. */
  readonly registry: Settings
  readonly tlsFiles: TlsFiles
  /** The `ssl.*` settings, if the listeners use `https`. */
  readonly keystore: Settings | undefined
}

const REGISTRY_PREFIX = 'ksql.schema.registry.'

/** The settings that restrict access to ksqlDB, each with its unrestricted value. Ignoring one would let in the callers that it excludes. */
const restrictions: Settings = new Map([
  ...callerRestrictions,
  ['ksql.internal.ssl.client.authentication', 'none'],
  ['ksql.authentication.plugin.class', ''],
  ['ksql.security.extension.class', ''],
  ['ksql.resource.extension.class', ''],
])

/** Sorts the settings of a `ksql-server.properties` into those of the listeners, the registry and the service. */
export function parseAppSettings(given: Settings): AppSettings {
  rejectRestrictions(
    given,
    restrictions,
    "this server does not support. Here each caller logs in as a Kafka user and the brokers' ACLs apply",
  )
  const rest = new Map(given)
  const take = (matches: (name: string) => boolean) =>
    new Map([...rest].filter(([name]) => matches(name) && rest.delete(name)))
  const { sharedLogin, allowHost, ...tlsFiles } = takeOptions(rest, {
    sharedLogin: 'boolean',
    allowHost: 'list',
    tlsCertificate: 'string',
    tlsKey: 'string',
  })
  const own = take((name) => ['listeners', 'host.name', ORIGINS_SETTING].includes(name) || restrictions.has(name))
  const registry = new Map(
    [...take((name) => name.startsWith(REGISTRY_PREFIX))].map(([name, value]) => [name.slice('ksql.'.length), value]),
  )
  const { listeners, isHttps } = parseListeners(own.get('listeners'))
  // As in ksqlDB, the listener and the Kafka client share these settings.
  const keystore = isHttps ? new Map([...rest].filter(([name]) => KEYSTORE_SETTING.test(name))) : undefined
  if (!/SSL$/i.test((rest.get('security.protocol') ?? rest.get('ksql.streams.security.protocol') ?? '').trim())) {
    for (const name of keystore?.keys() ?? []) rest.delete(name)
  }
  // Confluent's files may have a protocol prefix on each address.
  const servers = (rest.get('ksql.streams.bootstrap.servers') ?? rest.get('bootstrap.servers') ?? LOCAL_BROKER).replace(
    /\w+:\/\//g,
    '',
  )
  take((name) => name === 'ksql.streams.bootstrap.servers')
  const settings = explainSqlError(() => SqlSettings.parse(rest.set('bootstrap.servers', servers)))
  const allowedOrigins = splitList(own.get(ORIGINS_SETTING))
  const server = {
    settings,
    listeners,
    allowedOrigins,
    allowedHosts: allowHost,
    sharesLogin: sharedLogin,
    hostName: own.get('host.name')?.trim() || undefined,
  }
  return { server, registry, tlsFiles, keystore }
}

function parseListeners(
  text = 'http://127.0.0.1:8088',
): Pick<SqlServerOptions, 'listeners'> & { readonly isHttps: boolean } {
  const urls = splitList(text)
  const listeners = urls.flatMap((url) => parseListenAddress(/^https?:\/\/(.*?)\/?$/i.exec(url)?.[1] ?? '') ?? [])
  const httpsCount = urls.filter((url) => /^https:/i.test(url)).length
  if (urls.length === 0 || listeners.length < urls.length)
    throw new UsageError(`listeners=${text}: expected addresses such as http://0.0.0.0:8088`)
  if (httpsCount > 0 && httpsCount < urls.length)
    throw new UsageError(`listeners=${text}: use either http or https for all addresses`)
  return { listeners, isHttps: httpsCount > 0 }
}

function explainSqlError<T>(parse: () => T): T {
  try {
    return parse()
  } catch (cause) {
    throw cause instanceof SqlError ? new UsageError(cause.message, { cause }) : cause
  }
}
