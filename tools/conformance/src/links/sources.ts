import { plainSettings, tlsSettings } from '@ottla/broker/testing'
import { TestAuthority } from '@ottla/platform/testing'
import { kafkaNode, ThreeNodes } from '@ottla/rig'
import { WITH_AUTHORIZER } from '../security/secured-broker.ts'
import { OldCluster, PLAIN_MODULE } from '../zookeeper/old-cluster.ts'

/** Three Kafka brokers that require logins and ACLs. */
export interface Source {
  readonly bootstrap: string
  readonly protocol: string
  readonly certificate: string
  /** The client settings of a super user. */
  readonly settings: Readonly<Record<string, string>>
  dispose(): void | Promise<void>
}

/** Settings that let six nodes share a small machine. */
export const NODE_SETTINGS = {
  'offsets.topic.num.partitions': '3',
  'transaction.state.log.num.partitions': '2',
  'default.replication.factor': '3',
  'group.initial.rebalance.delay.ms': '0',
  'log.cleaner.dedupe.buffer.size': '2097152',
  'broker.session.timeout.ms': '20000',
  'controller.quorum.fetch.timeout.ms': '10000',
}

const LOGIN = {
  'sasl.mechanism': 'PLAIN',
  'sasl.jaas.config': `${PLAIN_MODULE} username="admin" password="admin-secret";`,
}

/** Starts a source with TLS, or one with ZooKeeper and without TLS for Kafka 2. */
export async function launchSource(kafkaVersion: string): Promise<Source> {
  const authority = new TestAuthority()
  const { certificate } = authority
  const hasTls = !kafkaVersion.startsWith('2.')
  const cluster = hasTls
    ? await launchSecured(kafkaVersion, authority)
    : await OldCluster.launch({ kafkaVersion, hasTls, mechanism: 'PLAIN', settings: NODE_SETTINGS })
  const { bootstrap } = cluster
  const protocol = hasTls ? 'SASL_SSL' : 'SASL_PLAINTEXT'
  const settings = {
    'bootstrap.servers': bootstrap,
    'security.protocol': protocol,
    ...LOGIN,
    ...(hasTls && tlsSettings(authority)),
  }
  return { bootstrap, protocol, certificate, settings, dispose: () => cluster.dispose() }
}

function launchSecured(version: string, authority: TestAuthority): Promise<ThreeNodes> {
  return ThreeNodes.launch({
    programOf: (node) => kafkaNode(version, { ...node, clusterId: 'c291cmNlLW9mLWEtbGluaw' }),
    tls: { ca: authority.certificate },
    settings: {
      ...NODE_SETTINGS,
      ...WITH_AUTHORIZER,
      ...tlsSettings(authority),
      // The rig calls the client listener PLAINTEXT, whatever its protocol is.
      ...plainSettings('PLAINTEXT', ['admin']),
      'listener.name.plaintext.scram-sha-512.sasl.jaas.config':
        'org.apache.kafka.common.security.scram.ScramLoginModule required;',
      'listener.security.protocol.map': 'PLAINTEXT:SASL_SSL,CONTROLLER:PLAINTEXT',
      'inter.broker.listener.name': 'PLAINTEXT',
      'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-512',
      'sasl.mechanism.inter.broker.protocol': 'PLAIN',
      'super.users': 'User:admin;User:ANONYMOUS',
    },
  })
}
