import { type BrokerConfig, withDynamicConfigs } from '@ottla/broker-config'
import { ConfigResourceType, configKey, type MetadataImage } from '@ottla/metadata'

const NO_SETTINGS: ReadonlyMap<string, string> = new Map()

/**
 * Computes a node's config for a metadata image, from its static settings, the cluster-wide defaults and its per-broker
 * settings. The result is cached until the image has a different map object for the cluster-wide or the per-broker
 * settings.
 */
export class EffectiveConfig {
  readonly #config: BrokerConfig
  readonly #nodeId: number
  #allBrokers = NO_SETTINGS
  #thisBroker = NO_SETTINGS
  #effective: BrokerConfig

  constructor(config: BrokerConfig) {
    this.#config = config
    this.#nodeId = config.nodeId
    this.#effective = config
  }

  in(image: MetadataImage): BrokerConfig {
    const allBrokers = image.configs.get(configKey(ConfigResourceType.BROKER, '')) ?? NO_SETTINGS
    const thisBroker = image.configs.get(configKey(ConfigResourceType.BROKER, String(this.#nodeId))) ?? NO_SETTINGS
    if (allBrokers !== this.#allBrokers || thisBroker !== this.#thisBroker) {
      // Ignore values that cannot be parsed. Invalid values are rejected when they are set, and the broker logs any
      // that another release accepted.
      this.#effective = withDynamicConfigs(this.#config, { allBrokers, thisBroker }).config
      this.#allBrokers = allBrokers
      this.#thisBroker = thisBroker
    }
    return this.#effective
  }
}
