/** The settings that `ottla cluster init` writes. They follow docs/deploy/production-checklist.md. */
import { formatProperties } from '@ottla/java-compat/properties'
import { isLoopback } from '@ottla/platform'
import type { ClusterDescription } from './cluster-description.ts'
import { CONTROLLER_COUNT, formatAddress } from './nodes.ts'

const LAYOUTS = {
  systemd: { files: '/etc/ottla', state: '/var/lib/ottla' },
  container: { files: '/mnt/shared/config', state: '/var/lib/kafka/data' },
}
const SCRAM_MODULE = 'org.apache.kafka.common.security.scram.ScramLoginModule'

/** The cluster id keeps other certificates of a shared authority from being super users. */
export const nodeSubjectOf = ({ clusterId }: ClusterDescription) => `ottla-node-${clusterId}`

export function formatServerSettings(cluster: ClusterDescription, id: number, directory: string): string {
  const { clusterId, layout, store, nodes } = cluster
  const node = nodes[id - 1]!
  const { files, state } = layout === 'in-place' ? { files: directory, state: directory } : LAYOUTS[layout]
  const isController = id <= CONTROLLER_COUNT
  const names = ['CLIENTS', 'NODES', ...(isController ? (['CONTROLLER'] as const) : [])] as const
  const listenersAt = (host: string) =>
    names.map((name) => `${name}://${formatAddress({ ...node, host }, name)}`).join()
  const loopback = isLoopback(node.host) ? node.host : undefined
  return formatSections({
    'This node': {
      'node.id': id,
      'process.roles': isController ? 'broker,controller' : 'broker',
      'broker.rack': node.rack ?? node.host,
      listeners: listenersAt(loopback ?? ''),
      'advertised.listeners': listenersAt(node.host),
      'log.dirs': `${state}/data`,
    },
    ...(layout === 'container'
      ? { 'The image serves metrics and probes on port 9404, without a login. OTTLA_METRICS_LISTEN changes that.': {} }
      : {
          'Metrics and probes have no login. Change this to a private address that Prometheus can reach.': {
            'metrics.listen': formatAddress({ ...node, host: loopback ?? '127.0.0.1' }, 'METRICS'),
          },
        }),
    'The cluster': {
      'controller.quorum.voters': nodes
        .slice(0, CONTROLLER_COUNT)
        .map((each, index) => `${index + 1}@${formatAddress(each, 'CONTROLLER')}`)
        .join(),
      'default.replication.factor': 3,
      'min.insync.replicas': 2,
      'min.insync.replicas.follow.file': true,
      'auto.create.topics.enable': false,
    },
    'An empty disk is formatted at the start.': {
      'format.cluster.id': clusterId,
      ...(isController && {
        'format.admin.password': `\${file:${files}/secrets.properties:admin.password}`,
        'config.providers': 'file',
        'config.providers.file.class': 'org.apache.kafka.common.config.provider.FileConfigProvider',
        'config.providers.file.param.allowed.paths': files,
      }),
    },
    'Clients log in with a password, and nodes with their certificate.': {
      'listener.security.protocol.map': 'CLIENTS:SASL_SSL,NODES:SSL,CONTROLLER:SSL',
      'inter.broker.listener.name': 'NODES',
      'controller.listener.names': 'CONTROLLER',
      'allow.insecure.listeners': false,
      'ssl.keystore.type': 'PEM',
      'ssl.keystore.location': `${files}/node.pem`,
      'ssl.truststore.type': 'PEM',
      'ssl.truststore.location': `${files}/ca.pem`,
      'listener.name.nodes.ssl.client.auth': 'required',
      'listener.name.controller.ssl.client.auth': 'required',
      'sasl.enabled.mechanisms': 'SCRAM-SHA-512',
      'listener.name.clients.scram-sha-512.sasl.jaas.config': `${SCRAM_MODULE} required;`,
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': `User:CN=${nodeSubjectOf(cluster)};User:admin`,
      'audit.log.dir': `${state}/audit`,
    },
    ...(store !== undefined && {
      'Tiered storage and snapshots. The snapshots include the users, because the store is encrypted.': {
        'remote.log.storage.url': store,
        'rsm.config.encryption.enabled': true,
        'rsm.config.encryption.key.pair.id': 'first',
        'rsm.config.encryption.key.pairs': 'first',
        'rsm.config.encryption.key.pairs.first.public.key.file': `${files}/store.pub.pem`,
        'rsm.config.encryption.key.pairs.first.private.key.file': `${files}/store.pem`,
      },
    }),
  })
}

/** The profile holds the authority's certificate itself, so it works wherever it is copied. */
export function formatAdminProfile({ nodes }: ClusterDescription, password: string, authority: string): string {
  return formatSections({
    "The administrator's login, for --command-config.": {
      'bootstrap.servers': nodes.map((node) => formatAddress(node)).join(),
      'security.protocol': 'SASL_SSL',
      'sasl.mechanism': 'SCRAM-SHA-512',
      'sasl.jaas.config': `${SCRAM_MODULE} required username="admin" password="${password}";`,
      'ssl.truststore.type': 'PEM',
      'ssl.truststore.certificates': authority,
    },
  })
}

function formatSections(
  sections: Readonly<Record<string, Readonly<Record<string, string | number | boolean>>>>,
): string {
  const texts = Object.entries(sections).map(([comment, settings]) =>
    formatProperties(
      Object.entries(settings).map(([name, value]) => [name, String(value)]),
      [` ${comment}`],
    ),
  )
  // People edit these files, and a value needs no escape for these two characters.
  return texts.join('\n').replace(/\\([:=])/g, '$1')
}
