import type { Clock, Logger } from '@ottla/platform'
import type { KerberosIdentity } from '../kerberos/gss-context.ts'
import { SecurityConfigError } from '../security-config-error.ts'
import { type JaasLogin, parseJaasConfig } from './jaas-config.ts'
import { unsecuredToken } from './json-web-token.ts'
import {
  fileTokens,
  type JwtSettings,
  jwtBearerOf,
  retrieverOf,
  type TokenFiles,
  usesClientAssertion,
} from './jwt-settings.ts'
import { isMskIamHandler, mskIamLoginOf } from './msk-iam-settings.ts'
import type { TokenProvider } from './oauth-bearer.ts'
import type { SaslOptions } from './sasl-options.ts'
import { type ScramName, scramNames } from './scram-keys.ts'

/** Kafka's SASL settings, with their names in camelCase. */
export interface SaslSettings extends JwtSettings {
  readonly saslMechanism: string | undefined
  readonly saslJaasConfig: string | undefined
  readonly saslLoginCallbackHandlerClass?: string | undefined
  readonly saslClientCallbackHandlerClass?: string | undefined
  readonly saslKerberosServiceName?: string | undefined
  readonly saslOauthbearerClientCredentialsClientId: string | undefined
  readonly saslOauthbearerClientCredentialsClientSecret: string | undefined
  readonly saslOauthbearerHeaderUrlencode: boolean
}

/**
 * Converts a Java client's SASL settings to `SaslOptions`. The login module is not run; its options are interpreted.
 * Throws a `SecurityConfigError` for features that only Java supports.
 */
export function saslOptionsOf(
  settings: SaslSettings,
  clock: Clock,
  files: TokenFiles = noFiles,
  logger?: Pick<Logger, 'warn'>,
): SaslOptions {
  const { saslJaasConfig } = settings
  const login = saslJaasConfig === undefined ? undefined : parseJaasConfig(saslJaasConfig)
  return saslOptionsFor(login, settings, { clock, files, logger })
}

interface SettingsWorld {
  readonly clock: Clock
  readonly files: TokenFiles
  readonly logger?: Pick<Logger, 'warn'> | undefined
}

/** Like `saslOptionsOf`, for a login module that is already parsed. */
export function saslOptionsFor(
  login: JaasLogin | undefined,
  settings: SaslSettings,
  { clock, files, logger }: SettingsWorld,
): SaslOptions {
  const mechanism = settings.saslMechanism
  if (mechanism === undefined) {
    throw new SecurityConfigError('sasl.mechanism is missing: PLAIN, SCRAM-SHA-256, SCRAM-SHA-512 or OAUTHBEARER')
  }
  const name = mechanism.toUpperCase()
  const options = login?.options ?? new Map<string, string>()
  const handlers = [settings.saslLoginCallbackHandlerClass, settings.saslClientCallbackHandlerClass]
  if (name === 'AWS_MSK_IAM' || (name === 'OAUTHBEARER' && handlers.some(isMskIamHandler))) {
    return { mechanism: 'AWS_MSK_IAM', ...mskIamLoginOf(options, logger), timeoutMs: settings.saslLoginReadTimeoutMs }
  }
  if (name === 'OAUTHBEARER') return tokenOptions(settings, options, { clock, files })
  if (name === 'GSSAPI') {
    const serviceName = settings.saslKerberosServiceName ?? login?.options.get('serviceName')
    if (serviceName !== undefined) return { mechanism: name, serviceName, ...kerberosIdentityOf(login?.options) }
    throw new SecurityConfigError('GSSAPI needs sasl.kerberos.service.name, often kafka')
  }
  // Pass an unknown mechanism on: `saslMechanism` rejects it and lists the supported ones.
  if (name !== 'PLAIN' && !scramNames.some((one) => one === name)) return { mechanism: name } as SaslOptions
  if (login === undefined) {
    throw new SecurityConfigError(
      `${name} needs a login: sasl.jaas.config=${classFor(name)} required username="..." password="...";`,
    )
  }
  return passwordOptions(name, login)
}

function passwordOptions(name: string, { loginModule, options }: JaasLogin): SaslOptions {
  const username = options.get('username')
  const password = options.get('password')
  if (username === undefined || password === undefined) {
    const missing = username === undefined ? 'username' : 'password'
    throw new SecurityConfigError(`sasl.jaas.config has no ${missing} for ${loginModule}`)
  }
  const isToken = options.get('tokenauth')?.toLowerCase() === 'true'
  return { mechanism: name as ScramName, username, password, isToken }
}

