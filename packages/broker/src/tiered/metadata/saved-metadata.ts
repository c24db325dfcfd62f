import { type BrokerConfig, describeBrokerDefaults } from '@ottla/broker-config'
import { findStateNamed, neverExpires } from '@ottla/client/service-topics'
import {
  BALANCER_STATE,
  CONSUMER_OFFSETS,
  ConfigResourceType,
  configKey,
  isReservedTopic,
  LINK_STATE,
  linkedTopicOf,
  linkStateOf,
  type MetadataImage,
  parseConfigKey,
  type TopicImage,
} from '@ottla/metadata'
import { REMOTE_METADATA_TOPIC } from '@ottla/tiered-storage'
import type { SavedLink, SavedMetadata, SavedTopic } from '@ottla/tiered-storage/recovery'

export interface SavedScope {
  readonly clusterId: string
  readonly config: BrokerConfig
  readonly includesSecrets: boolean
}

const { BROKER, GROUP, CLIENT_METRICS, TOPIC } = ConfigResourceType
/** Settings that are not saved: throttles and drains apply only to the brokers of this cluster. */
const OF_THESE_BROKERS = /\.replication\.throttled\.|^balancer\.drain\.brokers$/

/** Returns the topics whose records belong in the snapshot, and those that are withheld because of secrets. */
export function selectSavedTopics(image: MetadataImage, { config, includesSecrets }: SavedScope) {
  const saved = new Set<TopicImage>()
  const withheld: string[] = []
  for (const topic of image.topicsByName.values()) {
    const { part, hasSecrets } = findStateNamed(topic.name) ?? {}
    // The offsets of sources are saved only with their connectors. A linked service still runs on the link's source.
    const isService = part === 'connectors' || part === 'statements' || (part === 'source-offsets' && includesSecrets)
    if (!config.remoteLogSnapshotTopics.includes(topic.name) && (!isService || linkedTopicOf(image, topic.id))) continue
    if (hasSecrets && !includesSecrets) withheld.push(topic.name)
    else saved.add(topic)
  }
  return { saved, withheld }
}

/** A MySQL connector needs its schema history, whose topic has no default name, but always has this shape. */
export function mayBeHistory(image: MetadataImage, { id, name, partitions }: TopicImage, scope: SavedScope): boolean {
  const configs = image.configs.get(configKey(TOPIC, name))
  return (
    scope.includesSecrets &&
    partitions.length === 1 &&
    neverExpires(configs?.get('retention.ms')) &&
    configs?.get('remote.storage.enable') !== 'true' &&
    findStateNamed(name) === undefined &&
    !scope.config.remoteLogSnapshotTopics.includes(name) &&
    !linkedTopicOf(image, id)
  )
}

/** Selects the metadata that a new cluster can take over, and names the rest. */
export function describeCluster(image: MetadataImage, scope: SavedScope): SavedMetadata {
  const { clusterId, config, includesSecrets } = scope
  const { saved, withheld } = selectSavedTopics(image, scope)
  const omitted = new Set(withheld.map((name) => `the secrets in ${name}`))
  const configsAt = (key: string) =>
    [...(image.configs.get(key) ?? [])].filter(([name]) => !OF_THESE_BROKERS.test(name))
  const topics: SavedTopic[] = []
  for (const topic of image.topicsByName.values()) {
    const { name, id, partitions } = topic
    if (isReservedTopic(name, config) || name === REMOTE_METADATA_TOPIC) continue
    const { replicas, removingReplicas } = partitions[0]!
    topics.push({
      name,
      id,
      partitions: partitions.length,
      replicationFactor: replicas.length - removingReplicas.length,
      configs: Object.fromEntries(configsAt(configKey(TOPIC, name))),
      hasRecords: saved.has(topic),
      ...(mayBeHistory(image, topic, scope) && { mayBeHistory: true }),
    })
  }
  const settings: SavedMetadata['settings'][number][] = []
  for (const key of image.configs.keys()) {
    const { resourceType, resourceName: name } = parseConfigKey(key)
    if (resourceType === TOPIC || key === BALANCER_STATE.key || key === LINK_STATE.key) continue
    const configs = new Map(configsAt(key))
    if (resourceType === BROKER) {
      // A setting is saved only if DescribeConfigs would show its whole value.
      const shown = new Map(describeBrokerDefaults(configs).map((setting) => [setting.name, setting.value]))
      for (const [setting, value] of configs) {
        if (name === '' && (includesSecrets || shown.get(setting) === value)) continue
        configs.delete(setting)
        omitted.add(`the setting ${setting} of ${name === '' ? 'all brokers' : `broker ${name}`}`)
      }
    }
    const type = resourceType === GROUP ? 'group' : resourceType === CLIENT_METRICS ? 'client-metrics' : 'broker'
    if (configs.size > 0) settings.push({ resource: { type, name }, configs: Object.fromEntries(configs) })
  }
  const users: SavedMetadata['users'][number][] = []
  for (const { salt, storedKey, serverKey, ...user } of image.scramCredentials.values()) {
    if (!includesSecrets) omitted.add(`the password of the user ${user.name}`)
    else users.push({ ...user, salt: toBase64(salt), storedKey: toBase64(storedKey), serverKey: toBase64(serverKey) })
  }
  if (image.delegationTokens.size > 0) omitted.add('the delegation tokens')
  if (config.auditLogDir || config.auditLogTopic) omitted.add('the audit log')
  const links = describeLinks(image)
  return {
    clusterId,
    offsetsPartitions: image.topicsByName.get(CONSUMER_OFFSETS)?.partitions.length ?? 0,
    topics,
    settings,
    acls: [...image.acls.values()],
    quotas: Array.from(image.clientQuotas.values(), ({ entity, quotas }) => ({
      entity: Object.fromEntries(entity.map(({ type, name }) => [type, name])),
      values: Object.fromEntries(quotas),
    })),
    users,
    ...(links.length > 0 && { links }),
    omitted: [...omitted],
  }
}

function describeLinks(image: MetadataImage): SavedLink[] {
  const { links, topics, deleted } = linkStateOf(image)
  return [...links.values()].flatMap(({ isClosed, sourceClusterId: _, bootstrapServers: source, ...link }) => {
    const copying: string[] = []
    const ended = [...deleted].flatMap(([topic, owner]) => (owner === link.name ? topic : []))
    for (const [id, { link: owner, state }] of topics) {
      const name = image.topicsById.get(id)?.name
      if (owner === link.name && name !== undefined) (state === 'copying' ? copying : ended).push(name)
    }
    const patterns = { topicPattern: link.topicPattern ?? '', excludePattern: link.excludePattern ?? '' }
    return isClosed ? [] : [{ settings: { ...link, ...patterns, source }, copying, ended }]
  })
}

export function toBase64(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString('base64')
}
