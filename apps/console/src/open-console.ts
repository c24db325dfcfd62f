import { addressOf, listenFailureOf, reachableAddressOf } from '@ottla/app-kit/listen-address'
import { createProcessLogger } from '@ottla/app-kit/log-level'
import { isRegistrySetting, withLoginSources } from '@ottla/app-kit/registry-settings'
import type { RunningServer } from '@ottla/app-kit/running-server'
import { readTlsFiles } from '@ottla/app-kit/tls-files'
import { InputError, UsageError } from '@ottla/app-kit/user-errors'
import { type ClientOptions, settingsByOwner } from '@ottla/client'
import {
  type ClusterOptions,
  type ConsoleOptions,
  type Credentials,
  isProtectedUrl,
  type SignInOptions,
  startConsole,
} from '@ottla/console'
import { type Endpoint, isLoopback, NetworkError } from '@ottla/platform'
import { NodeClock, NodeDisk, NodeRandom } from '@ottla/platform/node'
import { serdeOptions } from '@ottla/serdes'
import { listUnknownSettings, readOtherClusters } from './cluster-settings.ts'
import type { ConsoleFlags } from './console-flags.ts'

/** The bundled web page, which the build inlines here. */
declare const OTTLA_CONSOLE_FILES: string

type Settings = Readonly<Record<string, string>>

export interface ConsolePlace {
  readonly listener: Endpoint
  /** Client settings under Kafka's names, with `bootstrap.servers`. */
  readonly settings: Settings
  /** The SASL mechanisms that the brokers accept, if known. */
  readonly saslMechanisms?: readonly string[]
}

const PASSWORD_MECHANISMS = ['SCRAM-SHA-512', 'SCRAM-SHA-256', 'PLAIN'] as const

/** Starts a console with the given flags and client settings. */
export async function openConsole(place: ConsolePlace, flags: ConsoleFlags): Promise<RunningServer> {
  const { listener } = place
  const logger = createProcessLogger()
  const tls = readTlsFiles(flags)
  const oidcClientSecret = flags.oidcClientSecret ?? process.env.OTTLA_CONSOLE_OIDC_CLIENT_SECRET
  const first = buildClusterOptions(place, { ...flags, ...(oidcClientSecret !== undefined && { oidcClientSecret }) })
  const otherClusters = readOtherClusters(flags).map((other) => {
    const unknown = listUnknownSettings(Object.entries(other.settings))
    if (unknown.length > 0) logger.warn({ cluster: other.name, settings: unknown }, 'unknown settings are ignored')
    try {
      return { ...buildClusterOptions(other, other.flags), clusterName: other.name }
    } catch (cause) {
      throw cause instanceof UsageError ? new UsageError(`cluster ${other.name}: ${cause.message}`, { cause }) : cause
    }
  })
  const running = await startConsole({
    ...first,
    otherClusters,
    listener,
    tls,
    publicUrl: flags.publicUrl,
    files: JSON.parse(OTTLA_CONSOLE_FILES),
    platform: { clock: new NodeClock(), random: new NodeRandom(), disk: new NodeDisk(), logger },
  }).catch((cause: unknown) => {
    if (!(cause instanceof NetworkError)) throw cause
    throw new InputError(`cannot listen on ${addressOf(listener.host, listener.port)}: ${listenFailureOf(cause)}`, {
      cause,
    })
  })
  if (!isLoopback(listener.host) || flags.publicUrl !== undefined) {
    const isEncrypted = tls !== undefined || flags.publicUrl?.startsWith('https:')
    for (const { signIn, clusterName: cluster } of [first, ...otherClusters]) {
      if (signIn === undefined) logger.warn({ cluster }, 'the console has no sign-in: every visitor can read messages')
      else if (!isEncrypted) logger.warn({ cluster }, 'the console has no TLS: passwords travel unencrypted')
    }
  }
  return { url: `http${tls ? 's' : ''}://${reachableAddressOf(running.listener)}`, stop: running.stop }
}

function buildClusterOptions(place: Omit<ConsolePlace, 'listener'>, flags: ConsoleFlags): ClusterOptions {
  const { settings } = place
  const signIn = signInOf(place, flags)
  checkUrls(flags)
  const registryUrl = flags.registry ?? settings['schema.registry.url']
  return {
    clusterName: flags.clusterName,
    signIn,
    kafka: clientOptionsOf(settings, (name) => signIn === undefined || !name.startsWith('sasl.')),
    isReadOnly: flags.readOnly ? true : flags.allowChanges ? false : undefined,
    masks: flags.mask?.split(',').filter((rule) => rule.trim() !== ''),
    allowsSecretTopics: flags.allowSecretTopics,
    openRegistry: registryUrl === undefined ? undefined : registryOpener(registryUrl, settings),
    connectUrl: flags.connect,
    sqlUrl: flags.sql,
    tablesUrl: flags.tables,
    historyFile: flags.history,
  }
}

