import type { TestAuthority } from '@ottla/platform/testing'

/**
 * Returns the settings for PLAIN on a listener. Each user has the password `NAME-secret`, and the node itself logs in
 * as the first user.
 */
export function plainSettings(listener: string, users: readonly string[]): Record<string, string> {
  const own = `username="${users[0]}" password="${users[0]}-secret"`
  const others = users.map((user) => `user_${user}="${user}-secret"`).join(' ')
  const login = `org.apache.kafka.common.security.plain.PlainLoginModule required ${own} ${others};`
  return { [`listener.name.${listener.toLowerCase()}.plain.sasl.jaas.config`]: login }
}

/**
 * Returns TLS settings with a new certificate for localhost. Each value is one line, so that it fits in a properties
 * file.
 */
export function tlsSettings(authority: TestAuthority, name = 'localhost'): Record<string, string> {
  const { certificate, key } = authority.issue({ name, hosts: ['localhost', '127.0.0.1'] })
  const oneLine = (pem: string) => pem.replaceAll('\n', ' ')
  return {
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.key': oneLine(key),
    'ssl.keystore.certificate.chain': oneLine(certificate),
    'ssl.truststore.type': 'PEM',
    'ssl.truststore.certificates': oneLine(authority.certificate),
  }
}

/**
 * Returns the settings for listeners on free local ports, by name and protocol. The first is the inter-broker listener.
 */
export function listenerSettings(protocols: Readonly<Record<string, string>>): Record<string, string> {
  const all = Object.entries({ ...protocols, CONTROLLER: protocols.CONTROLLER ?? 'PLAINTEXT' })
  return {
    listeners: all.map(([name]) => `${name}://127.0.0.1:0`).join(),
    'listener.security.protocol.map': all.map((entry) => entry.join(':')).join(),
    'inter.broker.listener.name': all[0]![0],
  }
}
