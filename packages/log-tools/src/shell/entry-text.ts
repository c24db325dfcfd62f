import type {
  AclImage,
  BrokerImage,
  ControllerImage,
  DelegationTokenImage,
  EndpointImage,
  MetadataImage,
  PartitionImage,
  ScramCredentialImage,
} from '@ottla/metadata'

/** Formats metadata entries exactly as Kafka's tools do, so that scripts that parse them keep working. */

type Members = readonly (readonly [name: string, value: unknown])[]

export function brokerText(broker: BrokerImage, features: MetadataImage['features']): string {
  const hasCordoned = (features.get('metadata.version') ?? 0) >= CORDONED_FROM
  return parenthesized('BrokerRegistration', [
    ['id', broker.id],
    ['epoch', broker.epoch],
    ['incarnationId', broker.incarnationId],
    ['listeners', listenersText(broker.endpoints)],
    ['supportedFeatures', featuresText(broker.features)],
    ['rack', broker.rack === null ? 'Optional.empty' : `Optional[${broker.rack}]`],
    ['fenced', broker.isFenced],
    ['inControlledShutdown', broker.inControlledShutdown],
    ['isMigratingZkBroker', false],
    ['directories', listText([...broker.directoryIds].sort())],
    ['cordonedDirectories', hasCordoned ? listText([...broker.cordonedDirectoryIds].sort()) : null],
  ])
}

/** The first `metadata.version` level at which broker registrations include cordoned directories. */
const CORDONED_FROM = 30

export function controllerText(controller: ControllerImage): string {
  return parenthesized('ControllerRegistration', [
    ['id', controller.id],
    ['incarnationId', controller.incarnationId],
    ['zkMigrationReady', controller.zkMigrationReady],
    ['listeners', listenersText(controller.endpoints)],
    ['supportedFeatures', featuresText(controller.features)],
  ])
}

export function partitionText(partition: PartitionImage): string {
  return parenthesized('PartitionRegistration', [
    ['replicas', listText(partition.replicas)],
    ['directories', listText(partition.directories)],
    ['isr', listText(partition.isr)],
    ['removingReplicas', listText(partition.removingReplicas)],
    ['addingReplicas', listText(partition.addingReplicas)],
    ['elr', listText(partition.eligibleLeaderReplicas)],
    ['lastKnownElr', listText(partition.lastKnownElr)],
    ['leader', partition.leader],
    ['leaderRecoveryState', partition.leaderRecoveryState === 0 ? 'RECOVERED' : 'RECOVERING'],
    ['leaderEpoch', partition.leaderEpoch],
    ['partitionEpoch', partition.partitionEpoch],
  ])
}

const resourceTypes = ['UNKNOWN', 'ANY', 'TOPIC', 'GROUP', 'CLUSTER', 'TRANSACTIONAL_ID', 'DELEGATION_TOKEN', 'USER']
const patternTypes = ['UNKNOWN', 'ANY', 'MATCH', 'LITERAL', 'PREFIXED']
const permissionTypes = ['UNKNOWN', 'ANY', 'DENY', 'ALLOW']
const operations = [
  ...['UNKNOWN', 'ANY', 'ALL', 'READ', 'WRITE', 'CREATE', 'DELETE', 'ALTER', 'DESCRIBE', 'CLUSTER_ACTION'],
  ...['DESCRIBE_CONFIGS', 'ALTER_CONFIGS', 'IDEMPOTENT_WRITE', 'CREATE_TOKENS', 'DESCRIBE_TOKENS', 'TWO_PHASE_COMMIT'],
]

export function aclText(acl: AclImage): string {
  return `StandardAcl[${membersText([
    ['resourceType', nameIn(resourceTypes, acl.resourceType)],
    ['resourceName', acl.resourceName],
    ['patternType', nameIn(patternTypes, acl.patternType)],
    ['principal', acl.principal],
    ['host', acl.host],
    ['operation', nameIn(operations, acl.operation)],
    ['permissionType', nameIn(permissionTypes, acl.permissionType)],
  ])}]`
}

export function scramText({ salt, storedKey, serverKey, iterations }: ScramCredentialImage): string {
  const hex = (bytes: Uint8Array) => Buffer.from(bytes).toString('hex')
  return parenthesized('ScramCredentialData', [
    ['salt', hex(salt)],
    ['storedKey', hex(storedKey)],
    ['serverKey', hex(serverKey)],
    ['iterations', iterations],
  ])
}

export function delegationTokenText(token: DelegationTokenImage): string {
  return parenthesized('DelegationTokenData', [
    ['tokenId', token.tokenId],
    ['owner', token.owner],
    ['tokenRequester', token.requester],
    ['renewers', listText(token.renewers)],
    ['issueTimestamp', token.issueTimestamp],
    ['maxTimestamp', token.maxTimestamp],
    ['expiryTimestamp', token.expirationTimestamp],
  ])
}

/** Formats the offset, epoch and time of the last record included in a metadata image. */
export function provenanceText({ offset, epoch, timestampMs }: MetadataImage): string {
  const time = new Date(timestampMs).toISOString().replace(/(:00)?\.000Z$|Z$/, '')
  return `offset ${offset}, epoch ${epoch}, time ${time}Z[UTC]`
}

const securityProtocols = ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL']

function listenersText(endpoints: readonly EndpointImage[]): string {
  const sorted = [...endpoints].sort((left, right) => (left.name < right.name ? -1 : 1))
  const texts = sorted.map(({ name, host, port, securityProtocol }) =>
    parenthesized('Endpoint', [
      ['listenerName', `'${name}'`],
      ['securityProtocol', nameIn(securityProtocols, securityProtocol)],
      ['host', `'${host}'`],
      ['port', port],
    ]),
  )
  return listText(texts)
}

function featuresText(features: BrokerImage['features']): string {
  const ranges = [...features].map(([name, { min, max }]) => `${name}: ${min}-${max}`)
  return `{${ranges.sort().join(', ')}}`
}

function parenthesized(type: string, members: Members): string {
  return `${type}(${membersText(members)})`
}

function membersText(members: Members): string {
  return members.map(([name, value]) => `${name}=${value}`).join(', ')
}

function listText(items: readonly unknown[]): string {
  return `[${items.join(', ')}]`
}

function nameIn(names: readonly string[], code: number): string {
  return names[code] ?? `UNKNOWN(${code})`
}
