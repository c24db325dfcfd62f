import * as messages from '@ottla/protocol/messages'
import { cluster, type Need, NO_CLUSTER, NO_GROUP, need, type TopicIds } from './need.ts'

const state = (ids: TopicIds) => ({
  groupId: 'stored',
  topics: [{ topicId: ids('shop'), partitions: [{ partition: 0 }] }],
})
const shop = (ids: TopicIds) => [{ topicId: ids('shop'), partitions: [{ partitionIndex: 0 }] }]
const FOR_BROKERS = cluster('CLUSTER_ACTION')

/** These cases assume the share group `pickers`, with one member that reads `shop`. */
export const onShareGroups: readonly Need[] = [
  need(
    'sharegroupheartbeat/join',
    messages.shareGroupHeartbeatApi,
    { groupId: 'pickers', memberId: 'm', memberEpoch: 0, subscribedTopicNames: ['shop'] },
    [NO_GROUP],
    [['READ GROUP pickers', 'DESCRIBE TOPIC shop']],
  ),
  need(
    'sharegroupdescribe/plain',
    messages.shareGroupDescribeApi,
    { groupIds: ['pickers'] },
    [NO_GROUP],
    [['DESCRIBE GROUP pickers', 'DESCRIBE TOPIC shop']],
  ),
  need(
    'sharefetch/plain',
    messages.shareFetchApi,
    (ids) => ({ groupId: 'pickers', memberId: 'm', maxRecords: 1, topics: shop(ids) }),
    [NO_GROUP],
    [['READ GROUP pickers', 'READ TOPIC shop']],
  ),
  need(
    'shareacknowledge/no-session',
    messages.shareAcknowledgeApi,
    { groupId: 'pickers', memberId: 'other', shareSessionEpoch: 1 },
    [NO_GROUP],
    [['READ GROUP pickers']],
  ),
  need(
    'describesharegroupoffsets/one-topic',
    messages.describeShareGroupOffsetsApi,
    { groups: [{ groupId: 'pickers', topics: [{ topicName: 'shop', partitions: [0] }] }] },
    [NO_GROUP],
    [['DESCRIBE GROUP pickers', 'DESCRIBE TOPIC shop']],
  ),
  need(
    'describesharegroupoffsets/all-topics',
    messages.describeShareGroupOffsetsApi,
    { groups: [{ groupId: 'pickers', topics: null }] },
    [NO_GROUP],
    [['DESCRIBE GROUP pickers', 'DESCRIBE TOPIC shop']],
  ),
  need(
    'altersharegroupoffsets/plain',
    messages.alterShareGroupOffsetsApi,
    { groupId: 'resting', topics: [{ topicName: 'shop', partitions: [{ partitionIndex: 0, startOffset: 1 }] }] },
    [NO_GROUP],
    [['READ GROUP resting', 'READ TOPIC shop']],
  ),
  need(
    'deletesharegroupoffsets/plain',
    messages.deleteShareGroupOffsetsApi,
    { groupId: 'resting', topics: [{ topicName: 'shop' }] },
    [NO_GROUP],
    [['DELETE GROUP resting', 'READ TOPIC shop']],
  ),
  need('initializesharegroupstate/plain', messages.initializeShareGroupStateApi, state, [NO_CLUSTER], FOR_BROKERS),
  need('readsharegroupstate/plain', messages.readShareGroupStateApi, state, [NO_CLUSTER], FOR_BROKERS),
  need('writesharegroupstate/plain', messages.writeShareGroupStateApi, state, [NO_CLUSTER], FOR_BROKERS),
  need('readsharegroupstatesummary/plain', messages.readShareGroupStateSummaryApi, state, [NO_CLUSTER], FOR_BROKERS),
  need('deletesharegroupstate/plain', messages.deleteShareGroupStateApi, state, [NO_CLUSTER], FOR_BROKERS),
]
