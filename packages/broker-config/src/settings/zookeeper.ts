import { boolean, int32, list, password, setting, string } from '@ottla/platform/config'
import { isNamed } from '../limits.ts'

/** Legacy settings of ZooKeeper-based clusters. `ottla migrate from-zookeeper` converts such a cluster. */
export const zookeeperSettings = {
  'zookeeper.connect': setting(string().unset(), 'read-only', 'Formerly the addresses of ZooKeeper.', {
    importance: 'high',
    support: 'no-effect',
    isLegacy: true,
    refusal: { when: isNamed, because: 'metadata in ZooKeeper cannot be used' },
  }),
  'zookeeper.session.timeout.ms': setting(
    int32().default('18000'),
    'read-only',
    'Formerly the ZooKeeper session timeout.',
    { importance: 'high', support: 'no-effect', isLegacy: true },
  ),
  'zookeeper.connection.timeout.ms': setting(
    int32().unset(),
    'read-only',
    'Formerly the timeout for connecting to ZooKeeper.',
    { importance: 'high', support: 'no-effect', isLegacy: true },
  ),
  'zookeeper.set.acl': setting(boolean().default('false'), 'read-only', 'Formerly enabled ACLs in ZooKeeper.', {
    importance: 'high',
    support: 'no-effect',
    isLegacy: true,
  }),
  'zookeeper.max.in.flight.requests': setting(
    int32().min(1).default('10'),
    'read-only',
    'Formerly the maximum number of in-flight requests to ZooKeeper.',
    { importance: 'high', support: 'no-effect', isLegacy: true },
  ),
  'zookeeper.ssl.client.enable': setting(
    boolean().default('false'),
    'read-only',
    'Formerly enabled TLS for ZooKeeper connections.',
    { support: 'no-effect', isLegacy: true },
  ),
  'zookeeper.clientCnxnSocket': setting(
    string().unset(),
    'read-only',
    'Formerly the Java socket class for ZooKeeper connections.',
    {
      support: 'no-effect',
      isLegacy: true,
    },
  ),
  'zookeeper.ssl.keystore.location': setting(
    string().unset(),
    'read-only',
    'Formerly the key store for ZooKeeper connections.',
    {
      support: 'no-effect',
      isLegacy: true,
    },
  ),
  'zookeeper.ssl.keystore.password': setting(
    password().unset(),
    'read-only',
    'Formerly the key store password for ZooKeeper connections.',
    { support: 'no-effect', isLegacy: true },
  ),
  'zookeeper.ssl.keystore.type': setting(
    string().unset(),
    'read-only',
    'Formerly the key store format for ZooKeeper connections.',
    { support: 'no-effect', isLegacy: true },
  ),
  'zookeeper.ssl.truststore.location': setting(
    string().unset(),
    'read-only',
    'Formerly the trust store for ZooKeeper connections.',
    {
      support: 'no-effect',
      isLegacy: true,
    },
  ),
  'zookeeper.ssl.truststore.password': setting(
    password().unset(),
    'read-only',
    'Formerly the trust store password for ZooKeeper connections.',
    { support: 'no-effect', isLegacy: true },
  ),
  'zookeeper.ssl.truststore.type': setting(
    string().unset(),
    'read-only',
    'Formerly the trust store format for ZooKeeper connections.',
    { support: 'no-effect', isLegacy: true },
  ),
  'zookeeper.ssl.protocol': setting(
    string().default('TLSv1.2'),
    'read-only',
    'Formerly the TLS version for ZooKeeper connections.',
    { importance: 'low', support: 'no-effect', isLegacy: true },
  ),
  'zookeeper.ssl.enabled.protocols': setting(
    list().unset(),
    'read-only',
    'Formerly the enabled TLS versions for ZooKeeper connections.',
    { importance: 'low', support: 'no-effect', isLegacy: true },
  ),
  'zookeeper.ssl.cipher.suites': setting(
    list().unset(),
    'read-only',
    'Formerly the cipher suites for ZooKeeper connections.',
    {
      importance: 'low',
      support: 'no-effect',
      isLegacy: true,
    },
  ),
  'zookeeper.ssl.endpoint.identification.algorithm': setting(
    string().default('HTTPS'),
    'read-only',
    'Formerly controlled host name verification for ZooKeeper connections.',
    { importance: 'low', support: 'no-effect', isLegacy: true },
  ),
  'zookeeper.ssl.crl.enable': setting(
    boolean().default('false'),
    'read-only',
    'Formerly enabled certificate revocation lists for ZooKeeper connections.',
    { importance: 'low', support: 'no-effect', isLegacy: true },
  ),
  'zookeeper.ssl.ocsp.enable': setting(
    boolean().default('false'),
    'read-only',
    'Formerly enabled OCSP for ZooKeeper connections.',
    { importance: 'low', support: 'no-effect', isLegacy: true },
  ),
}
