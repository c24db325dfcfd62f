import type { ConnectionOptions } from 'node:tls'
import type { ConnectorContext, Properties } from '@ottla/connect'
import { tlsSource } from '@ottla/connect/formats'

/** Converts Kafka's `ssl.*` settings to Node's TLS options. */
export async function tlsOptions(settings: Properties, { platform }: ConnectorContext): Promise<ConnectionOptions> {
  const given = Object.entries(settings).filter(([name, value]) => value !== '' || name.endsWith('.algorithm'))
  const options = await tlsSource(Object.fromEntries(given), platform.disk).options()
  const { authorities: ca, identity, versionMin: minVersion, versionMax: maxVersion, ciphers } = options
  return {
    ca,
    minVersion,
    maxVersion,
    ciphers,
    ...(identity && { cert: identity.certificateChain, key: identity.key, passphrase: identity.keyPassword }),
    ...(options.isHostChecked === false && { checkServerIdentity: () => undefined }),
  }
}
