import { formatJsonDouble } from '@ottla/java-compat/json'
import {
  type ClientQuotaImage,
  ConfigResourceType,
  type MetadataImage,
  parseConfigKey,
  releaseByLevel,
  type TopicImage,
} from '@ottla/metadata'
import {
  aclText,
  brokerText,
  controllerText,
  delegationTokenText,
  partitionText,
  provenanceText,
  scramText,
} from './entry-text.ts'
import { type Folder, folder, leaf, type Node } from './tree-node.ts'

const METADATA_VERSION = 'metadata.version'

/** Presents a metadata image as folders and files, with the same names and contents as kafka-metadata-shell. */
export function metadataTree(image: MetadataImage): Folder {
  return folder([
    ['acls', () => folder([['byId', () => files(image.acls, aclText)]])],
    [
      'clientQuotas',
      () => folder([...image.clientQuotas.values()].map((quota) => [quotaName(quota), () => quotas(quota)])),
    ],
    ['cluster', () => clusterFolder(image)],
    [
      'configs',
      () =>
        folder([...image.configs].map(([key, settings]) => [configName(key), () => files(settings, (text) => text)])),
    ],
    ['delegationToken', () => files(image.delegationTokens, delegationTokenText)],
    ['features', () => featuresFolder(image)],
    // Shows -1 if the cluster has never allocated a producer ID.
    ['producerIds', () => folder([['nextProducerId', () => leaf(image.nextProducerId || -1)]])],
    ['provenance', () => leaf(provenanceText(image))],
    ['scram', () => scramFolder(image)],
    ['topics', () => topicsFolder(image)],
  ])
}

function files<Key extends string | number, Value>(
  entries: ReadonlyMap<Key, Value>,
  textOf: (value: Value) => string,
): Folder {
  return folder([...entries].map(([key, value]) => [String(key), () => leaf(textOf(value))]))
}

function clusterFolder(image: MetadataImage): Folder {
  return folder([
    ['brokers', () => files(image.brokers, (broker) => brokerText(broker, image.features))],
    ['controllers', () => files(image.controllers, controllerText)],
  ])
}

function featuresFolder({ features }: MetadataImage): Folder {
  const level = features.get(METADATA_VERSION)
  const version = level === undefined ? 'Optional.empty' : `Optional[${releaseByLevel(level).name}]`
  const others = [...features].filter(([name]) => name !== METADATA_VERSION)
  return folder([
    ['metadataVersion', () => leaf(version)],
    ...others.map(([name, finalized]) => [`finalized_${name}`, () => leaf(finalized)] as const),
  ])
}

const scramMechanisms = ['SCRAM-SHA-256', 'SCRAM-SHA-512']

function scramFolder({ scramCredentials }: MetadataImage): Folder {
  const usersOf = (mechanism: number) => {
    const credentials = [...scramCredentials.values()].filter((credential) => credential.mechanism === mechanism)
    return folder(credentials.map((credential) => [credential.name, () => leaf(scramText(credential))]))
  }
  return folder(scramMechanisms.map((name, index) => [name, () => usersOf(index + 1)]))
}

function topicsFolder({ topicsById, topicsByName }: MetadataImage): Folder {
  const topics = (all: ReadonlyMap<string, TopicImage>) => () =>
    folder([...all].map(([key, topic]) => [key, () => topicFolder(topic)]))
  return folder([
    ['byId', topics(topicsById)],
    ['byName', topics(topicsByName)],
  ])
}

function topicFolder({ id, name, partitions }: TopicImage): Folder {
  const entries = partitions.map((partition, number): [string, () => Node] => [
    String(number),
    () => leaf(partitionText(partition)),
  ])
  return folder([...entries, ['id', () => leaf(id)], ['name', () => leaf(name)]])
}

const configTypes = new Map<number, string>(Object.entries(ConfigResourceType).map(([name, type]) => [type, name]))

/** Names a config resource, such as `TOPIC:orders`. `BROKER` without a name holds the cluster-wide defaults. */
function configName(key: string): string {
  const { resourceType, resourceName } = parseConfigKey(key)
  const type = configTypes.get(resourceType) ?? `UNKNOWN(${resourceType})`
  return resourceName === '' ? type : `${type}:${resourceName}`
}

const quotaEntities = [
  { type: 'client-id', shown: 'clientId' },
  { type: 'user', shown: 'user' },
  { type: 'ip', shown: 'ip' },
]

/**
 * Names a quota entity, such as `clientId(web)_user(anna)`. A default entity is named `<default>`; Kafka's shell fails
 * on those.
 */
function quotaName({ entity }: ClientQuotaImage): string {
  const parts = quotaEntities.flatMap(({ type, shown }) => {
    const found = entity.find((part) => part.type === type)
    return found === undefined ? [] : [`${shown}(${found.name?.replace(/[\\()]/g, '\\$&') ?? '<default>'})`]
  })
  return parts.join('_')
}

function quotas({ quotas }: ClientQuotaImage): Folder {
  return files(quotas, formatJsonDouble)
}
