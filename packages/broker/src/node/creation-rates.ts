import type { BrokerConfig } from '@ottla/broker-config'
import type { MetadataImage } from '@ottla/metadata'
import { quotaTableOf, windowsOf } from '@ottla/metadata/quota'
import type { CreationRates } from '../server/limits/connection-gate.ts'

const NO_LIMIT = 2 ** 31 - 1

/**
 * Returns the connection creation rate limits for one role's listeners. Without `metadata`, per-IP quotas do not apply.
 */
export function creationRatesOf(
  config: () => BrokerConfig,
  metadata: { readonly image: MetadataImage } | undefined,
): CreationRates {
  const { quotaWindowNum, quotaWindowSizeSeconds, advertisedListeners, interBrokerListenerName } = config()
  return {
    windows: windowsOf(quotaWindowNum, quotaWindowSizeSeconds),
    total: () => config().maxConnectionCreationRate,
    // A dedicated inter-broker listener is exempt from the broker-wide limit, so that clients cannot block connections
    // between brokers.
    isInTotal: (listenerName) => advertisedListeners.length === 1 || listenerName !== interBrokerListenerName,
    ofListener(listenerName) {
      const name = `listener.name.${listenerName.toLowerCase()}.max.connection.creation.rate`
      const { layers } = config()
      const text = layers.dynamicBroker.get(name) ?? layers.dynamicDefault.get(name) ?? layers.static.get(name)
      return Number(text) >= 0 ? Number(text) : NO_LIMIT
    },
    ofAddress: (host) => metadata && quotaTableOf(metadata.image).connectionRateOf(host),
  }
}
