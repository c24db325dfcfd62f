import { type ConfigOf, type Original, originalSetting } from '@ottla/connect'
import { atLeast, JavaPattern, messageOf, oneOf, optional, positiveOrDefault, required } from '@ottla/connect/parts'

export const JAVA_PACKAGE = 'org.apache.kafka.connect.mirror'

/**
 * Defines a class setting. Java classes cannot be loaded, so only the listed built-in ones are accepted. The first is
 * the default.
 */
function builtInClass(doc: string, ...classNames: readonly [string, ...string[]]) {
  const shortNames = classNames.map((name) => name.slice(name.lastIndexOf('.') + 1))
  return optional('CLASS', classNames[0], doc, {
    recommended: classNames,
    check: (name: string) =>
      [...classNames, ...shortNames].includes(name) ? undefined : `it has to be ${classNames.join(' or ')}`,
  })
}

function patterns<const Default extends readonly string[] | null>(value: Default, doc: string) {
  const check = (list: readonly string[] | null) => {
    try {
      for (const pattern of list ?? []) new JavaPattern(pattern)
      return undefined
    } catch (error) {
      return messageOf(error)
    }
  }
  return optional('LIST', value, doc, { check, importance: 'HIGH' })
}

const formerName = (name: string) =>
  patterns(null, `The former name of \`${name}\`. If set, it overrides that setting.`)
const flag = (value: boolean, doc: string) => optional('BOOLEAN', value, doc)
const interval = (seconds: number, what: string) =>
  optional('LONG', seconds, `How often ${what}. A negative value turns it off.`)
const replicas = (value: number, topics: string) =>
  optional('SHORT', value, `The replication factor of ${topics}; -1 for the broker's default.`, {
    check: positiveOrDefault,
  })

export const flowSettings = {
  enabled: flag(true, 'Whether topics and groups are replicated. Heartbeats do not depend on it.'),
  'source.cluster.alias': required('STRING', 'The name of the source cluster.'),
  'target.cluster.alias': optional('STRING', 'target', 'The name of the target cluster.'),
  'alias.override.enabled': optional(
    'BOOLEAN',
    null,
    'Whether a dedicated MirrorMaker applies these two aliases instead of the names in `clusters`. By default it does, except to a flow that release 0.5 or earlier has started. Only Ottla has this setting.',
  ),
  'source.cluster.bootstrap.servers': optional('STRING', null, 'The brokers of the source cluster.', {
    importance: 'HIGH',
  }),
  'target.cluster.bootstrap.servers': optional('STRING', null, 'The brokers of the target cluster.', {
    importance: 'HIGH',
  }),
  'admin.timeout.ms': optional('LONG', 60_000, 'How long a request to a cluster is retried.', { check: atLeast(1) }),
  'replication.policy.class': builtInClass(
    'Whether remote topics get the source alias as a prefix, or keep their names.',
    `${JAVA_PACKAGE}.DefaultReplicationPolicy`,
    `${JAVA_PACKAGE}.IdentityReplicationPolicy`,
  ),
  'replication.policy.separator': optional('STRING', '.', 'The separator between the alias and the topic name.'),
  'replication.policy.internal.topic.separator.enabled': flag(
    true,
    'Whether the topics for checkpoints and offset syncs use that separator too.',
  ),
  'forwarding.admin.class': builtInClass(
    'Only the default is supported.',
    'org.apache.kafka.clients.admin.ForwardingAdmin',
  ),
}

/** Settings that must be the same for the source and checkpoint connectors. */
export const topicSettings = {
  topics: patterns(['.*'], 'The topics to replicate, as names or regular expressions.'),
  'topics.exclude': patterns(['mm2.*\\.internal', '.*\\.replica', '__.*'], 'The topics to exclude.'),
  'topics.blacklist': formerName('topics.exclude'),
  'topic.filter.class': builtInClass('Only the default is supported.', `${JAVA_PACKAGE}.DefaultTopicFilter`),
  'offset-syncs.topic.location': optional(
    'STRING',
    'source',
    'The cluster that holds the offset syncs.',
    oneOf('source', 'target'),
  ),
  'consumer.poll.timeout.ms': optional('LONG', 1_000, 'How long a poll waits for records.', { check: atLeast(1) }),
}

