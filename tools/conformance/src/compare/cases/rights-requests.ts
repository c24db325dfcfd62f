import type { ApiSpec, MessageInput } from '@ottla/protocol'
import * as api from '@ottla/protocol/messages'
import { bindingOf } from '@ottla/security/acl'
import { EVERY_RULE } from '../../security/acl-rules.ts'
import { batchOf, batchWith } from '../crafted-batch.ts'
import { madeUpId, type Topic } from '../probe.ts'

/** The topic, group and producer that exist on the broker when a request is sent. */
export interface Scene {
  readonly topic: Topic
  readonly groupId: string
  readonly producer: { readonly transactionalId: string; readonly producerId: number; readonly producerEpoch: number }
  /** A resource name unique to the request, so that one user's change does not affect the next user's response. */
  readonly own: string
}

export interface GuardedRequest {
  readonly api: ApiSpec<unknown, unknown>
  readonly variant?: string
  /** The API version. Defaults to the newest. */
  readonly version?: number
  readonly requestFor: (scene: Scene) => MessageInput<unknown>
}

function request<Request, Response>(
  spec: ApiSpec<Request, Response>,
  requestFor: (scene: Scene) => MessageInput<Request>,
  options: Pick<GuardedRequest, 'variant' | 'version'> = {},
): GuardedRequest {
  return { api: spec, requestFor, ...options } as GuardedRequest
}

const timeoutMs = 15_000
const STRANGER = { memberId: 'stranger' }
const NO_BROKER = 77
const configTypes = { topic: 2, broker: 4, logger: 8, 'client metrics': 16, group: 32 }
const first = [{ partitionIndex: 0 }]
const offsetsOf = ({ name }: Topic) => [{ name, partitions: [{ committedOffset: 1 }] }]
const produceOf = ({ id }: Topic, records: Uint8Array) => ({
  acks: -1,
  timeoutMs,
  topicData: [{ topicId: id, partitionData: [{ records }] }],
})
const fetchOf = { maxWaitMs: 0, minBytes: 1 }
const fetched = [{ fetchOffset: 0, partitionMaxBytes: 1 }]

const records = [
  request(api.fetchApi, ({ topic }) => ({ ...fetchOf, topics: [{ topicId: topic.id, partitions: fetched }] })),
  request(api.fetchApi, ({ own }) => ({ ...fetchOf, topics: [{ topic: own, partitions: fetched }] }), {
    variant: 'of an unknown topic',
    version: 12,
  }),
  request(
    api.fetchApi,
    ({ topic }) => ({ ...fetchOf, replicaId: NO_BROKER, topics: [{ topic: topic.name, partitions: fetched }] }),
    { variant: 'as a replica', version: 12 },
  ),
  request(api.listOffsetsApi, ({ topic }) => ({ topics: [{ name: topic.name, partitions: [{ timestamp: -1 }] }] })),
  request(api.offsetForLeaderEpochApi, ({ topic }) => ({ topics: [{ topic: topic.name, partitions: [{}] }] })),
  request(api.describeProducersApi, ({ topic }) => ({ topics: [{ name: topic.name, partitionIndexes: [0] }] })),
  request(api.produceApi, ({ topic }) => produceOf(topic, batchOf(1))),
  request(
    api.produceApi,
    ({ topic, producer: { producerId, producerEpoch } }) =>
      produceOf(topic, batchWith([{}], { producerId, producerEpoch, baseSequence: 0 })),
    { variant: 'idempotent' },
  ),
  request(api.deleteRecordsApi, ({ topic }) => ({
    timeoutMs,
    topics: [{ name: topic.name, partitions: [{ offset: 1 }] }],
  })),
]

const topics = [
  request(api.metadataApi, ({ topic, own }) => ({
    topics: [{ name: topic.name }, { name: own }],
    allowAutoTopicCreation: false,
    includeTopicAuthorizedOperations: true,
  })),
  request(api.metadataApi, () => ({ topics: null }), { variant: 'of all' }),
  request(api.metadataApi, ({ topic }) => ({ topics: [{ name: null, topicId: topic.id }] }), { variant: 'by id' }),
  request(api.describeTopicPartitionsApi, ({ topic, own }) => ({ topics: [{ name: topic.name }, { name: own }] })),
  request(api.createTopicsApi, ({ own }) => ({
    timeoutMs,
    validateOnly: true,
    topics: [{ name: own, numPartitions: 1, replicationFactor: 1 }],
  })),
  request(api.createPartitionsApi, ({ topic }) => ({
    timeoutMs,
    validateOnly: true,
    topics: [{ name: topic.name, count: 2, assignments: null }],
  })),
  request(api.electLeadersApi, ({ topic }) => ({
    timeoutMs,
    topicPartitions: [{ topic: topic.name, partitions: [0] }],
  })),
  request(api.alterPartitionReassignmentsApi, ({ topic }) => ({
    topics: [{ name: topic.name, partitions: [{ replicas: null }] }],
  })),
  request(api.listPartitionReassignmentsApi, () => ({ topics: null })),
  request(api.describeLogDirsApi, ({ topic }) => ({ topics: [{ topic: topic.name, partitions: [0] }] })),
  request(api.alterReplicaLogDirsApi, ({ topic }) => ({
    dirs: [{ path: '/not/a/log/directory', topics: [{ name: topic.name, partitions: [0] }] }],
  })),
  request(api.deleteTopicsApi, ({ own }) => ({ timeoutMs, topics: [{ name: own }] }), { variant: 'unknown' }),
  request(api.deleteTopicsApi, ({ topic }) => ({ timeoutMs, topics: [{ name: null, topicId: topic.id }] })),
]

