import { boolean, className, int32, int64, list, password, setting, string } from '@ottla/platform/config'
import { securityClasses } from '../values/security-classes.ts'

/** Settings for TLS, principals and delegation tokens. */
export const securitySettings = {
  'allow.insecure.listeners': setting(
    boolean().unset(),
    'read-only',
    'Whether other machines may use a listener without authentication. With false the node does not start; if unset, it logs a warning. Apache Kafka does not have this setting.',
    { importance: 'high' },
  ),
  'principal.builder.class': setting(
    className().default('org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder'),
    'per-broker',
    'The class that determines the principal of a client.',
    {
      refusal: securityClasses.principalBuilder,
    },
  ),
  'security.providers': setting(string().unset(), 'read-only', 'The Java security providers. Ottla has none.', {
    importance: 'low',
    support: 'no-effect',
  }),
  'connections.max.reauth.ms': setting(
    int64().default('0'),
    'read-only',
    'The maximum time after which a client must authenticate again; 0 disables re-authentication.',
  ),
  'connection.authentication.timeout.ms': setting(
    int32().min(1).default('30000'),
    'read-only',
    'The time within which a connection must complete its TLS handshake and SASL login. Apache Kafka does not have this setting.',
    { isInternal: true },
  ),
  'max.unauthenticated.connections.per.ip': setting(
    int32().min(1).default('1024'),
    'read-only',
    'The maximum number of connections from one address to one listener that have not authenticated yet. Apache Kafka does not have this setting.',
    { isInternal: true },
  ),
  'ssl.client.auth': setting(
    string().oneOf(['required', 'requested', 'none']).default('none'),
    'per-broker',
    'Whether a client certificate is required, requested or not used.',
  ),
  'ssl.principal.mapping.rules': setting(
    string().default('DEFAULT'),
    'read-only',
    'The rules that map the distinguished name of a certificate to a principal.',
    { importance: 'low' },
  ),
  'ssl.allow.dn.changes': setting(
    boolean().default('false'),
    'read-only',
    'Whether a replacement certificate of this broker may have a different distinguished name.',
    { importance: 'low' },
  ),
  'ssl.allow.san.changes': setting(
    boolean().default('false'),
    'read-only',
    'Whether a replacement certificate of this broker may omit subject alternative names.',
    { importance: 'low' },
  ),
  'ssl.protocol': setting(
    string().default('TLSv1.3'),
    'per-broker',
    "The protocol of Java's SSLContext. Use ssl.enabled.protocols to choose TLS versions.",
    { support: 'no-effect' },
  ),
  'ssl.provider': setting(string().unset(), 'per-broker', 'The Java security provider for TLS. Ottla has none.', {
    support: 'no-effect',
  }),
  'ssl.enabled.protocols': setting(
    list().default('TLSv1.2,TLSv1.3'),
    'per-broker',
    'The TLS versions that are enabled.',
  ),
  'ssl.keystore.type': setting(
    string().default('JKS'),
    'per-broker',
    'The format of the key store: JKS, PKCS12 or PEM.',
  ),
  'ssl.keystore.location': setting(
    string().unset(),
    'per-broker',
    "The key store file, which holds this broker's private key and certificate.",
  ),
  'ssl.keystore.password': setting(password().unset(), 'per-broker', 'The password of the key store.'),
  'ssl.key.password': setting(password().unset(), 'per-broker', "The password of this broker's private key."),
  'ssl.keystore.key': setting(password().unset(), 'per-broker', "This broker's private key, in PEM."),
  'ssl.keystore.certificate.chain': setting(
    password().unset(),
    'per-broker',
    "This broker's certificate chain, in PEM.",
  ),
  'ssl.truststore.type': setting(
    string().default('JKS'),
    'per-broker',
    'The format of the trust store: JKS, PKCS12 or PEM.',
  ),
  'ssl.truststore.location': setting(
    string().unset(),
    'per-broker',
    'The trust store file, which holds the trusted certificates.',
  ),
  'ssl.truststore.password': setting(password().unset(), 'per-broker', 'The password of the trust store.'),
  'ssl.truststore.certificates': setting(password().unset(), 'per-broker', 'The trusted certificates, in PEM.'),
  'ssl.keymanager.algorithm': setting(
    string().default('SunX509'),
    'per-broker',
    "The algorithm of Java's key manager. Ottla has none.",
    { support: 'no-effect' },
  ),
  'ssl.trustmanager.algorithm': setting(
    string().default('PKIX'),
    'per-broker',
    "The algorithm of Java's trust manager. Ottla has none.",
    { support: 'no-effect' },
  ),
  'ssl.endpoint.identification.algorithm': setting(
    string().default('https'),
    'per-broker',
    "How a server's host name is verified against its certificate. An empty value disables the check.",
    { importance: 'low' },
  ),
  'ssl.secure.random.implementation': setting(
    string().unset(),
    'per-broker',
    'The Java random number generator for TLS. Ottla has none.',
    { importance: 'low', support: 'no-effect' },
  ),
  'ssl.cipher.suites': setting(
    list().default(''),
    'per-broker',
    "The cipher suites that are enabled. If empty, the TLS library's defaults apply.",
  ),
  'ssl.engine.factory.class': setting(className().unset(), 'per-broker', 'The class that creates TLS engines.', {
    importance: 'low',
    refusal: securityClasses.sslEngineFactory,
  }),
  'delegation.token.secret.key': setting(
    password().unset(),
    'read-only',
    'The key that signs delegation tokens. If unset, delegation tokens are disabled.',
  ),
  'delegation.token.master.key': setting(
    password().unset(),
    'read-only',
    'The older name of delegation.token.secret.key.',
    { isLegacy: true },
  ),
  'delegation.token.max.lifetime.ms': setting(
    int64().min(1).default('604800000'),
    'read-only',
    'The age beyond which a delegation token cannot be renewed.',
  ),
  'delegation.token.expiry.time.ms': setting(
    int64().min(1).default('86400000'),
    'read-only',
    'How long a delegation token is valid unless it is renewed.',
  ),
  'delegation.token.expiry.check.interval.ms': setting(
    int64().min(1).default('3600000'),
    'read-only',
    'How often expired delegation tokens are removed.',
    { importance: 'low' },
  ),
  'password.encoder.secret': setting(
    password().unset(),
    'read-only',
    'Formerly the secret that encrypted passwords in ZooKeeper.',
    { support: 'no-effect', isLegacy: true },
  ),
  'password.encoder.old.secret': setting(
    password().unset(),
    'read-only',
    'Formerly the secret that password.encoder.secret replaced.',
    { support: 'no-effect', isLegacy: true },
  ),
  'password.encoder.keyfactory.algorithm': setting(
    string().unset(),
    'read-only',
    'Formerly the algorithm that derived a key from password.encoder.secret.',
    { importance: 'low', support: 'no-effect', isLegacy: true },
  ),
  'password.encoder.cipher.algorithm': setting(
    string().default('AES/CBC/PKCS5Padding'),
    'read-only',
    'Formerly the cipher for passwords in ZooKeeper.',
    { importance: 'low', support: 'no-effect', isLegacy: true },
  ),
  'password.encoder.key.length': setting(
    int32().min(8).default('128'),
    'read-only',
    'Formerly the key length for passwords in ZooKeeper.',
    { importance: 'low', support: 'no-effect', isLegacy: true },
  ),
  'password.encoder.iterations': setting(
    int32().min(1024).default('4096'),
    'read-only',
    'Formerly the iteration count of the key derivation for passwords in ZooKeeper.',
    { importance: 'low', support: 'no-effect', isLegacy: true },
  ),
}
