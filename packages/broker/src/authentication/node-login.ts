import { ConnectionError, type ConnectionProtection, saslLogin } from '@ottla/client/connection'
import { type Platform, rateLimited } from '@ottla/platform'
import { type SaslMechanism, SecurityConfigError, saslMechanism } from '@ottla/security'
import { saslOptionsFor } from '@ottla/security/server'
import { requireAllowedUrl } from './bearer-mechanism.ts'
import { type ListenerSettings, revealed } from './listener-settings.ts'

export type Peers = 'brokers' | 'controllers'
export type NodeLogin = NonNullable<ConnectionProtection['authenticate']>

const LOG_INTERVAL_MS = 10_000

/** Creates the SASL mechanism with which this node authenticates to other nodes. */
export async function nodeMechanism(
  peers: Peers,
  listener: ListenerSettings,
  platform: Platform,
): Promise<SaslMechanism> {
  const { clock, random, disk } = platform
  const { saslMechanismInterBrokerProtocol, saslMechanismControllerProtocol, saslEnabledMechanisms } = listener.values
  const name = peers === 'brokers' ? saslMechanismInterBrokerProtocol : saslMechanismControllerProtocol
  const setting = `sasl.mechanism.${peers === 'brokers' ? 'inter.broker' : 'controller'}.protocol=${name}`
  if (peers === 'brokers' && !saslEnabledMechanisms.includes(name)) {
    throw new SecurityConfigError(`${setting}: expected one of sasl.enabled.mechanisms, ${saslEnabledMechanisms}`)
  }
  const login = listener.loginFor(name)
  if (login === undefined) throw new SecurityConfigError(`${setting} needs ${listener.prefixOf(name)}sasl.jaas.config`)
  const values = listener.valuesFor(name)
  const url = values.saslOauthbearerTokenEndpointUrl
  if (name === 'OAUTHBEARER' && url !== undefined) {
    requireAllowedUrl({ setting: 'sasl.oauthbearer.token.endpoint.url', url }, values)
  }
  const settings = { ...revealed(values), saslMechanism: name, saslOauthbearerHeaderUrlencode: false }
  return saslMechanism(saslOptionsFor(login, settings, { clock, files: disk }), {
    clock,
    random,
    fetch,
    logger: platform.logger,
  })
}

/**
 * Creates the SASL login for connections to other nodes. A rejected login becomes a retriable connection error, because
 * the other node may not have the credential yet.
 */
export function nodeLogin(mechanism: () => Promise<SaslMechanism>, { random, logger, clock }: Platform): NodeLogin {
  const limited = rateLimited(logger, clock, LOG_INTERVAL_MS)
  return async (connection) => {
    try {
      return await saslLogin(await mechanism(), random)(connection)
    } catch (error) {
      if (error instanceof ConnectionError && error.kind !== 'login') throw error
      const reason = (error as Error).message
      limited.error({ host: connection.host, port: connection.port, reason }, 'cannot authenticate to another node')
      throw new ConnectionError('login', reason, { cause: error })
    }
  }
}