function checkUrls({ publicUrl, registry, connect, sql, tables, oidcIssuer }: ConsoleFlags): void {
  for (const [flag, url] of Object.entries({
    'public-url': publicUrl,
    registry: registry?.split(',')[0],
    connect,
    sql,
    tables,
  })) {
    if (url !== undefined && !(/^https?:\/\//.test(url) && URL.canParse(url))) {
      throw new UsageError(`--${flag}: '${url}' is not a valid address with http:// or https://`)
    }
  }
  if (publicUrl !== undefined && new URL(publicUrl).pathname !== '/') {
    throw new UsageError('--public-url must not have a path: the console needs a host or a port of its own')
  }
  if (oidcIssuer !== undefined && !isProtectedUrl(oidcIssuer)) {
    throw new UsageError(`--oidc-issuer: '${oidcIssuer}' is not a valid address with https://`)
  }
}

/**
 * Returns the console's sign-in options. With SASL, each user signs in, and the credentials in the client settings are
 * used only to record chart history. Visitors share those credentials only with `--shared-login`.
 */
function signInOf(
  { settings, saslMechanisms }: Omit<ConsolePlace, 'listener'>,
  flags: ConsoleFlags,
): SignInOptions | undefined {
  const { oidcIssuer: issuer, oidcClientId: clientId, oidcScope: scope, sharedLogin } = flags
  const isSasl = /^SASL_/i.test(settings['security.protocol']?.trim() ?? '')
  const has = (pattern: RegExp) => Object.keys(settings).some((name) => pattern.test(name))
  if ((issuer === undefined) !== (clientId === undefined))
    throw new UsageError('--oidc-issuer and --oidc-client-id must be used together')
  if (issuer !== undefined && (!isSasl || sharedLogin)) {
    throw new UsageError('--oidc-issuer needs brokers with SASL, and cannot be used with --shared-login')
  }
  const sharing = '--shared-login (OTTLA_CONSOLE_SHARED_LOGIN=true) lets every visitor act with the client settings'
  if (!isSasl && !sharedLogin && has(/^ssl\.keystore\./)) {
    throw new UsageError(`users cannot sign in without SASL, and the settings have a client certificate; ${sharing}`)
  }
  if (!isSasl || sharedLogin) return undefined
  const named = settings['sasl.mechanism']?.trim().toUpperCase()
  const offered = saslMechanisms ?? (named === undefined ? PASSWORD_MECHANISMS : [named])
  const mechanisms = PASSWORD_MECHANISMS.filter((mechanism) => offered.includes(mechanism))
  if (mechanisms.length === 0 && issuer === undefined) {
    throw new UsageError(`users cannot sign in with ${offered.join(', ')} and no --oidc-issuer; ${sharing}`)
  }
  const clientSecret = flags.oidcClientSecret
  return {
    mechanisms,
    oidc: issuer && clientId ? { issuer, clientId, clientSecret, scope, parameters: flags.oidcParameters } : undefined,
    recorder: has(/^sasl\.(jaas\.config|oauthbearer\.)/) ? clientOptionsOf(settings, () => true) : undefined,
  }
}

function clientOptionsOf(settings: Settings, isKept: (name: string) => boolean): ClientOptions {
  return settingsByOwner(Object.entries(settings).filter(([name]) => isKept(name) && !isRegistrySetting(name))).client
}

/**
 * Returns a factory for registry clients. A signed-in user's client has that user's credentials, never those from the
 * settings.
 */
function registryOpener(url: string, settings: Settings): ConsoleOptions['openRegistry'] {
  const settingsFor = (credentials: Credentials | undefined) => {
    if (credentials === undefined) return Object.entries(settings)
    const trust = Object.entries(settings).filter(([name]) => name.startsWith('schema.registry.ssl.truststore.'))
    const login: [string, string] =
      'token' in credentials
        ? ['bearer.auth.token', credentials.token]
        : ['basic.auth.user.info', `${credentials.username}:${credentials.password}`]
    return [...trust, login]
  }
  return (credentials) =>
    serdeOptions({
      ...withLoginSources(new Map(settingsFor(credentials))),
      'schema.registry.url': url,
      'max.retries': 0,
    }).registry
}
