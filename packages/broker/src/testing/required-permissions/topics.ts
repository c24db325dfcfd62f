import * as messages from '@ottla/protocol/messages'
import { batchOf, UNKNOWN_ID } from '../served-broker.ts'
import {
  CLUSTER_OPERATIONS,
  cluster,
  describesTopic,
  type Need,
  NO_TOPIC,
  NO_TRANSACTIONS,
  NOTHING_NEEDED,
  need,
  type TopicIds,
} from './need.ts'

const TOPICS = ['shop', 'hidden', 'inbox', 'attic', '__consumer_offsets', '__transaction_state']
const ALL_TOPICS = TOPICS.map((name) => `DESCRIBE TOPIC ${name}`)

const producedTo = (ids: TopicIds, ...topics: string[]) => ({
  acks: -1,
  timeoutMs: 5_000,
  topicData: topics.map((name) => ({ name, topicId: ids(name), partitionData: [{ index: 0, records: batchOf(1) }] })),
})
const fetchedFrom = (ids: TopicIds, ...topics: string[]) => ({
  maxBytes: 1_000_000,
  topics: topics.map((name) => ({
    topic: name,
    topicId: ids(name),
    partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1_000_000 }],
  })),
})

export const onTopics: readonly Need[] = [
  need('produce/plain', messages.produceApi, (ids) => producedTo(ids, 'inbox'), [NO_TOPIC], [['WRITE TOPIC inbox']]),
  need(
    'produce/two-topics',
    messages.produceApi,
    (ids) => producedTo(ids, 'inbox', 'attic'),
    [NO_TOPIC, NO_TOPIC],
    [['WRITE TOPIC inbox', 'WRITE TOPIC attic']],
  ),
  need('produce/unknown-topic', messages.produceApi, (ids) => producedTo(ids, 'nowhere'), [], NOTHING_NEEDED),
  need(
    'produce/transactional',
    messages.produceApi,
    (ids) => {
      const records = batchOf(1, { isTransactional: true, producerId: 1, producerEpoch: 0, baseSequence: 0 })
      const topicData = [{ name: 'inbox', topicId: ids('inbox'), partitionData: [{ index: 0, records }] }]
      return { transactionalId: 'till', acks: -1, timeoutMs: 5_000, topicData }
    },
    [NO_TRANSACTIONS],
    [['WRITE TRANSACTIONAL_ID till', 'WRITE TOPIC inbox']],
  ),
  need('fetch/consumer', messages.fetchApi, (ids) => fetchedFrom(ids, 'shop'), [NO_TOPIC], [['READ TOPIC shop']]),
  need(
    'fetch/consumer',
    messages.fetchApi,
    { maxBytes: 1_000_000, topics: [{ topic: 'shop', partitions: [{ partition: 0, partitionMaxBytes: 1_000_000 }] }] },
    [NO_TOPIC],
    [['READ TOPIC shop']],
    { version: 12 },
  ),
  need(
    'fetch/replica',
    messages.fetchApi,
    (ids) => ({ ...fetchedFrom(ids, 'shop'), replicaState: { replicaId: 77 } }),
    // The error is not CLUSTER_AUTHORIZATION_FAILED, although the missing permission is on the cluster.
    [NO_TOPIC],
    cluster('CLUSTER_ACTION'),
  ),
  need(
    'fetch/two-topics',
    messages.fetchApi,
    (ids) => fetchedFrom(ids, 'shop', 'hidden'),
    [NO_TOPIC, NO_TOPIC],
    [['READ TOPIC shop', 'READ TOPIC hidden']],
  ),
  need('fetch/unknown-topic', messages.fetchApi, (ids) => fetchedFrom(ids, 'nowhere'), [], NOTHING_NEEDED),
  need(
    'listoffsets/plain',
    messages.listOffsetsApi,
    { topics: [{ name: 'shop', partitions: [{ partitionIndex: 0, timestamp: -1 }] }] },
    [NO_TOPIC],
    describesTopic('shop'),
  ),
  need(
    'listoffsets/unknown-topic',
    messages.listOffsetsApi,
    { topics: [{ name: 'nowhere', partitions: [{ partitionIndex: 0, timestamp: -1 }] }] },
    [NO_TOPIC],
    [['DESCRIBE TOPIC nowhere']],
  ),
  need(
    'offsetforleaderepoch/consumer',
    messages.offsetForLeaderEpochApi,
    { topics: [{ topic: 'shop', partitions: [{ partition: 0, leaderEpoch: 0 }] }] },
    [NO_TOPIC],
    [...describesTopic('shop'), ...cluster('CLUSTER_ACTION')],
  ),
  need(
    'deleterecords/plain',
    messages.deleteRecordsApi,
    { topics: [{ name: 'shop', partitions: [{ partitionIndex: 0, offset: 0 }] }], timeoutMs: 5_000 },
    [NO_TOPIC],
    [['DELETE TOPIC shop']],
  ),
  need('metadata/one', messages.metadataApi, { topics: [{ name: 'shop' }] }, [NO_TOPIC], describesTopic('shop')),
  need('metadata/all', messages.metadataApi, { topics: null }, [], [ALL_TOPICS]),
  need(
    'metadata/by-id',
    messages.metadataApi,
    (ids) => ({ topics: [{ topicId: ids('shop'), name: null }] }),
    [NO_TOPIC],
    describesTopic('shop'),
  ),
  need(
    'metadata/by-unknown-id',
    messages.metadataApi,
    { topics: [{ topicId: UNKNOWN_ID, name: null }] },
    [],
    NOTHING_NEEDED,
  ),
  need(
    'metadata/unknown-no-create',
    messages.metadataApi,
    { topics: [{ name: 'nowhere' }], allowAutoTopicCreation: false },
    [NO_TOPIC],
    [['DESCRIBE TOPIC nowhere']],
  ),
  need(
    'metadata/auto-create',
    messages.metadataApi,
    // The broker does not auto-create an internal topic, but the caller still needs the permission.
    { topics: [{ name: '__share_group_state' }], allowAutoTopicCreation: true },
    [NO_TOPIC],
    [
      ['DESCRIBE TOPIC __share_group_state', 'CREATE TOPIC __share_group_state'],
      ['DESCRIBE TOPIC __share_group_state', 'CREATE CLUSTER kafka-cluster'],
    ],
  ),
  need(
    'metadata/topic-operations',
    messages.metadataApi,
    { topics: [{ name: 'shop' }], includeTopicAuthorizedOperations: true },
    [NO_TOPIC],
    [['READ', 'WRITE', 'CREATE', 'DELETE', 'ALTER', 'ALTER_CONFIGS'].map((operation) => `${operation} TOPIC shop`)],
    { listsOperations: true },
  ),
  need(
    'metadata/cluster-operations',
    messages.metadataApi,
    { topics: [], includeClusterAuthorizedOperations: true },
    [],
    [cluster(...CLUSTER_OPERATIONS).flat()],
    { version: 10, listsOperations: true },
  ),
  need(
    'describetopicpartitions/one',
    messages.describeTopicPartitionsApi,
    { topics: [{ name: 'shop' }], responsePartitionLimit: 100 },
    [NO_TOPIC],
    describesTopic('shop'),
  ),
  need(
    'describetopicpartitions/unknown',
    messages.describeTopicPartitionsApi,
    { topics: [{ name: 'nowhere' }], responsePartitionLimit: 100 },
    [NO_TOPIC],
    [['DESCRIBE TOPIC nowhere']],
  ),
  need(
    'describetopicpartitions/all',
    messages.describeTopicPartitionsApi,
    { topics: [], responsePartitionLimit: 2_000 },
    [],
    [ALL_TOPICS],
  ),
  need(
    'createtopics/plain',
    messages.createTopicsApi,
    { topics: [{ name: 'new', numPartitions: 1, replicationFactor: 1 }], timeoutMs: 5_000, validateOnly: true },
    [NO_TOPIC],
    // Without the second permission, the broker creates the topic but does not describe it.
    [
      ['CREATE TOPIC new', 'DESCRIBE_CONFIGS TOPIC new'],
      ['CREATE CLUSTER kafka-cluster', 'DESCRIBE_CONFIGS TOPIC new'],
    ],
  ),
  need(
    'createtopics/exists',
    messages.createTopicsApi,
    { topics: [{ name: 'shop', numPartitions: 1, replicationFactor: 1 }], timeoutMs: 5_000 },
    [NO_TOPIC],
    [['CREATE TOPIC shop'], ...cluster('CREATE')],
  ),
  need(
    'deletetopics/by-name',
    messages.deleteTopicsApi,
    { topics: [{ name: 'old' }], timeoutMs: 5_000 },
    [NO_TOPIC],
    [['DELETE TOPIC old'], ...cluster('DELETE')],
    { takes: 'old' },
  ),
  need(
    'deletetopics/by-name',
    messages.deleteTopicsApi,
    { topicNames: ['old'], timeoutMs: 5_000 },
    [NO_TOPIC],
    [['DELETE TOPIC old'], ...cluster('DELETE')],
    { version: 5, takes: 'old' },
  ),
  need(
    'deletetopics/by-id',
    messages.deleteTopicsApi,
    (ids) => ({ topics: [{ name: null, topicId: ids('old') }], timeoutMs: 5_000 }),
    [NO_TOPIC],
    [['DELETE TOPIC old'], ...cluster('DELETE')],
    { takes: 'old' },
  ),
  need(
    'deletetopics/unknown-name',
    messages.deleteTopicsApi,
    { topics: [{ name: 'nowhere' }], timeoutMs: 5_000 },
    [NO_TOPIC],
    [['DELETE TOPIC nowhere'], ['DESCRIBE TOPIC nowhere']],
  ),
  need(
    'deletetopics/unknown-id',
    messages.deleteTopicsApi,
    { topics: [{ name: null, topicId: UNKNOWN_ID }], timeoutMs: 5_000 },
    [],
    NOTHING_NEEDED,
  ),
  need(
    'createpartitions/plain',
    messages.createPartitionsApi,
    { topics: [{ name: 'shop', count: 2 }], timeoutMs: 5_000, validateOnly: true },
    [NO_TOPIC],
    [['ALTER TOPIC shop']],
  ),
  need(
    'describeproducers/plain',
    messages.describeProducersApi,
    { topics: [{ name: 'shop', partitionIndexes: [0] }] },
    [NO_TOPIC],
    [['READ TOPIC shop']],
  ),
]
