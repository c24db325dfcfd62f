import type { BrokerConfig } from '@ottla/broker-config'
import type { MetadataImage } from '@ottla/metadata'
import { quotaTableOf, windowsOf } from '@ottla/metadata/quota'
import type { CreationRates } from '../server/connection-gate.ts'

const NO_LIMIT = 2 ** 31 - 1

/** The rates for the listeners of one role. Without `metadata`, quotas of addresses do not apply. */
export function creationRatesOf(
  config: () => BrokerConfig,
  metadata: { readonly image: MetadataImage } | undefined,
): CreationRates {
  const { quotaWindowNum, quotaWindowSizeSeconds, advertisedListeners, interBrokerListenerName } = config()
  return {
    windows: windowsOf(quotaWindowNum, quotaWindowSizeSeconds),
    total: () => config().maxConnectionCreationRate,
    // Clients must not keep brokers from each other, where brokers have a listener of their own.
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
