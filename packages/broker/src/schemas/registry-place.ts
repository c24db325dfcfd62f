import type { BrokerConfig } from '@ottla/broker-config'

/** Where the schemas are, as the settings of a broker say it. */
export interface RegistryPlace {
  /** Separated by commas. */
  readonly urls: string | undefined
  /** `name:password` */
  readonly login: string | undefined
  /** A file with certificates. */
  readonly authorities: string | undefined
}

export function registryPlaceOf(config: BrokerConfig): RegistryPlace {
  return {
    urls: config.confluentSchemaRegistryUrl,
    login: config.confluentBasicAuthUserInfo?.reveal(),
    authorities: config.confluentSslTruststoreLocation,
  }
}