export const sourceSettings = {
  'config.properties.exclude': patterns(
    [
      'follower.replication.throttled.replicas',
      'leader.replication.throttled.replicas',
      'message.timestamp.difference.max.ms',
      'log.message.timestamp.before.max.ms',
      'log.message.timestamp.after.max.ms',
      'message.timestamp.type',
      'unclean.leader.election.enable',
      'min.insync.replicas',
    ],
    'The topic configs to exclude.',
  ),
  'config.properties.blacklist': formerName('config.properties.exclude'),
  'config.property.filter.class': builtInClass(
    'Only the default is supported.',
    `${JAVA_PACKAGE}.DefaultConfigPropertyFilter`,
  ),
  'use.defaults.from': optional(
    'STRING',
    'target',
    'The cluster whose default applies if a source topic does not set a config. Empty means `target`.',
    oneOf('source', 'target', ''),
  ),
  'refresh.topics.enabled': flag(true, 'Whether new topics and partitions are found while the connector runs.'),
  'refresh.topics.interval.seconds': interval(600, 'to check for new topics and partitions'),
  'sync.topic.configs.enabled': flag(true, 'Whether changes of topic configs are copied.'),
  'sync.topic.configs.interval.seconds': interval(600, 'topic configs are copied'),
  'sync.topic.acls.enabled': flag(true, 'Whether the ACLs of topics are copied.'),
  'sync.topic.acls.remove.revoked': flag(
    false,
    'Whether a copied permission is deleted when the source revokes it. Otherwise that is reported as a gap.',
  ),
  'sync.topic.acls.interval.seconds': interval(600, 'ACLs are copied'),
  'replication.factor': { ...replicas(2, 'new remote topics'), type: 'INT' as const },
  'offset-syncs.topic.replication.factor': replicas(3, 'the offset syncs topic'),
  'offset.lag.max': optional('LONG', 100, 'How many records may be copied between two offset syncs.', {
    check: atLeast(0),
  }),
  'emit.offset-syncs.enabled': flag(true, 'Whether offset syncs are written. Checkpoints need them.'),
  'heartbeats.replication.enabled': flag(
    true,
    'Whether heartbeats are replicated even if `topics` does not match them.',
  ),
}

export const checkpointSettings = {
  groups: patterns(['.*'], 'The consumer groups to follow, as names or regular expressions.'),
  'groups.exclude': patterns(['console-consumer-.*', 'connect-.*', '__.*'], 'The groups to exclude.'),
  'groups.blacklist': formerName('groups.exclude'),
  'group.filter.class': builtInClass('Only the default is supported.', `${JAVA_PACKAGE}.DefaultGroupFilter`),
  'refresh.groups.enabled': flag(true, 'Whether new groups are found while the connector runs.'),
  'refresh.groups.interval.seconds': interval(600, 'to check for new groups'),
  'emit.checkpoints.enabled': flag(true, 'Whether checkpoints are written.'),
  'emit.checkpoints.interval.seconds': interval(60, 'checkpoints are written'),
  'sync.group.offsets.enabled': flag(
    false,
    'Whether translated offsets are committed for groups that are idle in the target.',
  ),
  'sync.group.offsets.interval.seconds': interval(60, 'translated offsets are committed'),
  'checkpoints.topic.replication.factor': replicas(3, 'the checkpoints topic'),
}

export const heartbeatSettings = {
  'emit.heartbeats.enabled': flag(true, 'Whether heartbeats are written.'),
  'emit.heartbeats.interval.seconds': interval(1, 'a heartbeat is written'),
  'heartbeats.topic.replication.factor': replicas(3, 'the heartbeats topic'),
}

export const sourceConfig = { ...flowSettings, ...topicSettings, ...sourceSettings }
export const checkpointConfig = { ...flowSettings, ...topicSettings, ...checkpointSettings }
export const heartbeatConfig = { ...flowSettings, ...heartbeatSettings }

const { noEffect, supported } = originalSetting
const unprefixed = noEffect('Clients read it only with the prefix source.cluster. or target.cluster.')
const metrics = noEffect('Metrics are served at GET /metrics.')
const ofAnotherConnector = supported('A setting of the other MirrorMaker connectors, which often share one config.')

/** The settings of Kafka's MirrorMaker connectors that a connector here does not declare. */
export const otherSettings: Original['settings'] = {
  'source.*': supported('A setting for the clients of the source cluster.'),
  'target.*': supported('A setting for the clients of the target cluster.'),
  ...Object.fromEntries(
    ['admin', 'consumer', 'producer'].map((role) => [`${role}.*`, supported(`A setting for every ${role} client.`)]),
  ),
  'security.protocol': unprefixed,
  'ssl.*': unprefixed,
  'sasl.*': unprefixed,
  'metric.reporters': metrics,
  'metric.names.formats': metrics,
  'add.source.alias.to.metrics': metrics,
  'use.incremental.alter.configs': noEffect('Configs are always altered incrementally.'),
  'config.providers': noEffect("The worker's config providers apply."),
  ...Object.fromEntries(
    Object.keys({ ...sourceConfig, ...checkpointConfig, ...heartbeatConfig }).map((name) => [name, ofAnotherConnector]),
  ),
}

export type FlowConfig = ConfigOf<typeof flowSettings>
export type TopicConfig = FlowConfig & ConfigOf<typeof topicSettings>
export type SourceConfig = ConfigOf<typeof sourceConfig>
export type CheckpointConfig = ConfigOf<typeof checkpointConfig>

/** The minimum interval of a periodic job, so that a configured interval of 0 does not cause a busy loop. */
const INTERVAL_MIN_MS = 100

/**
 * Returns the interval configured by `NAME.enabled` and `NAME.interval.seconds`, or undefined if the job is disabled.
 */
export function intervalMsOf<Name extends string>(
  config: Readonly<Record<`${NoInfer<Name>}.enabled` | `${NoInfer<Name>}.interval.seconds`, boolean | number>>,
  name: Name,
): number | undefined {
  const seconds = Number(config[`${name}.interval.seconds`])
  return config[`${name}.enabled`] && seconds >= 0 ? Math.max(INTERVAL_MIN_MS, seconds * 1000) : undefined
}
