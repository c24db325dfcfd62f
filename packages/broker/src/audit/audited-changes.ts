import { brokerSettingOf, groupDefinition, topicDefinition } from '@ottla/broker-config'
import { bindingOfCreation } from '@ottla/controller'
import { ConfigResourceType, scramMechanisms } from '@ottla/metadata'
import { maskUrlPasswords } from '@ottla/platform'
import { type ApiSpec, errorCodes, extensionIn } from '@ottla/protocol'
import * as messages from '@ottla/protocol/messages'
import { type LinkCommand, type LinkReport, linkCommand, linkReport } from '@ottla/protocol/records'
import {
  type AclBinding,
  CLUSTER_NAME,
  describeAcl,
  nameOfCode,
  type ResourceType,
  resourceTypes,
} from '@ottla/security/acl'

/** One change that a request made or attempted. */
export interface Change {
  readonly resourceType: ResourceType | undefined
  readonly resourceName: string
  readonly detail?: string | undefined
  readonly errorCode: number
}

/**
 * Extracts the changes from a request and its response. Each extractor copies only named fields, so that no password,
 * key or HMAC reaches the audit log.
 */
type ChangesOf = (request: never, response: never) => Change[]

interface AlteredSettings {
  readonly resourceType: number
  readonly resourceName: string
  readonly configs: readonly { name: string; value: string | null; configOperation?: number }[]
}

const SETTING_OPERATIONS = ['set', 'delete', 'append', 'subtract']

