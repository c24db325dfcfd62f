import { secret, text } from './setting.ts'

const stores = () => ({
  'ssl.truststore.location': text('', 'A JKS, PKCS #12 or PEM file with the authorities to trust.'),
  'ssl.truststore.password': secret('The password of the trust store.'),
  'ssl.truststore.type': text('', 'Has no effect: the type is detected from the file.'),
  'ssl.keystore.location': text('', 'A JKS, PKCS #12 or PEM file with the client certificate and its key.'),
  'ssl.keystore.password': secret('The password of the key store.'),
  'ssl.keystore.type': text('', 'Has no effect: the type is detected from the file.'),
  'ssl.key.password': secret('The password of the key.'),
  'ssl.endpoint.identification.algorithm': text('https', 'Set to an empty value to disable host name verification.'),
  'ssl.enabled.protocols': text('TLSv1.2,TLSv1.3', 'The versions of TLS.'),
  'ssl.protocol': text('TLS', 'Has no effect: ssl.enabled.protocols chooses the versions.'),
  'ssl.cipher.suites': text('', 'The cipher suites.'),
})

/**
 * Declares Kafka's `ssl.*` settings under a prefix. They are omitted from the type because only `tlsOptions` reads
 * them.
 */
export function tlsSettings(prefix: string): Record<never, never> {
  return Object.fromEntries(Object.entries(stores()).map(([name, schema]) => [prefix + name, schema]))
}
