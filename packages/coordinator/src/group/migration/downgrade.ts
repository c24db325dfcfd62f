import { ClassicGroup, CONSUMER_PROTOCOL_TYPE } from '../classic/classic-group.ts'
import { ClassicMember } from '../classic/classic-member.ts'
import { writeAssignment } from '../classic/embedded-protocol.ts'
import type { ConsumerGroup } from '../consumer/consumer-group.ts'
import { ownedPartitions } from '../consumer/consumer-member.ts'
import type { Departure } from '../consumer/departure.ts'
import { listed, type PartitionEpochs, type TopicPartitions } from '../consumer/partitions.ts'
import type { GroupConfig } from '../group-config.ts'
import type { TopicView } from '../topic-view.ts'

/** Whether the departing members are the last that use the consumer protocol, and the settings allow a downgrade. */
export function mayDowngrade(group: ConsumerGroup, { leaving, joining }: Departure, config: GroupConfig): boolean {
  const { migrationPolicy } = config.consumer
  if (migrationPolicy !== 'downgrade' && migrationPolicy !== 'bidirectional') return false
  if (leaving.some(({ classic }) => classic !== undefined)) return false
  const left = group.members.size - leaving.length + (joining === undefined ? 0 : 1)
  if (left === 0 || left > config.groupSizeMax) return false
  const leavingIds = new Set(leaving.map(({ memberId }) => memberId))
  for (const { memberId, classic } of group.members.values()) {
    if (classic === undefined && !leavingIds.has(memberId)) return false
  }
  return true
}

/**
 * Converts a consumer group whose remaining members all use the classic protocol to a stable classic group. Members
 * keep the partitions that they own and get no new ones: if the group is upgraded again before the members rejoin, the
 * previous owner of a new partition might still consume it. Returns `undefined` if the members have no protocol in
 * common.
 */
export function downgradedGroup(
  group: ConsumerGroup,
  { leaving, joining }: Departure,
  { topics, nowMs }: { readonly topics: TopicView; readonly nowMs: number },
): ClassicGroup | undefined {
  const classic = new ClassicGroup(group.groupId, 'Stable', nowMs)
  const leavingIds = new Set(leaving.map(({ memberId }) => memberId))
  const staying = [...group.members.values()].filter(({ memberId }) => !leavingIds.has(memberId))
  if (joining !== undefined) staying.push(joining)
  for (const member of staying) {
    const { memberId, instanceId, clientId, clientHost, rebalanceTimeoutMs } = member
    const { sessionTimeoutMs, supportedProtocols: protocols } = member.classic!
    const terms = { sessionTimeoutMs, rebalanceTimeoutMs, protocols }
    classic.add(new ClassicMember({ memberId, instanceId, clientId, clientHost }, terms), CONSUMER_PROTOCOL_TYPE)
  }
  classic.protocolType = CONSUMER_PROTOCOL_TYPE
  classic.protocolName = classic.selectProtocol()
  if (classic.protocolName === null) return undefined
  classic.generation = group.epoch
  for (const member of staying) {
    const by = classic.members.get(member.memberId)!
    by.assignment = writeAssignment(namedTopics(ownedPartitions(member), topics), by.metadataFor(classic.protocolName))
  }
  return classic
}

/** Lists partitions by topic name. Deleted topics are omitted. */
export function namedTopics(partitions: TopicPartitions | PartitionEpochs, topics: TopicView) {
  return listed(partitions).flatMap(({ topicId, partitions: numbers }) => {
    const topic = topics.nameOf(topicId)
    return topic === undefined ? [] : [{ topic, partitions: numbers }]
  })
}