/** The change extractor for each API key. The handler table decides which APIs are audited. */
export const changesByApi: ReadonlyMap<number, ChangesOf> = new Map([
  of(messages.createTopicsApi, ({ topics }, response) => {
    const asked = new Map(topics.map((topic) => [topic.name, topic]))
    return response.topics.flatMap(({ name, errorCode, numPartitions, replicationFactor }) => {
      const size =
        numPartitions > 0 ? `${numPartitions} partitions, replication factor ${replicationFactor}` : undefined
      const configs = asked.get(name)?.configs ?? []
      const resource = { resourceType: ConfigResourceType.TOPIC, resourceName: name, configs }
      return [
        on('TOPIC', name, errorCode, size),
        ...(configs.length === 0 ? [] : ofSettings([resource], [{ errorCode }])),
      ]
    })
  }),
  of(messages.deleteTopicsApi, (_, { responses }) =>
    responses.map(({ name, topicId, errorCode }) => on('TOPIC', name ?? String(topicId), errorCode)),
  ),
  of(messages.createPartitionsApi, ({ topics }, { results }) => {
    const counts = new Map(topics.map(({ name, count }) => [name, count]))
    return results.map(({ name, errorCode }) => on('TOPIC', name, errorCode, `${counts.get(name)} partitions`))
  }),
  of(messages.deleteRecordsApi, (_, { topics }) =>
    ofPartitions(topics, ({ lowWatermark = -1 }) => (lowWatermark < 0 ? '' : ` before offset ${lowWatermark}`)),
  ),
  of(messages.alterPartitionReassignmentsApi, (request, response) => {
    const [{ topics }, { errorCode, responses }] = [request, response]
    // Only a command that has a report is known to be well-formed.
    const report = extensionIn(linkReport, response)
    if (report !== undefined) return [ofLinkCommand(extensionIn(linkCommand, request)!, report)]
    const targets = byPartition(topics, ({ replicas }) => (replicas === null ? ' cancelled' : ` to ${replicas.join()}`))
    return errorCode ? [onCluster(errorCode)] : ofPartitions(responses, targets)
  }),
  of(messages.deleteGroupsApi, (_, { results }) =>
    results.map(({ groupId, errorCode }) => on('GROUP', groupId, errorCode)),
  ),
  of(messages.offsetDeleteApi, ({ groupId }, { errorCode, topics }) =>
    errorCode ? [on('GROUP', groupId, errorCode)] : inGroup(groupId, ofPartitions(topics)),
  ),
  of(messages.alterConfigsApi, ({ resources }, { responses }) => ofSettings(resources, responses)),
  of(messages.incrementalAlterConfigsApi, ({ resources }, { responses }) => ofSettings(resources, responses)),
  of(messages.createAclsApi, ({ creations }, { results }) =>
    creations.map((creation, index) => onAcl(bindingOfCreation(creation), results[index]?.errorCode)),
  ),
  of(messages.deleteAclsApi, (_, { filterResults }) =>
    filterResults.flatMap(({ errorCode, matchingAcls }) =>
      errorCode ? [onCluster(errorCode)] : matchingAcls.map((acl) => onAcl(acl, acl.errorCode)),
    ),
  ),
  of(messages.alterUserScramCredentialsApi, ({ upsertions, deletions }, { results }) => {
    const codes = new Map(results.map(({ user, errorCode }) => [user, errorCode]))
    const changeOf = (verb: string, { name, mechanism }: (typeof deletions)[number]) =>
      on('USER', name, codes.get(name), `${verb} ${scramMechanisms.get(mechanism)?.name ?? mechanism}`)
    return [...upsertions.map((each) => changeOf('set', each)), ...deletions.map((each) => changeOf('delete', each))]
  }),
  of(messages.alterClientQuotasApi, ({ entries }, response) => {
    const formatEntity = ({ entity }: Pick<(typeof entries)[number], 'entity'>) =>
      entity
        .map(({ entityType, entityName }) => `${entityType}=${entityName ?? '<default>'}`)
        .sort()
        .join(' ')
    const codes = new Map(response.entries.map((entry) => [formatEntity(entry), entry.errorCode]))
    return entries.map((entry) => {
      const values = entry.ops.map(({ key, value, remove }) => (remove ? `delete ${key}` : `set ${key}=${value}`))
      return onCluster(codes.get(formatEntity(entry)), `${formatEntity(entry)}: ${values.join(', ')}`)
    })
  }),
  of(messages.createDelegationTokenApi, (_, { tokenId = '', principalType, principalName, errorCode }) => [
    on('DELEGATION_TOKEN', tokenId, errorCode, errorCode ? undefined : `owner ${principalType}:${principalName}`),
  ]),
  of(messages.renewDelegationTokenApi, (_, { errorCode }) => [on('DELEGATION_TOKEN', '', errorCode)]),
  of(messages.expireDelegationTokenApi, (_, { errorCode }) => [on('DELEGATION_TOKEN', '', errorCode)]),
  of(messages.updateFeaturesApi, ({ featureUpdates }, { errorCode }) =>
    featureUpdates.map(({ feature, maxVersionLevel }) => onCluster(errorCode, `${feature}=${maxVersionLevel}`)),
  ),
  of(messages.electLeadersApi, (_, { errorCode, replicaElectionResults }) =>
    errorCode
      ? [onCluster(errorCode)]
      : replicaElectionResults.flatMap(({ topic, partitionResult }) =>
          partitionResult.map((each) => on('TOPIC', topic, each.errorCode, `partition ${each.partitionId}`)),
        ),
  ),
  of(messages.alterReplicaLogDirsApi, ({ dirs }, { results }) => {
    const moves = dirs.flatMap(({ path, topics }) =>
      topics.map(({ name, partitions }) => ({
        name,
        partitions: partitions.map((partitionIndex) => ({ partitionIndex, path })),
      })),
    )
    return ofPartitions(
      named(results),
      byPartition(moves, ({ path }) => ` to ${path}`),
    )
  }),
  of(messages.alterShareGroupOffsetsApi, ({ groupId, topics }, { errorCode, responses }) => {
    const offsets = byPartition(named(topics), ({ startOffset }) => ` to offset ${startOffset}`)
    return errorCode ? [on('GROUP', groupId, errorCode)] : inGroup(groupId, ofPartitions(named(responses), offsets))
  }),
  of(messages.deleteShareGroupOffsetsApi, ({ groupId }, { errorCode, responses }) =>
    errorCode
      ? [on('GROUP', groupId, errorCode)]
      : responses.map(({ topicName, errorCode }) => on('GROUP', groupId, errorCode, topicName)),
  ),
  of(messages.offsetCommitApi, ({ groupId, topics }, response) => {
    // From version 10, the request has topic ids only. The handler's response has the names too.
    const names = new Map(response.topics.map(({ topicId, name }) => [topicId, name]))
    const withName = <Topic extends { name: string; topicId: string }>(topic: Topic) => ({
      ...topic,
      name: topic.name || names.get(topic.topicId) || topic.topicId,
    })
    const offsets = byPartition(topics.map(withName), ({ committedOffset }) => ` to offset ${committedOffset}`)
    return inGroup(groupId, ofPartitions(response.topics.map(withName), offsets))
  }),
  of(messages.leaveGroupApi, ({ groupId }, { errorCode, members }) =>
    errorCode
      ? [on('GROUP', groupId, errorCode)]
      : members.map((each) => on('GROUP', groupId, each.errorCode, `member ${each.groupInstanceId ?? each.memberId}`)),
  ),
  of(messages.writeTxnMarkersApi, (request, { markers }) => {
    const verbs = new Map(request.markers.map((each) => [each.producerId, each.transactionResult ? 'commit' : 'abort']))
    return markers.flatMap(({ producerId, topics }) =>
      ofPartitions(topics, () => `: ${verbs.get(producerId)} the transaction of producer ${producerId}`),
    )
  }),
  of(messages.unregisterBrokerApi, ({ brokerId }, { errorCode }) => [onCluster(errorCode, `broker ${brokerId}`)]),
  of(messages.unregisterControllerApi, ({ controllerId }, { errorCode }) => [
    onCluster(errorCode, `controller ${controllerId}`),
  ]),
  of(messages.addRaftVoterApi, ({ voterId }, { errorCode }) => [onCluster(errorCode, `controller ${voterId}`)]),
  of(messages.removeRaftVoterApi, ({ voterId }, { errorCode }) => [onCluster(errorCode, `controller ${voterId}`)]),
])

