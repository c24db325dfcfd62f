import { createPrivateKey, X509Certificate } from 'node:crypto'
import type { BrokerSettings, SecurityProtocol } from '@ottla/broker-config'
import type { Platform, TlsClientOptions, TlsIdentity, TlsServerOptions } from '@ottla/platform'
import { findRenewalProblem, type RenewalProblem, SecurityConfigError, TlsSource } from '@ottla/security'
import { CertificateExpiry } from '@ottla/security/internal/certificate-expiry'
import { type ListenerSettings, revealed } from './listener-settings.ts'

/** A snapshot of one listener's key store and trust store. */
export interface ListenerCertificates {
  /** TLS options for outgoing connections to this listener on other nodes. */
  readonly client: TlsClientOptions
  /** TLS options for accepting connections. Undefined if this node only connects to the listener. */
  readonly server: TlsServerOptions | undefined
  readonly expiry: CertificateExpiry | undefined
}

export interface CertificateSetup {
  readonly settings: ListenerSettings
  readonly protocol: SecurityProtocol
  readonly isListening: boolean
  readonly platform: Platform
  /** The listener's previous certificates, if this load replaces them. */
  readonly previous: ListenerCertificates | undefined
}

/** Thrown when a valid certificate would be replaced by one that is expired or not yet valid. */
export class RenewalError extends Error {
  readonly retryAtMs: number

  constructor({ message, retryAtMs }: RenewalProblem) {
    super(message)
    this.name = 'RenewalError'
    this.retryAtMs = retryAtMs
  }
}

/** Reads and validates the stores. Throws a `SecurityConfigError` or a `RenewalError` if the listener could not work with them. */
export async function loadCertificates(setup: CertificateSetup): Promise<ListenerCertificates> {
  const { settings, platform, previous } = setup
  requireKnownTypes(settings.values)
  const client = await new TlsSource(revealed(settings.values), platform.disk).options()
  const { identity } = client
  if (identity !== undefined) {
    const certificate = certificateOf(identity)
    const before = previous?.client.identity
    if (before !== undefined) requireSameNames({ before: certificateOf(before), after: certificate }, settings.values)
    const problem = findRenewalProblem(before, identity, platform.clock.now())
    if (problem !== undefined) throw new RenewalError(problem)
  }
  const expiry = identity && new CertificateExpiry(identity, client.authorities)
  expiry?.warnIfDue(settings.name, platform.clock.now(), platform.logger)
  if (!setup.isListening) return { client, server: undefined, expiry }
  if (identity === undefined) {
    throw new SecurityConfigError(
      'TLS needs ssl.keystore.location, or ssl.keystore.key with ssl.keystore.certificate.chain',
    )
  }
  const server = { ...client, identity, clientAuth: clientAuthOf(setup) }
  if (platform.network.validateTls === undefined) throw new SecurityConfigError('this network has no TLS listeners')
  await platform.network.validateTls(server).catch((error: Error) => {
    throw new SecurityConfigError(`the key store or ssl.cipher.suites is not usable: ${error.message}`, {
      cause: error,
    })
  })
  return { client, server, expiry }
}

/** Returns a fingerprint that changes when the key store or trust store file changes. */
export async function stampOfStores(settings: BrokerSettings, { disk }: Platform): Promise<string> {
  const paths = [settings.sslKeystoreLocation, settings.sslTruststoreLocation].filter((path) => path !== undefined)
  const files = await Promise.allSettled(paths.map((path) => disk.stat(path)))
  return files
    .map((file) => (file.status === 'fulfilled' ? `${file.value?.modifiedMs} ${file.value?.sizeBytes}` : ''))
    .join()
}

/**
 * A SASL_SSL listener requests client certificates only if `ssl.client.auth` is set with the listener's prefix
 * (KIP-684).
 */
function clientAuthOf({ settings, protocol, platform }: CertificateSetup): TlsServerOptions['clientAuth'] {
  const clientAuth = settings.values.sslClientAuth as TlsServerOptions['clientAuth']
  if (protocol === 'SSL' || clientAuth === 'none' || settings.hasOwn('ssl.client.auth')) return clientAuth
  const fields = { listener: settings.name, setting: `${settings.prefix}ssl.client.auth` }
  platform.logger.warn(fields, 'ssl.client.auth applies to a SASL_SSL listener only with its prefix')
  return 'none'
}

/**
 * Rejects store types that are not files, such as PKCS11. The format of a file is detected from its content, not from
 * the type.
 */
function requireKnownTypes({ sslKeystoreType, sslTruststoreType }: BrokerSettings): void {
  const unknown = [sslKeystoreType, sslTruststoreType].find((type) => !/^(JKS|PKCS12|PEM)$/i.test(type))
  if (unknown !== undefined)
    throw new SecurityConfigError(`the store type ${unknown} is not supported: use JKS, PKCS12 or PEM`)
}

function certificateOf({ certificateChain, key, keyPassword }: TlsIdentity): X509Certificate {
  const certificate = new X509Certificate(certificateChain)
  if (!certificate.checkPrivateKey(createPrivateKey({ key, passphrase: keyPassword }))) {
    throw new SecurityConfigError('the private key does not belong to the first certificate of the key store')
  }
  return certificate
}

/**
 * Rejects a new certificate if its subject differs from the old one's, which would break the broker's ACLs. Also
 * rejects it if it lacks a host name of the old one, which would break clients (KIP-978).
 */
function requireSameNames(
  { before, after }: Record<'before' | 'after', X509Certificate>,
  settings: BrokerSettings,
): void {
  if (!settings.sslAllowDnChanges && before.subject !== after.subject) {
    throw new SecurityConfigError('the new certificate has a different subject, and ssl.allow.dn.changes is false')
  }
  const namesOf = ({ subjectAltName }: X509Certificate) => subjectAltName?.split(', ') ?? []
  const missing = namesOf(before).filter((name) => !namesOf(after).includes(name))
  if (!settings.sslAllowSanChanges && missing.length > 0) {
    throw new SecurityConfigError(`the new certificate lacks ${missing.join(', ')}, and ssl.allow.san.changes is false`)
  }
}
