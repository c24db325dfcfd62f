import { boolean, className, int32, int64, list, password, setting, string } from '@ottla/platform/config'
import { securityClasses } from '../security-classes.ts'

/** TLS, and who may do what. */
export const securitySettings = {
  'allow.insecure.listeners': setting(
    boolean().unset(),
    'read-only',
    'With false, refuse to start while other machines could use a listener without authentication. Unset, that is a warning. Not in Kafka.',
    { importance: 'high' },
  ),
  'principal.builder.class': setting(
    className().default('org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder'),
    'per-broker',
    'Tell who a client is by this rule.',
    {
      refusal: securityClasses.principalBuilder,
    },
  ),
  'security.providers': setting(string().unset(), 'read-only', 'Java security providers; there are none here.', {
    importance: 'low',
    support: 'no-effect',
  }),
  'connections.max.reauth.ms': setting(
    int64().default('0'),
    'read-only',
    'Make clients authenticate again after at most this time; 0 never does.',
  ),
  'connection.authentication.timeout.ms': setting(
    int32().min(1).default('30000'),
    'read-only',
    'Close a connection that has not finished its TLS handshake and SASL login after this time. Not in Kafka.',
    { isInternal: true },
  ),
  'max.unauthenticated.connections.per.ip': setting(
    int32().min(1).default('1024'),
    'read-only',
    'Refuse an address that has this many connections to one listener which have not authenticated yet. Not in Kafka.',
    { isInternal: true },
  ),
  'ssl.client.auth': setting(
    string().oneOf(['required', 'requested', 'none']).default('none'),
    'per-broker',
    'Require a certificate of clients, ask for one, or do neither.',
  ),
  'ssl.principal.mapping.rules': setting(
    string().default('DEFAULT'),
    'read-only',
    'Turn the name in a certificate into a principal by these rules.',
    { importance: 'low' },
  ),
  'ssl.allow.dn.changes': setting(
    boolean().default('false'),
    'read-only',
    'Allow a new certificate of this broker to have another distinguished name.',
    { importance: 'low' },
  ),
  'ssl.allow.san.changes': setting(
    boolean().default('false'),
    'read-only',
    'Allow a new certificate of this broker to leave out alternative names.',
    { importance: 'low' },
  ),
  'ssl.protocol': setting(
    string().default('TLSv1.3'),
    'per-broker',
    "Java's choice of a TLS context. Use ssl.enabled.protocols to choose versions.",
    { support: 'no-effect' },
  ),
  'ssl.provider': setting(string().unset(), 'per-broker', 'Java security provider for TLS; there is none here.', {
    support: 'no-effect',
  }),
  'ssl.enabled.protocols': setting(list().default('TLSv1.2,TLSv1.3'), 'per-broker', 'Speak these versions of TLS.'),
  'ssl.keystore.type': setting(
    string().default('JKS'),
    'per-broker',
    "The format of the store that holds this broker's key: JKS, PKCS12 or PEM.",
  ),
  'ssl.keystore.location': setting(
    string().unset(),
    'per-broker',
    "Read this broker's key and certificate from this file.",
  ),
  'ssl.keystore.password': setting(password().unset(), 'per-broker', 'Open the key store with this password.'),
  'ssl.key.password': setting(password().unset(), 'per-broker', "Open this broker's private key with this password."),
  'ssl.keystore.key': setting(password().unset(), 'per-broker', "This broker's private key, in PEM."),
  'ssl.keystore.certificate.chain': setting(password().unset(), 'per-broker', "This broker's certificates, in PEM."),
  'ssl.truststore.type': setting(
    string().default('JKS'),
    'per-broker',
    'The format of the store that holds trusted certificates: JKS, PKCS12 or PEM.',
  ),
  'ssl.truststore.location': setting(string().unset(), 'per-broker', 'Read trusted certificates from this file.'),
  'ssl.truststore.password': setting(password().unset(), 'per-broker', 'Open the trust store with this password.'),
  'ssl.truststore.certificates': setting(password().unset(), 'per-broker', 'Trusted certificates, in PEM.'),
  'ssl.keymanager.algorithm': setting(
    string().default('SunX509'),
    'per-broker',
    "Java's choice of a key manager; there is none here.",
    { support: 'no-effect' },
  ),
  'ssl.trustmanager.algorithm': setting(
    string().default('PKIX'),
    'per-broker',
    "Java's choice of a trust manager; there is none here.",
    { support: 'no-effect' },
  ),
  'ssl.endpoint.identification.algorithm': setting(
    string().default('https'),
    'per-broker',
    'Check the name of a server in its certificate; empty checks nothing.',
    { importance: 'low' },
  ),
  'ssl.secure.random.implementation': setting(
    string().unset(),
    'per-broker',
    "Java's choice of a random number generator; there is none here.",
    { importance: 'low', support: 'no-effect' },
  ),
  'ssl.cipher.suites': setting(
    list().default(''),
    'per-broker',
    'Use these cipher suites; empty leaves it to the TLS library.',
  ),
  'ssl.engine.factory.class': setting(
    className().unset(),
    'per-broker',
    'Make TLS connections by this implementation.',
    { importance: 'low', refusal: securityClasses.sslEngineFactory },
  ),
  'delegation.token.secret.key': setting(
    password().unset(),
    'read-only',
    'Sign delegation tokens with this key; without one there are no tokens.',
  ),
  'delegation.token.master.key': setting(
    password().unset(),
    'read-only',
    'Older name of delegation.token.secret.key.',
    { isLegacy: true },
  ),
  'delegation.token.max.lifetime.ms': setting(
    int64().min(1).default('604800000'),
    'read-only',
    'Renew no delegation token beyond this age.',
  ),
  'delegation.token.expiry.time.ms': setting(
    int64().min(1).default('86400000'),
    'read-only',
    'Let a delegation token end after this time unless it is renewed.',
  ),
  'delegation.token.expiry.check.interval.ms': setting(
    int64().min(1).default('3600000'),
    'read-only',
    'Look for ended delegation tokens this often.',
    { importance: 'low' },
  ),
  'password.encoder.secret': setting(
    password().unset(),
    'read-only',
    'Former secret with which passwords were stored in ZooKeeper.',
    { support: 'no-effect', isLegacy: true },
  ),
  'password.encoder.old.secret': setting(
    password().unset(),
    'read-only',
    'Former secret that password.encoder.secret replaced.',
    { support: 'no-effect', isLegacy: true },
  ),
  'password.encoder.keyfactory.algorithm': setting(
    string().unset(),
    'read-only',
    'Former way to make a key of password.encoder.secret.',
    { importance: 'low', support: 'no-effect', isLegacy: true },
  ),
  'password.encoder.cipher.algorithm': setting(
    string().default('AES/CBC/PKCS5Padding'),
    'read-only',
    'Former cipher for passwords in ZooKeeper.',
    { importance: 'low', support: 'no-effect', isLegacy: true },
  ),
  'password.encoder.key.length': setting(
    int32().min(8).default('128'),
    'read-only',
    'Former length of the key for passwords in ZooKeeper.',
    { importance: 'low', support: 'no-effect', isLegacy: true },
  ),
  'password.encoder.iterations': setting(
    int32().min(1024).default('4096'),
    'read-only',
    'Former number of rounds in making the key for passwords in ZooKeeper.',
    { importance: 'low', support: 'no-effect', isLegacy: true },
  ),
}