const groups = [
  request(api.findCoordinatorApi, ({ groupId }) => ({ coordinatorKeys: [groupId] })),
  request(api.listGroupsApi, () => ({})),
  request(api.describeGroupsApi, ({ groupId }) => ({ groups: [groupId], includeAuthorizedOperations: true })),
  request(api.offsetFetchApi, ({ groupId }) => ({ groups: [{ groupId, topics: null }] }), { variant: 'of all' }),
  request(api.offsetFetchApi, ({ groupId, topic }) => ({
    groups: [{ groupId, topics: [{ topicId: topic.id, partitionIndexes: [0] }] }],
  })),
  request(api.offsetCommitApi, ({ groupId, topic }) => ({ groupId, topics: offsetsOf(topic) }), { version: 9 }),
  request(api.joinGroupApi, ({ groupId }) => ({
    ...STRANGER,
    groupId,
    sessionTimeoutMs: 30_000,
    protocolType: 'consumer',
    protocols: [{ name: 'range' }],
  })),
  request(api.syncGroupApi, ({ groupId }) => ({
    ...STRANGER,
    groupId,
    protocolType: 'consumer',
    protocolName: 'range',
  })),
  request(api.heartbeatApi, ({ groupId }) => ({ ...STRANGER, groupId })),
  request(api.leaveGroupApi, ({ groupId }) => ({ groupId, members: [STRANGER] })),
  request(api.consumerGroupHeartbeatApi, ({ own, topic }) => ({
    ...STRANGER,
    groupId: own,
    memberEpoch: 1,
    subscribedTopicNames: [topic.name],
  })),
  request(api.consumerGroupDescribeApi, ({ groupId }) => ({ groupIds: [groupId], includeAuthorizedOperations: true })),
  request(api.offsetDeleteApi, ({ groupId, topic }) => ({
    groupId,
    topics: [{ name: topic.name, partitions: first }],
  })),
  request(api.deleteGroupsApi, ({ groupId }) => ({ groupsNames: [groupId] })),
]

const shareState = ({ own, topic }: Scene) => ({
  groupId: own,
  topics: [{ topicId: topic.id, partitions: [{ partition: 0 }] }],
})

const shareAndStreamsGroups = [
  request(api.shareGroupHeartbeatApi, ({ own, topic }) => ({
    ...STRANGER,
    groupId: own,
    memberEpoch: 1,
    subscribedTopicNames: [topic.name],
  })),
  request(api.shareGroupDescribeApi, ({ own }) => ({ groupIds: [own] })),
  ...[api.shareFetchApi, api.shareAcknowledgeApi].map((spec) =>
    request(spec as typeof api.shareAcknowledgeApi, ({ own, topic }) => ({
      groupId: own,
      memberId: madeUpId(1),
      shareSessionEpoch: 1,
      topics: [{ topicId: topic.id, partitions: first }],
    })),
  ),
  request(api.describeShareGroupOffsetsApi, ({ own }) => ({ groups: [{ groupId: own, topics: null }] })),
  request(api.alterShareGroupOffsetsApi, ({ groupId, topic }) => ({
    groupId,
    topics: [{ topicName: topic.name, partitions: first }],
  })),
  request(api.deleteShareGroupOffsetsApi, ({ own, topic }) => ({ groupId: own, topics: [{ topicName: topic.name }] })),
  request(api.initializeShareGroupStateApi, shareState),
  request(api.readShareGroupStateApi, shareState),
  request(api.writeShareGroupStateApi, shareState),
  request(api.deleteShareGroupStateApi, shareState),
  request(api.readShareGroupStateSummaryApi, shareState),
  request(api.streamsGroupHeartbeatApi, ({ own }) => ({ ...STRANGER, groupId: own, memberEpoch: 1 })),
  request(api.streamsGroupDescribeApi, ({ own }) => ({ groupIds: [own] })),
]

