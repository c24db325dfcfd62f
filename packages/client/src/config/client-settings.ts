import { choice, flag, plainText, whole } from './setting.ts'

/** What all clients of a cluster share: connections, metadata, retries. Names and defaults are Kafka's. */
export const clientSettings = {
  'client.id': plainText('ottla', 'Name the client in the logs and quotas of the brokers.'),
  'request.timeout.ms': whole(30_000, { min: 1 }, 'Give up a request that has had no answer for so long.'),
  'retry.backoff.ms': whole(
    100,
    { min: 0 },
    'Wait so long after a first failure; the pause doubles with each further one.',
  ),
  'retry.backoff.max.ms': whole(1_000, { min: 0 }, 'Wait no longer than this between two attempts.'),
  'reconnect.backoff.ms': whole(
    50,
    { min: 0 },
    'Wait so long before connecting to a broker again; doubles with each failure.',
  ),
  'reconnect.backoff.max.ms': whole(1_000, { min: 0 }, 'Wait no longer than this before connecting again.'),
  'socket.connection.setup.timeout.ms': whole(10_000, { min: 1 }, 'Give up connecting after so long.'),
  'connections.max.idle.ms': whole(540_000, { min: -1 }, 'Close a connection that was not used for so long; -1 never.'),
  'metadata.max.age.ms': whole(300_000, { min: 0 }, 'Ask for the metadata of topics in use at least this often.'),
  'metadata.recovery.strategy': choice(
    ['rebootstrap', 'none'],
    'rebootstrap',
    'Go back to the bootstrap servers when no known broker can be reached.',
  ),
  'metadata.recovery.rebootstrap.trigger.ms': whole(
    300_000,
    { min: 0 },
    'Go back to them as well when known brokers have told no metadata for so long.',
  ),
  'enable.metrics.push': flag(true, 'Send metrics of the client to brokers that ask for them.'),
} as const

/** Settings of Java's clients that have nothing to act on here, or whose part is played by an option. */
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
  // A file tells by itself what it is, and Node has one way to do the rest.
  ...['ssl.truststore.type', 'ssl.keystore.type', 'ssl.protocol'],
  // Connections are the client's: what one file says for all is no error where a producer is given it.
  ...['ssl.truststore.password', 'ssl.keystore.password'],
  ...['ssl.provider', 'ssl.keymanager.algorithm', 'ssl.trustmanager.algorithm', 'ssl.secure.random.implementation'],
  // Tokens are renewed when they are needed, and Java's classes cannot run here.
  ...['sasl.login.refresh.window.factor', 'sasl.login.refresh.window.jitter', 'sasl.login.refresh.min.period.seconds'],
  ...['sasl.login.refresh.buffer.seconds', 'sasl.login.connect.timeout.ms', 'sasl.login.retry.backoff.ms'],
  ...['sasl.login.retry.backoff.max.ms', 'sasl.login.class', 'sasl.login.callback.handler.class'],
  ...['sasl.client.callback.handler.class', 'sasl.oauthbearer.jwt.retriever.class'],
  // Tickets are those of the machine, which renews them.
  ...['sasl.kerberos.kinit.cmd', 'sasl.kerberos.ticket.renew.window.factor', 'sasl.kerberos.ticket.renew.jitter'],
  'sasl.kerberos.min.time.before.relogin',
  // Brokers check tokens, and a client has nothing to check them with.
  ...['sasl.oauthbearer.jwt.validator.class', 'sasl.oauthbearer.clock.skew.seconds'],
  ...['sasl.oauthbearer.expected.audience', 'sasl.oauthbearer.expected.issuer'],
  ...['sasl.oauthbearer.scope.claim.name', 'sasl.oauthbearer.sub.claim.name', 'sasl.oauthbearer.jwks.endpoint.url'],
  ...['sasl.oauthbearer.jwks.endpoint.refresh.ms', 'sasl.oauthbearer.jwks.endpoint.retry.backoff.ms'],
  'sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms',
])