function classFor(name: string): string {
  const [folder, prefix] = name === 'PLAIN' ? ['plain', 'Plain'] : ['scram', 'Scram']
  return `org.apache.kafka.common.security.${folder}.${prefix}LoginModule`
}

function tokenOptions(
  settings: SaslSettings,
  options: ReadonlyMap<string, string>,
  { clock, files }: SettingsWorld,
): SaslOptions {
  const extensions = withPrefix(options, 'extension_')
  const login = {
    mechanism: 'OAUTHBEARER',
    ...(extensions.length > 0 && { extensions: Object.fromEntries(extensions) }),
  } as const
  const tokenEndpointUrl = settings.saslOauthbearerTokenEndpointUrl
  if (tokenEndpointUrl === undefined) {
    if (withPrefix(options, 'unsecuredLogin').length > 0) return { ...login, token: unsecuredTokens(options, clock) }
    const handler = settings.saslLoginCallbackHandlerClass
    const isForeign = handler !== undefined && !handler.startsWith('org.apache.kafka.')
    throw new SecurityConfigError(
      `${isForeign ? `${handler} is a Java class, which this client cannot run. ` : ''}` +
        'OAUTHBEARER needs sasl.oauthbearer.token.endpoint.url with the id and the secret of a client; ' +
        'an application can supply its own tokens: sasl: { mechanism, token }',
    )
  }
  const retriever = retrieverOf(settings)
  if (retriever === 'FileJwtRetriever') return { ...login, token: fileTokens(tokenEndpointUrl, files) }
  if (retriever === 'JwtBearerJwtRetriever') return { ...login, ...jwtBearerOf(tokenEndpointUrl, settings, files) }
  const clientSecret = settings.saslOauthbearerClientCredentialsClientSecret ?? options.get('clientSecret') ?? ''
  const client = {
    ...login,
    tokenEndpointUrl,
    clientId: settings.saslOauthbearerClientCredentialsClientId ?? options.get('clientId') ?? '',
    scope: settings.saslOauthbearerScope ?? options.get('scope'),
    timeoutMs: settings.saslLoginReadTimeoutMs,
  }
  if (usesClientAssertion(settings, clientSecret !== '')) {
    return { ...client, clientAssertion: jwtBearerOf(tokenEndpointUrl, settings, files).assertion }
  }
  return { ...client, clientSecret, isHeaderUrlEncoded: settings.saslOauthbearerHeaderUrlencode }
}

/** The options whose names start with the prefix, without the prefix. */
function withPrefix(options: ReadonlyMap<string, string>, prefix: string): (readonly [string, string])[] {
  return [...options].flatMap(([name, text]) =>
    name.startsWith(prefix) ? [[name.slice(prefix.length), text] as const] : [],
  )
}

/** Returns a provider of unsigned tokens, configured by the options of Kafka's unsecured login module. */
function unsecuredTokens(options: ReadonlyMap<string, string>, clock: Clock): TokenProvider {
  const named = (prefix: string) => withPrefix(options, prefix)
  const listOf = (text: string) => (/^\w/.test(text) ? [text] : text.slice(1).split(text.slice(0, 1)))
  const extensions = Object.fromEntries(named('unsecuredLoginExtension_'))
  const claims = Object.fromEntries<unknown>([
    ...named('unsecuredLoginStringClaim_'),
    ...named('unsecuredLoginNumberClaim_').map(([name, text]) => [name, Number(text)] as const),
    ...named('unsecuredLoginListClaim_').map(([name, text]) => [name, listOf(text)] as const),
  ])
  const lifeSeconds = Number(options.get('unsecuredLoginLifetimeSeconds') ?? 3_600)
  return () => {
    const iat = clock.now() / 1_000
    return { value: unsecuredToken({ iat, exp: iat + lifeSeconds, ...claims }), extensions }
  }
}

const noFiles: TokenFiles = {
  readFile: async () => {
    throw new Error('files cannot be read here')
  },
}

/** Reads the principal and keytab from the options of Java's Krb5LoginModule. */
export function kerberosIdentityOf(options: ReadonlyMap<string, string> = new Map()): KerberosIdentity {
  const usesKeytab = options.get('useKeyTab')?.toLowerCase() === 'true'
  return { principal: options.get('principal'), keytab: usesKeytab ? options.get('keyTab') : undefined }
}