const transactions = [
  request(api.findCoordinatorApi, ({ producer }) => ({ keyType: 1, coordinatorKeys: [producer.transactionalId] })),
  request(api.listTransactionsApi, () => ({})),
  request(api.describeTransactionsApi, ({ producer }) => ({ transactionalIds: [producer.transactionalId] })),
  request(api.initProducerIdApi, () => ({ transactionalId: null }), { variant: 'idempotent' }),
  request(api.initProducerIdApi, ({ own }) => ({ transactionalId: own, transactionTimeoutMs: 60_000 })),
  request(
    api.addPartitionsToTxnApi,
    ({ producer, topic }) => ({
      v3AndBelowTransactionalId: producer.transactionalId,
      v3AndBelowProducerId: producer.producerId,
      v3AndBelowProducerEpoch: producer.producerEpoch,
      v3AndBelowTopics: [{ name: topic.name, partitions: [0] }],
    }),
    { version: 3 },
  ),
  request(
    api.addPartitionsToTxnApi,
    ({ producer, topic }) => ({
      transactions: [{ ...producer, verifyOnly: true, topics: [{ name: topic.name, partitions: [0] }] }],
    }),
    { variant: 'as a broker' },
  ),
  request(
    api.produceApi,
    ({ topic, producer: { transactionalId, ...producer } }) => ({
      ...produceOf(topic, batchWith([{}], { ...producer, baseSequence: 0, isTransactional: true })),
      transactionalId,
    }),
    { variant: 'transactional' },
  ),
  request(api.addOffsetsToTxnApi, ({ producer, groupId }) => ({ ...producer, groupId })),
  request(
    api.txnOffsetCommitApi,
    ({ producer, groupId, topic }) => ({ ...producer, groupId, topics: offsetsOf(topic) }),
    {
      version: 4,
    },
  ),
  // A wrong epoch leaves the transaction open, so the response does not depend on how soon markers are written.
  request(api.endTxnApi, ({ producer }) => ({ ...producer, producerEpoch: 99, committed: true })),
  request(api.writeTxnMarkersApi, ({ own }) => ({
    markers: [{ producerId: 1_000_000, topics: [{ name: own, partitionIndexes: [0] }] }],
  })),
]

const settings = Object.entries(configTypes).flatMap(([variant, resourceType]) => {
  const resourceOf = ({ topic, groupId }: Scene) => ({
    resourceType,
    resourceName: { topic: topic.name, broker: '1', logger: '1' }[variant] ?? groupId,
  })
  const configurationKeys = ['retention.ms', 'num.partitions', 'interval.ms', 'consumer.session.timeout.ms']
  const altered = (scene: Scene) => ({ validateOnly: true, resources: [resourceOf(scene)] })
  return [
    request(api.describeConfigsApi, (scene) => ({ resources: [{ ...resourceOf(scene), configurationKeys }] }), {
      variant,
    }),
    request(api.alterConfigsApi, altered, { variant }),
    request(api.incrementalAlterConfigsApi, altered, { variant }),
  ]
})

const ruleOn = (resourceName: string) =>
  bindingOf({
    resourceType: 'topic',
    resourceName,
    patternType: 'literal',
    principal: 'User:other',
    host: '*',
    operation: 'read',
    permission: 'allow',
  })
const hmac = new Uint8Array(64)

const cluster = [
  request(api.describeClusterApi, () => ({ includeClusterAuthorizedOperations: true })),
  request(api.listConfigResourcesApi, () => ({ resourceTypes: [configTypes.topic] })),
  request(api.describeAclsApi, () => ({ ...EVERY_RULE, principalFilter: 'User:only-topic-read' })),
  request(api.createAclsApi, ({ own }) => ({ creations: [ruleOn(own)] })),
  request(api.deleteAclsApi, ({ own }) => ({ filters: [{ ...EVERY_RULE, resourceNameFilter: own }] })),
  request(api.describeUserScramCredentialsApi, ({ own }) => ({ users: [{ name: own }] })),
  request(api.alterUserScramCredentialsApi, ({ own }) => ({ deletions: [{ name: own, mechanism: 1 }] })),
  request(api.describeClientQuotasApi, () => ({})),
  request(api.alterClientQuotasApi, ({ own }) => ({
    validateOnly: true,
    entries: [{ entity: [{ entityType: 'user', entityName: own }], ops: [{ key: 'producer_byte_rate', value: 1e6 }] }],
  })),
  request(api.createDelegationTokenApi, () => ({
    ownerPrincipalType: 'User',
    ownerPrincipalName: 'other',
    maxLifetimeMs: 600_000,
  })),
  request(api.renewDelegationTokenApi, () => ({ hmac })),
  request(api.expireDelegationTokenApi, () => ({ hmac })),
  request(api.describeDelegationTokenApi, () => ({ owners: [{ principalType: 'User', principalName: 'first' }] })),
  request(api.describeQuorumApi, () => ({ topics: [{ topicName: '__cluster_metadata', partitions: first }] })),
  request(api.updateFeaturesApi, () => ({ validateOnly: true, featureUpdates: [] })),
  request(api.unregisterBrokerApi, () => ({ brokerId: NO_BROKER })),
  request(api.addRaftVoterApi, () => ({ clusterId: 'another', timeoutMs, voterId: NO_BROKER })),
  request(api.removeRaftVoterApi, () => ({ clusterId: 'another', voterId: NO_BROKER })),
  request(api.getTelemetrySubscriptionsApi, () => ({})),
  request(api.pushTelemetryApi, () => ({ clientInstanceId: madeUpId(2) })),
]

/** At least one request for each API that a broker serves after authentication. */
export const guardedRequests: Readonly<Record<string, readonly GuardedRequest[]>> = {
  records,
  topics,
  groups,
  'share and streams groups': shareAndStreamsGroups,
  transactions,
  settings,
  cluster,
}
