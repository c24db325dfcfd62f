import { reachableAddressOf } from '@ottla/app-kit/listen-address'
import type { Broker, BrokerConfig } from '@ottla/broker'

/** Returns commands to suggest in the banner. A secured listener needs credentials, which the user must supply. */
export function suggestCommands(listeners: Broker['listeners'], config: BrokerConfig): string[] {
  const plain = listeners.find(({ name }) =>
    config.listeners.some((each) => each.name === name && each.securityProtocol === 'PLAINTEXT'),
  )
  if (plain !== undefined) return [`kcat -L -b ${reachableAddressOf(plain)}`]
  const [first] = listeners
  if (first === undefined) return []
  // A certificate names the advertised host, and seldom the loopback address.
  const advertised = config.advertisedListeners.find(({ name }) => name === first.name)
  const address = reachableAddressOf({ host: advertised?.host || first.host, port: advertised?.port || first.port })
  return [`ottla cluster describe -b ${address} --command-config admin.properties`]
}
