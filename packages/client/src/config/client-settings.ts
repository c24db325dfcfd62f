import type { DefaultsTables } from '@ottla/platform/internal/defaults'
import { choice, flag, plainText, whole } from './setting.ts'

/** The connection, metadata and retry settings of a client. Names and defaults are Kafka's. */
export const clientSettings = {
  'client.id': plainText('ottla', 'The name of the client in broker logs and quotas.'),
  'request.timeout.ms': whole(30_000, { min: 1 }, 'How long to wait for the response to a request.'),
  'retry.backoff.ms': whole(
    100,
    { min: 0 },
    'The backoff after a first failure. It doubles with each further failure.',
  ),
  'retry.backoff.max.ms': whole(1_000, { min: 0 }, 'The maximum backoff between two attempts.'),
  'reconnect.backoff.ms': whole(
    50,
    { min: 0 },
    'The backoff before reconnecting to a broker. It doubles with each failure.',
  ),
  'reconnect.backoff.max.ms': whole(1_000, { min: 0 }, 'The maximum backoff before reconnecting.'),
  'socket.connection.setup.timeout.ms': whole(
    10_000,
    { min: 1 },
    'How long to wait for a connection to be established.',
  ),
  'connections.max.idle.ms': whole(
    540_000,
    { min: -1 },
    'Close a connection that has been idle for this long; -1 keeps it open.',
  ),
  'metadata.max.age.ms': whole(300_000, { min: 0 }, 'Refresh the metadata of topics in use at least this often.'),
  'metadata.recovery.strategy': choice(
    ['rebootstrap', 'none'],
    'rebootstrap',
    'Whether to return to the bootstrap servers when no known broker can be reached.',
  ),
  'metadata.recovery.rebootstrap.trigger.ms': whole(
    300_000,
    { min: 0 },
    'Also return to the bootstrap servers if the known brokers have supplied no metadata for this long.',
  ),
  'metadata.cluster.check.enable': flag(
    true,
    'Return to the bootstrap servers if the address of a broker leads to another node or cluster. Brokers detect this from Kafka 4.4 on, except on SASL listeners.',
  ),
  'enable.metrics.push': flag(true, 'Push client metrics to brokers that request them.'),
} as const

export const clientDefaults: DefaultsTables = {
  'safe-v1': {
    waitForBrokerMs: { value: Number.POSITIVE_INFINITY, risk: 'A service that starts before its brokers fails.' },
  },
}

/** Whether a Java client setting is accepted but ignored, because it does not apply here or an option replaces it. */
export function isWithoutEffect(name: string): boolean {
  return withoutEffect.has(name)
}

export const withoutEffect: ReadonlySet<string> = new Set([
  'send.buffer.bytes',
  'receive.buffer.bytes',
  'enable.metrics.push',
  'metrics.sample.window.ms',
  'metrics.num.samples',
  'metrics.recording.level',
  'metric.reporters',
  'security.providers',
  'config.providers',
  'auto.include.jmx.reporter',
  'client.dns.lookup',
  'socket.connection.setup.timeout.max.ms',
  'bootstrap.controllers',
  'buffer.memory.allocation.strategy',
  // Names are resolved at each connection attempt, so a name that does not exist yet is retried like a broker that is down.
  'bootstrap.resolve.timeout.ms',
  // The store type is detected from the file, and Node chooses the TLS protocol.
  ...['ssl.truststore.type', 'ssl.keystore.type', 'ssl.protocol'],
  // Only the client uses the TLS store passwords, but a producer that is given the same properties file must not reject
  // them.
  ...['ssl.truststore.password', 'ssl.keystore.password'],
  ...['ssl.provider', 'ssl.keymanager.algorithm', 'ssl.trustmanager.algorithm', 'ssl.secure.random.implementation'],
  // Tokens are refreshed on demand, and Java classes cannot be loaded.
  ...['sasl.login.refresh.window.factor', 'sasl.login.refresh.window.jitter', 'sasl.login.refresh.min.period.seconds'],
  ...['sasl.login.refresh.buffer.seconds', 'sasl.login.connect.timeout.ms', 'sasl.login.retry.backoff.ms'],
  ...['sasl.login.retry.backoff.max.ms', 'sasl.login.class', 'sasl.login.callback.handler.class'],
  ...['sasl.client.callback.handler.class', 'sasl.oauthbearer.jwt.retriever.class'],
  // Kerberos tickets come from the machine's credential cache, and the machine renews them.
  ...['sasl.kerberos.kinit.cmd', 'sasl.kerberos.ticket.renew.window.factor', 'sasl.kerberos.ticket.renew.jitter'],
  'sasl.kerberos.min.time.before.relogin',
  // Only brokers validate tokens.
  ...['sasl.oauthbearer.jwt.validator.class', 'sasl.oauthbearer.clock.skew.seconds'],
  ...['sasl.oauthbearer.expected.audience', 'sasl.oauthbearer.expected.issuer'],
  ...['sasl.oauthbearer.allow.unverified.audience', 'sasl.oauthbearer.allow.unverified.issuer'],
  ...['sasl.oauthbearer.scope.claim.name', 'sasl.oauthbearer.sub.claim.name', 'sasl.oauthbearer.jwks.endpoint.url'],
  ...['sasl.oauthbearer.jwks.endpoint.refresh.ms', 'sasl.oauthbearer.jwks.endpoint.retry.backoff.ms'],
  'sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms',
])
