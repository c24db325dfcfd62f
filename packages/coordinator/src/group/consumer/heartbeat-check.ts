import { KafkaError } from '@ottla/protocol'
import type { ConsumerGroupHeartbeatRequest } from '@ottla/protocol/messages'
import { rejectIf } from '../reject-if.ts'
import { type ConsumerMember, JOIN_EPOCH, LEAVE_EPOCH, STATIC_LEAVE_EPOCH } from './consumer-member.ts'
import { areAllIn, type PartitionsOfTopic } from './partitions.ts'

/** The first ConsumerGroupHeartbeat version in which clients generate their own member ids (KIP-1082). */
const OWN_MEMBER_ID_VERSION = 1

/**
 * Validates the fields of a heartbeat, independently of any group. The order of the checks determines which error is
 * returned.
 */
export function checkHeartbeat(
  request: ConsumerGroupHeartbeatRequest,
  apiVersion: number,
  assignors: readonly string[],
): void {
  const { memberEpoch, serverAssignor } = request
  if (apiVersion >= OWN_MEMBER_ID_VERSION || memberEpoch > 0 || memberEpoch === LEAVE_EPOCH) {
    rejectIf(request.memberId.trim() === '', "MemberId can't be empty.")
  }
  rejectIf(request.groupId.trim() === '', "GroupId can't be empty.")
  rejectIf(request.instanceId?.trim() === '', "InstanceId can't be empty.")
  rejectIf(request.rackId?.trim() === '', "RackId can't be empty.")
  if (memberEpoch === JOIN_EPOCH) {
    rejectIf(request.rebalanceTimeoutMs === -1, 'RebalanceTimeoutMs must be provided in first request.')
    const isEmptyHanded = request.topicPartitions !== null && request.topicPartitions.length === 0
    rejectIf(!isEmptyHanded, 'TopicPartitions must be empty when (re-)joining.')
    rejectIf(
      request.subscribedTopicNames === null && request.subscribedTopicRegex === null,
      'Either SubscribedTopicNames or SubscribedTopicRegex must be non-null when (re-)joining.',
    )
  } else if (memberEpoch === STATIC_LEAVE_EPOCH) {
    rejectIf(request.instanceId === null, "InstanceId can't be null.")
  } else {
    rejectIf(memberEpoch < STATIC_LEAVE_EPOCH, 'MemberEpoch is invalid.')
  }
  if (serverAssignor !== null && !assignors.includes(serverAssignor)) {
    throw new KafkaError(
      'UNSUPPORTED_ASSIGNOR',
      `ServerAssignor ${serverAssignor} is not supported. Supported assignors: ${assignors.join(', ')}.`,
    )
  }
}

/**
 * Throws FENCED_MEMBER_EPOCH if a heartbeat's epoch is not the member's. The previous epoch is accepted if the member
 * owns only partitions of its current assignment, because then it has merely missed a response.
 */
export function checkMemberEpoch(
  member: ConsumerMember,
  memberEpoch: number,
  owned: readonly PartitionsOfTopic[] | null,
): void {
  if (memberEpoch === JOIN_EPOCH || memberEpoch === member.memberEpoch) return
  if (memberEpoch < member.memberEpoch) {
    const hasMissedResponse = memberEpoch === member.previousMemberEpoch && owned !== null
    if (hasMissedResponse && areAllIn(owned, member.assigned)) return
  }
  const difference = memberEpoch > member.memberEpoch ? 'greater' : 'smaller'
  throw new KafkaError(
    'FENCED_MEMBER_EPOCH',
    `The consumer group member has a ${difference} member epoch (${memberEpoch}) than the one known by the group ` +
      `coordinator (${member.memberEpoch}). The member must abandon all its partitions and rejoin.`,
  )
}
