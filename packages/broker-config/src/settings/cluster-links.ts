import { int32, setting, string } from '@ottla/platform/config'

/** Settings of cluster links. Apache Kafka does not have them. */
export const clusterLinkSettings = {
  'cluster.link.config.dir': setting(
    string().unset(),
    'read-only',
    "The directory with the client settings and credentials for each link's source, in a file LINK.properties. A link without a file connects without TLS or a login.",
  ),
  'cluster.link.sync.interval.ms': setting(
    int32().min(100).default('5000'),
    'cluster-wide',
    'How often a link copies new topics, partitions, settings, group offsets and ACLs. Records are copied continuously.',
  ),
}
