import { type Original, originalSetting } from '@ottla/connect'
import { secret, text } from './setting.ts'

const stores = () => ({
  'ssl.truststore.location': text('', 'A JKS, PKCS #12 or PEM file with the authorities to trust.'),
  'ssl.truststore.password': secret('The password of the trust store.'),
  'ssl.keystore.location': text('', 'A JKS, PKCS #12 or PEM file with the client certificate and its key.'),
  'ssl.keystore.password': secret('The password of the key store.'),
  'ssl.key.password': secret('The password of the key.'),
  'ssl.endpoint.identification.algorithm': text('https', 'Set to an empty value to disable host name verification.'),
  'ssl.enabled.protocols': text('TLSv1.2,TLSv1.3', 'The versions of TLS.'),
  'ssl.cipher.suites': text('', 'The cipher suites.'),
})

/**
 * Declares Kafka's `ssl.*` settings under a prefix. They are omitted from the type because only `tlsOptions` reads
 * them.
 */
export function tlsSettings(prefix: string): Record<never, never> {
  return Object.fromEntries(Object.entries(stores()).map(([name, schema]) => [prefix + name, schema]))
}

/** Describes Kafka's `ssl.*` settings under a prefix, apart from those that `tlsSettings` declares. */
export function otherTlsSettings(prefix: string): Original['settings'] {
  const { noEffect, supported } = originalSetting
  const detected = noEffect('The type is detected from the file.')
  const ofJava = noEffect("Connections use Node's TLS implementation.")
  const others = {
    'ssl.truststore.certificates': supported('The authorities to trust, in PEM format.'),
    'ssl.keystore.certificate.chain': supported('The client certificate, in PEM format.'),
    'ssl.keystore.key': supported('The key of the client certificate, in PEM format.'),
    'ssl.truststore.type': detected,
    'ssl.keystore.type': detected,
    'ssl.protocol': noEffect('ssl.enabled.protocols chooses the versions.'),
    'ssl.provider': ofJava,
    'ssl.keymanager.algorithm': ofJava,
    'ssl.trustmanager.algorithm': ofJava,
    'ssl.secure.random.implementation': ofJava,
  }
  return Object.fromEntries(Object.entries(others).map(([name, setting]) => [prefix + name, setting]))
}
