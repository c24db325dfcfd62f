import type { TlsIdentity } from '@ottla/platform'
import { NodeDisk } from '@ottla/platform/node'
import { TlsSource } from '@ottla/security'
import { UsageError } from '../user-errors.ts'

/** The settings of an `https` listener that Confluent's HTTP servers have in common. */
export const KEYSTORE_SETTING = /^ssl\.(keystore\.(location|password|type)|key\.password)$/

/** Settings that restrict access to Confluent's HTTP servers, each with its unrestricted value. */
export const callerRestrictions: ReadonlyMap<string, string> = new Map([
  ['authentication.method', 'none'],
  ['ssl.client.auth', 'false'],
  ['ssl.client.authentication', 'none'],
])

/**
 * Throws if an unsupported access restriction is set, because ignoring it would let in the callers that it excludes.
 * `advice` completes the message.
 */
export function rejectRestrictions(
  settings: ReadonlyMap<string, string>,
  restrictions: ReadonlyMap<string, string>,
  advice: string,
): void {
  for (const [name, harmless] of restrictions) {
    const value = settings.get(name)?.trim()
    if (value === undefined || value.toLowerCase() === harmless) continue
    throw new UsageError(`${name}=${value} restricts callers in a way that ${advice}; remove the setting to continue`)
  }
}

/** Reads the certificate and key of an `https` listener. */
export async function readKeystore(keystore: ReadonlyMap<string, string>): Promise<TlsIdentity> {
  return (await readStores(keystore, false)).identity
}

/** Also reads the authorities of the trust store, if `hasTruststore` is set. */
export async function readStores(
  keystore: ReadonlyMap<string, string>,
  hasTruststore: boolean,
): Promise<{ identity: TlsIdentity; authorities: string | undefined }> {
  const settings = {
    sslKeystoreLocation: keystore.get('ssl.keystore.location'),
    sslKeystorePassword: keystore.get('ssl.keystore.password'),
    sslKeyPassword: keystore.get('ssl.key.password'),
    sslKeystoreCertificateChain: undefined,
    sslKeystoreKey: undefined,
    sslTruststoreCertificates: undefined,
    sslTruststoreLocation: hasTruststore ? keystore.get('ssl.truststore.location') : undefined,
    sslTruststorePassword: keystore.get('ssl.truststore.password'),
    sslEndpointIdentificationAlgorithm: '',
    sslEnabledProtocols: ['TLSv1.2', 'TLSv1.3'],
    sslCipherSuites: [],
  }
  const source = new TlsSource(settings, new NodeDisk())
  const { identity, authorities } = await source.options().catch((cause: Error) => {
    throw new UsageError(cause.message, { cause })
  })
  if (identity !== undefined) return { identity: { ...identity, reload: () => source.latest() }, authorities }
  throw new UsageError('an https listener needs ssl.keystore.location, or --tls-certificate and --tls-key')
}
