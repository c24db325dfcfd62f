import { fileURLToPath } from 'node:url'
import { type Disk, maskUrlPasswords } from '@ottla/platform'
import { SecurityConfigError } from '../security-config-error.ts'
import type { Assertion, JwtBearer } from './jwt-bearer.ts'
import type { TokenProvider } from './oauth-bearer.ts'

/** Kafka's settings for token retrieval, with their names in camelCase. */
export interface JwtSettings {
  readonly saslOauthbearerTokenEndpointUrl: string | undefined
  readonly saslOauthbearerScope: string | undefined
  readonly saslLoginReadTimeoutMs: number | undefined
  readonly saslOauthbearerJwtRetrieverClass?: string | undefined
  readonly saslOauthbearerAssertionFile?: string | undefined
  readonly saslOauthbearerAssertionAlgorithm?: string | undefined
  readonly saslOauthbearerAssertionPrivateKeyFile?: string | undefined
  readonly saslOauthbearerAssertionPrivateKeyPassphrase?: string | undefined
  readonly saslOauthbearerAssertionTemplateFile?: string | undefined
  readonly saslOauthbearerAssertionClaimIss?: string | undefined
  readonly saslOauthbearerAssertionClaimSub?: string | undefined
  readonly saslOauthbearerAssertionClaimAud?: string | undefined
  readonly saslOauthbearerAssertionClaimExpSeconds?: number | undefined
  readonly saslOauthbearerAssertionClaimNbfSeconds?: number | undefined
  readonly saslOauthbearerAssertionClaimJtiInclude?: boolean | undefined
}

export type TokenFiles = Pick<Disk, 'readFile'>

/** The supported token retrievers, named after Kafka's Java classes. */
const retrievers = ['DefaultJwtRetriever', 'ClientCredentialsJwtRetriever', 'FileJwtRetriever', 'JwtBearerJwtRetriever']

/**
 * Returns the configured retriever. The default reads a file if the endpoint is a file URL, and uses client credentials
 * otherwise.
 */
export function retrieverOf({ saslOauthbearerJwtRetrieverClass, ...settings }: JwtSettings): string {
  const name = (saslOauthbearerJwtRetrieverClass ?? 'DefaultJwtRetriever').replace(/^.*\./, '')
  if (!retrievers.includes(name)) {
    throw new SecurityConfigError(
      `sasl.oauthbearer.jwt.retriever.class: ${name} is a Java class that Ottla cannot load; expected one of ${retrievers.join(', ')}`,
    )
  }
  if (name !== 'DefaultJwtRetriever') return name
  const isFile = settings.saslOauthbearerTokenEndpointUrl?.toLowerCase().startsWith('file:')
  return isFile ? 'FileJwtRetriever' : 'ClientCredentialsJwtRetriever'
}

/** Returns a token provider that reads the token from a file at each login. Another program writes that file. */
export function fileTokens(url: string, files: TokenFiles): TokenProvider {
  if (!/^file:\/\//i.test(url)) {
    throw new SecurityConfigError(
      `sasl.oauthbearer.token.endpoint.url=${maskUrlPasswords(url)}: expected file:// and the path of a token`,
    )
  }
  const path = fileURLToPath(url)
  return () => textOf(path, 'sasl.oauthbearer.token.endpoint.url', files)
}

/**
 * Whether the OAuth `client_credentials` grant authenticates with a JWT assertion instead of a client secret. As in
 * Kafka, the order of precedence is an assertion file, then a private key with an issuer, then the secret.
 */
export function usesClientAssertion(settings: JwtSettings, hasSecret: boolean): boolean {
  if (settings.saslOauthbearerAssertionFile !== undefined) return true
  const hasKey = settings.saslOauthbearerAssertionPrivateKeyFile !== undefined
  const hasIssuer = settings.saslOauthbearerAssertionClaimIss !== undefined
  return hasSecret ? hasKey && hasIssuer : hasKey || hasIssuer
}

/**
 * Converts settings to JWT bearer options. Files are read for each token, so a key can be replaced without a restart.
 */
export function jwtBearerOf(tokenEndpointUrl: string, settings: JwtSettings, files: TokenFiles): JwtBearer {
  const {
    saslOauthbearerAssertionFile: assertionFile,
    saslOauthbearerAssertionPrivateKeyFile: keyFile,
    saslOauthbearerAssertionTemplateFile: templateFile,
    saslOauthbearerScope: scope,
    saslLoginReadTimeoutMs: timeoutMs,
  } = settings
  if (assertionFile === undefined && keyFile === undefined) {
    throw new SecurityConfigError(
      'an OAuth assertion needs sasl.oauthbearer.assertion.private.key.file, or sasl.oauthbearer.assertion.file',
    )
  }
  const assertion = async (): Promise<string | Assertion> => {
    if (assertionFile !== undefined) return textOf(assertionFile, 'sasl.oauthbearer.assertion.file', files)
    const privateKey = await textOf(keyFile!, 'sasl.oauthbearer.assertion.private.key.file', files)
    const template = templateFile === undefined ? {} : await templateIn(templateFile, settings, files)
    return {
      privateKey,
      passphrase: settings.saslOauthbearerAssertionPrivateKeyPassphrase,
      algorithm: (settings.saslOauthbearerAssertionAlgorithm ?? 'RS256').toUpperCase() as 'RS256' | 'ES256',
      issuer: settings.saslOauthbearerAssertionClaimIss,
      subject: settings.saslOauthbearerAssertionClaimSub,
      audience: settings.saslOauthbearerAssertionClaimAud,
      expirySeconds: settings.saslOauthbearerAssertionClaimExpSeconds,
      notBeforeSeconds: settings.saslOauthbearerAssertionClaimNbfSeconds,
      hasId: settings.saslOauthbearerAssertionClaimJtiInclude,
      ...template,
    }
  }
  return { tokenEndpointUrl, assertion, scope, timeoutMs }
}

/** Reads an assertion template: `{ "header": {...}, "payload": {...} }`, both of which are optional. */
async function templateIn(
  path: string,
  settings: JwtSettings,
  files: TokenFiles,
): Promise<Pick<Assertion, 'header' | 'claims'>> {
  const setting = 'sasl.oauthbearer.assertion.template.file'
  const text = await textOf(path, setting, files)
  try {
    const { header, payload } = JSON.parse(text)
    // As in Kafka, the fields that are computed for each assertion override the template.
    const { alg: _alg, typ: _typ, ...ownHeader } = header ?? {}
    const { iat: _iat, exp: _exp, nbf: _nbf, ...claims } = payload ?? {}
    if (settings.saslOauthbearerAssertionClaimJtiInclude === true) delete claims.jti
    return { header: ownHeader, claims }
  } catch (error) {
    throw new SecurityConfigError(`${setting}=${path} is not JSON with header and payload`, { cause: error })
  }
}

async function textOf(path: string, setting: string, files: TokenFiles): Promise<string> {
  try {
    return Buffer.from(await files.readFile(path))
      .toString()
      .trim()
  } catch (error) {
    throw new SecurityConfigError(`${setting}=${path} cannot be read: ${(error as Error).message}`, { cause: error })
  }
}