function of<Request, Response>(
  api: ApiSpec<Request, Response>,
  changesOf: (request: Request, response: Response) => Change[],
): [number, ChangesOf] {
  // Handlers omit fields that have their default value, so fill those in.
  return [api.key, (request, response) => changesOf(request, api.response.create(response))]
}

function on(resourceType: ResourceType | undefined, resourceName: string, errorCode = 0, detail?: string): Change {
  return { resourceType, resourceName, errorCode, detail }
}

function onCluster(errorCode: number | undefined, detail?: string): Change {
  return on('CLUSTER', CLUSTER_NAME, errorCode, detail)
}

function ofLinkCommand({ action, name, topics }: LinkCommand, { errorCode, obstacles, links }: LinkReport): Change {
  const source = links[0] === undefined ? '' : ` from ${links[0].bootstrapServers}`
  const detail = `${action} link ${name}${source}${topics === null ? '' : `, topics ${topics.join()}`}`
  return onCluster(obstacles.length > 0 ? errorCodes.REQUEST_TIMED_OUT : errorCode, detail)
}

function onAcl(acl: AclBinding, errorCode: number | undefined): Change {
  return on(nameOfCode(resourceTypes, acl.resourceType), acl.resourceName, errorCode, describeAcl(acl))
}

function ofPartitions<Partition extends { partitionIndex: number; errorCode: number }>(
  topics: readonly { name: string; partitions: readonly Partition[] }[],
  more: (partition: Partition, topic: string) => string = () => '',
): Change[] {
  return topics.flatMap(({ name, partitions }) =>
    partitions.map((each) => on('TOPIC', name, each.errorCode, `partition ${each.partitionIndex}${more(each, name)}`)),
  )
}

/** Returns a function that describes, for a given partition, the change that the request asked for. */
function byPartition<Partition extends { partitionIndex: number }>(
  topics: readonly { name: string; partitions: readonly Partition[] }[],
  describe: (partition: Partition) => string,
): (partition: { partitionIndex: number }, topic: string) => string {
  const asked = new Map<string, string>()
  for (const { name, partitions } of topics) {
    for (const each of partitions) asked.set(`${each.partitionIndex} ${name}`, describe(each))
  }
  return ({ partitionIndex }, topic) => asked.get(`${partitionIndex} ${topic}`) ?? ''
}

function named<Partition>(topics: readonly { topicName: string; partitions: readonly Partition[] }[]) {
  return topics.map(({ topicName, partitions }) => ({ name: topicName, partitions }))
}

function inGroup(groupId: string, changes: readonly Change[]): Change[] {
  return changes.map(({ errorCode, resourceName, detail }) =>
    on('GROUP', groupId, errorCode, `${resourceName} ${detail}`),
  )
}

/** Returns one change per setting, so that truncating a long value cannot hide another setting. */
function ofSettings(resources: readonly AlteredSettings[], responses: readonly { errorCode: number }[]): Change[] {
  return resources.flatMap(({ resourceType, resourceName, configs }, index) => {
    const errorCode = responses[index]?.errorCode
    const details = configs.map(({ name, value, configOperation = 0 }) => {
      const shown = value === null ? '' : `=${isShown(resourceType, name) ? maskUrlPasswords(value) : '[redacted]'}`
      return `${SETTING_OPERATIONS[configOperation] ?? configOperation} ${name}${shown}`
    })
    const kind = nameOfCode(ConfigResourceType, resourceType) ?? resourceType
    return (details.length === 0 ? ['no settings'] : details).map((detail) =>
      kind === 'TOPIC' || kind === 'GROUP'
        ? on(kind, resourceName, errorCode, detail)
        : onCluster(errorCode, `${kind} ${resourceName || '<default>'}: ${detail}`),
    )
  })
}

/** Whether a setting's value may be logged. Unknown settings are redacted, because they may be misspelled passwords. */
function isShown(resourceType: number, name: string): boolean {
  if (resourceType === ConfigResourceType.BROKER_LOGGER) return true
  const setting =
    brokerSettingOf(name)?.setting ?? topicDefinition.settings.get(name) ?? groupDefinition.settings.get(name)
  return setting !== undefined && setting.type.type !== 'password'
}
