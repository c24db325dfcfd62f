import { parseAddress, splitList } from '@ottla/broker-config'
import type { Platform, TlsClientOptions } from '@ottla/platform'
import { type SaslMechanism, saslMechanism, TlsSource } from '@ottla/security'
import { kerberosIdentityOf, parseJaasFile } from '@ottla/security/server'
import { MigrationError } from '../findings.ts'
import type { ZooKeeperAccess } from './client.ts'
import { digestMd5 } from './digest-md5.ts'

export interface ZooKeeperLogins {
  /** The content of the brokers' JAAS file. */
  readonly jaas?: string | undefined
  /** `user:password` for ZooKeeper's `digest` scheme. */
  readonly digest?: string | undefined
}

type Settings = ReadonlyMap<string, string>

const DEFAULT_PORT = 2181
const TIMEOUT_MS = 30_000

/**
 * Derives how to reach ZooKeeper, as a Kafka broker does. `settings` has the broker's settings and the JVM's system
 * properties.
 */
export async function findAccess(
  settings: Settings,
  logins: ZooKeeperLogins,
  platform: Platform,
): Promise<ZooKeeperAccess> {
  const connect = settings.get('zookeeper.connect')?.trim()
  if (!connect)
    throw new MigrationError("zookeeper.connect is not set; pass the settings file that Kafka's broker used")
  const [, hosts = '', chroot = ''] = /^([^/]*)(.*?)\/?$/s.exec(connect)!
  const servers = splitList(hosts).map((text) => {
    const address = parseAddress(text) ?? parseAddress(`${text}:${DEFAULT_PORT}`)
    if (address === undefined) throw new MigrationError(`zookeeper.connect has ${text}, which is not HOST:PORT`)
    return address
  })
  const sasl = logins.jaas === undefined ? undefined : findSasl(logins.jaas, settings, platform)
  return { servers, chroot, timeoutMs: TIMEOUT_MS, tls: await findTls(settings, platform), sasl, digest: logins.digest }
}

function findSasl(jaas: string, settings: Settings, platform: Platform): SaslMechanism | undefined {
  if (settings.get('zookeeper.sasl.client') === 'false') return undefined
  const [login] = parseJaasFile(jaas).get(settings.get('zookeeper.sasl.clientconfig') ?? 'Client') ?? []
  if (login === undefined) return undefined
  const { loginModule, options } = login
  if (loginModule.endsWith('.Krb5LoginModule')) {
    const serviceName = settings.get('zookeeper.sasl.client.username') ?? 'zookeeper'
    return saslMechanism({ mechanism: 'GSSAPI', serviceName, ...kerberosIdentityOf(options) }, { ...platform, fetch })
  }
  const [username, password] = [options.get('username'), options.get('password')]
  if (username !== undefined && password !== undefined) return digestMd5(username, password, platform.random)
  throw new MigrationError(
    `the JAAS login for ZooKeeper (${loginModule}) has no username and password, and is not Kerberos`,
  )
}

function findTls(settings: Settings, { disk }: Platform): Promise<TlsClientOptions> | undefined {
  const isEnabled = settings.get('zookeeper.ssl.client.enable') ?? settings.get('zookeeper.client.secure')
  if (isEnabled?.trim().toLowerCase() !== 'true') return undefined
  // ZooKeeper's system properties spell the same names with `keyStore` and `trustStore`.
  const findValue = (name: string) =>
    (settings.get(`zookeeper.ssl.${name}`) ?? settings.get(`zookeeper.ssl.${name.replace('store', 'Store')}`))?.trim()
  const isHostChecked = settings.get('zookeeper.ssl.hostnameVerification') !== 'false'
  const tls = {
    sslTruststoreCertificates: undefined,
    sslTruststoreLocation: findValue('truststore.location'),
    sslTruststorePassword: findValue('truststore.password'),
    sslKeystoreCertificateChain: undefined,
    sslKeystoreKey: undefined,
    sslKeystoreLocation: findValue('keystore.location'),
    sslKeystorePassword: findValue('keystore.password'),
    sslKeyPassword: findValue('keystore.password'),
    sslEndpointIdentificationAlgorithm:
      findValue('endpoint.identification.algorithm') ?? (isHostChecked ? 'https' : ''),
    sslEnabledProtocols: splitList(findValue('enabled.protocols') ?? 'TLSv1.2,TLSv1.3'),
    sslCipherSuites: splitList(findValue('cipher.suites') ?? ''),
  }
  return new TlsSource(tls, disk).options()
}
