import { addressOf, reachableAddressOf } from '@ottla/app-kit/listen-address'
import { UsageError } from '@ottla/app-kit/user-errors'
import type { BrokerConfig, OpenListener } from '@ottla/broker'
import type { BrokerAccess } from './companion.ts'

/**
 * Returns the connection settings with which companions (the servers started by `--with`) reach this broker. They use
 * the first listener, or the first one whose protocol matches `security.protocol` in `--with-config`. Companions never
 * get the broker's own credentials, which would make all their callers super users.
 */
export function brokerAccessOf(
  config: BrokerConfig,
  opened: readonly OpenListener[],
  given: ReadonlyMap<string, string>,
): BrokerAccess {
  const protocolOf = ({ name }: OpenListener) => config.listeners.find((one) => one.name === name)!.securityProtocol
  const wanted = given.get('security.protocol')?.trim().toUpperCase()
  const listener = opened.find((one) => wanted === undefined || protocolOf(one) === wanted)
  if (listener === undefined) {
    const protocols = [...new Set(opened.map(protocolOf))].join(', ')
    throw new UsageError(`--with-config has security.protocol=${wanted}, but the listeners have ${protocols}`)
  }
  const protocol = protocolOf(listener)
  // A TLS connection uses the advertised address, because the broker's certificate is issued for the advertised host.
  const advertised = protocol.endsWith('SSL') && config.advertisedListeners.find(({ name }) => name === listener.name)
  const servers = advertised
    ? addressOf(advertised.host, advertised.port || listener.port)
    : reachableAddressOf(listener)
  return {
    settings: { ...Object.fromEntries(given), 'bootstrap.servers': servers, 'security.protocol': protocol },
    saslMechanisms: protocol.startsWith('SASL_') ? mechanismsOf(listener.name, config) : [],
    userClaim: userClaimOf(listener.name, config),
  }
}

function mechanismsOf(listener: string, { layers, saslEnabledMechanisms }: BrokerConfig): readonly string[] {
  const own = layers.static.get(`listener.name.${listener.toLowerCase()}.sasl.enabled.mechanisms`)
  return own?.split(',').map((name) => name.trim()) ?? saslEnabledMechanisms
}

function userClaimOf(listener: string, { layers }: BrokerConfig): string {
  const prefix = `listener.name.${listener.toLowerCase()}.`
  const values = [`${prefix}oauthbearer.`, prefix, ''].map((one) =>
    layers.static.get(`${one}sasl.oauthbearer.sub.claim.name`),
  )
  return values.find((value) => value !== undefined)?.trim() ?? 'sub'
}
