import { type SaslOptions, SecurityConfigError, saslMechanism, saslOptionsOf, TlsSource } from '@ottla/security'
import type { ClientPlatform } from './client-platform.ts'
import type { ConfigOf } from './config/parse-settings.ts'
import type { securitySettings } from './config/security-settings.ts'
import type { ConnectionOptions } from './connection/connection.ts'
import { saslLogin } from './connection/sasl-login.ts'
import { ClientError } from './errors.ts'

/** Builds the TLS and authentication options of connections from the settings, the `sasl` option or `authenticate`. */
export function connectionSecurity(
  config: ConfigOf<typeof securitySettings>,
  given: { readonly sasl?: SaslOptions | undefined; readonly authenticate?: ConnectionOptions['authenticate'] },
  { clock, random, logger, disk = noFiles }: ClientPlatform,
): Pick<ConnectionOptions, 'tls' | 'authenticate'> {
  const [isSasl, isEncrypted] = [/^SASL_/, /SSL$/].map((pattern) => pattern.test(config.securityProtocol))
  if (given.sasl !== undefined && !isSasl) {
    throw new ClientError('invalid-config', 'sasl: set securityProtocol to SASL_SSL, or to SASL_PLAINTEXT without TLS')
  }
  try {
    const onUnreadable = (error: unknown) => logger?.warn({ error }, 'certificates have changed and cannot be used')
    const source = isEncrypted ? new TlsSource(config, disk, onUnreadable, clock) : undefined
    const login = () => {
      const mechanism = saslMechanism(given.sasl ?? saslOptionsOf(config, clock, disk, logger), {
        clock,
        random,
        fetch,
        logger,
      })
      return saslLogin(mechanism, random)
    }
    const authenticate = given.authenticate ?? (isSasl ? login() : undefined)
    return {
      ...(authenticate !== undefined && { authenticate }),
      ...(source !== undefined && { tls: () => source.options().catch(throwInvalid) }),
    }
  } catch (error) {
    return throwInvalid(error)
  }
}

function throwInvalid(error: unknown): never {
  if (!(error instanceof SecurityConfigError)) throw error
  throw new ClientError('invalid-config', error.message, { cause: error })
}

const withoutDisk = async () => {
  throw new Error('the platform of this client has no disk')
}
const noFiles = { readFile: withoutDisk, stat: withoutDisk }
