import type { TopicView } from '../topic-view.ts'
import type { ClassicGroup } from './classic-group.ts'
import type { ClassicMember } from './classic-member.ts'
import { readAssignment } from './embedded-protocol.ts'
import { subscribedTopics } from './subscription.ts'

/** The standard assignors, which assign every subscribed partition. Others may leave some out on purpose. */
const COMPLETE_ASSIGNORS = new Set(['range', 'roundrobin', 'sticky', 'cooperative-sticky'])

/** Returns the reason why a stable group must rebalance after `by` has replaced the static member `old`, if any. */
export function findRebalanceReason(
  group: ClassicGroup,
  old: ClassicMember,
  by: ClassicMember,
  topics: TopicView,
): string | undefined {
  const { protocolName } = group
  if (group.selectProtocol() !== protocolName) return 'changes the protocol'
  if (!group.usesConsumerProtocol) return undefined
  const before = new Set(subscribedTopics(old.metadataFor(protocolName)))
  const after = subscribedTopics(by.metadataFor(protocolName))
  // A client rejoins by itself if it is assigned a topic that it no longer wants.
  if (after?.some((topic) => !before.has(topic))) return 'subscribes to another topic'
  // Only the leader watches the partition counts, and a restarted one takes the current counts for the assigned ones.
  const isChecked = group.leaderId === by.memberId && COMPLETE_ASSIGNORS.has(protocolName ?? '')
  return isChecked && hasUnassignedPartitions(group, topics) ? 'has missed new partitions' : undefined
}

function hasUnassignedPartitions(group: ClassicGroup, topics: TopicView): boolean {
  const counts = new Map<string, number>()
  for (const { assignment } of group.members.values()) {
    if (assignment.length === 0) continue
    const assigned = readAssignment(assignment)?.assignedPartitions
    if (assigned === undefined) return false
    for (const { topic, partitions } of assigned) counts.set(topic, (counts.get(topic) ?? 0) + partitions.length)
  }
  const subscribed = [...(group.subscribedTopics() ?? [])]
  return subscribed.some((topic) => (counts.get(topic) ?? 0) < (topics.byName(topic)?.partitionCount ?? 0))
}
