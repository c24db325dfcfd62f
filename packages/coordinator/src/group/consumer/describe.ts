import { errorCodes, type MessageInput, type Uuid } from '@ottla/protocol'
import type {
  ConsumerGroupDescribeResponseDescribedGroup,
  ConsumerGroupDescribeResponseMember,
} from '@ottla/protocol/messages'
import type { TopicView } from '../topic-view.ts'
import type { ConsumerGroup } from './consumer-group.ts'
import { type ConsumerMember, ownedPartitions } from './consumer-member.ts'
import { listed } from './partitions.ts'

const CLASSIC_MEMBER = 0
const CONSUMER_MEMBER = 1

/** Builds the ConsumerGroupDescribe entry of a group. */
export function describeConsumer(
  group: ConsumerGroup,
  topics: TopicView,
  defaultAssignor: string,
): MessageInput<ConsumerGroupDescribeResponseDescribedGroup> {
  return {
    errorCode: errorCodes.NONE,
    groupId: group.groupId,
    groupState: group.state,
    groupEpoch: group.epoch,
    assignmentEpoch: group.assignmentEpoch,
    assignorName: group.preferredAssignor() ?? defaultAssignor,
    members: [...group.members.values()].map((member) => describeMember(member, group, topics)),
  }
}

function describeMember(
  member: ConsumerMember,
  group: ConsumerGroup,
  topics: TopicView,
): MessageInput<ConsumerGroupDescribeResponseMember> {
  const { memberId, instanceId, rackId, memberEpoch, clientId, clientHost, subscribedTopicRegex, classic } = member
  return {
    memberId,
    instanceId,
    rackId,
    memberEpoch,
    clientId,
    clientHost,
    subscribedTopicRegex,
    subscribedTopicNames: [...member.subscribedTopicNames],
    assignment: { topicPartitions: named(ownedPartitions(member), topics) },
    targetAssignment: { topicPartitions: named(group.target.get(memberId) ?? new Map(), topics) },
    memberType: classic === undefined ? CONSUMER_MEMBER : CLASSIC_MEMBER,
  }
}

/** Adds topic names to partitions. Deleted topics have no name and are omitted. */
function named(partitions: ReadonlyMap<Uuid, ReadonlySet<number>>, topics: TopicView) {
  return listed(partitions).flatMap((topic) => {
    const topicName = topics.nameOf(topic.topicId)
    return topicName === undefined ? [] : [{ ...topic, topicName }]
  })
}
