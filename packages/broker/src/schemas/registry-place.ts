import type { BrokerConfig } from '@ottla/broker-config'

/** The schema registry's address and credentials, from the broker config. */
export interface RegistryPlace {
  /** The registry URLs, separated by commas. */
  readonly urls: string | undefined
  /** Basic authentication credentials, as `name:password`. */
  readonly login: string | undefined
  /** The path of a file with trusted CA certificates. */
  readonly authorities: string | undefined
}

export function registryPlaceOf(config: BrokerConfig): RegistryPlace {
  return {
    urls: config.confluentSchemaRegistryUrl,
    login: config.confluentBasicAuthUserInfo?.reveal(),
    authorities: config.confluentSslTruststoreLocation,
  }
}
