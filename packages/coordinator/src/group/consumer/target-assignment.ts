import type { Uuid } from '@ottla/protocol'
import type { TopicView } from '../topic-view.ts'
import type { AssignorMember, GroupAssignment, PartitionAssignor } from './assignors/assignor.ts'
import type { ConsumerGroup } from './consumer-group.ts'
import { type ConsumerMember, haveSameTopicNames } from './consumer-member.ts'
import type { SubscriptionType } from './group-subscription.ts'

export interface TargetWanted {
  readonly group: ConsumerGroup
  /** The updated member, which replaces the group's stored version of it. */
  readonly member: ConsumerMember
  readonly subscriptionType: SubscriptionType
  readonly assignor: PartitionAssignor
  readonly topics: TopicView
}

/** Runs the assignor to compute a new target assignment for the whole group. Errors of the assignor propagate. */
export function computeTarget({ group, member, subscriptionType, assignor, topics }: TargetWanted): GroupAssignment {
  const members = new Map<string, AssignorMember>()
  const idsOf = topicIdsBySubscription(group, topics)
  for (const known of group.members.values()) {
    // Skip the old member id of a static member that is being replaced.
    if (known.memberId !== member.memberId && known.instanceId !== null && known.instanceId === member.instanceId) {
      continue
    }
    const current = known.memberId === member.memberId ? member : known
    members.set(current.memberId, toAssignorMember(current, group, idsOf))
  }
  if (!members.has(member.memberId)) members.set(member.memberId, toAssignorMember(member, group, idsOf))
  const counts = new Map<Uuid, number>()
  const partitionCount = (topicId: Uuid) => {
    let count = counts.get(topicId)
    if (count === undefined) {
      const name = topics.nameOf(topicId)
      count = (name === undefined ? undefined : topics.byName(name)?.partitionCount) ?? -1
      counts.set(topicId, count)
    }
    return count
  }
  return assignor.assign({ members, subscriptionType, partitionCount })
}

function toAssignorMember(
  member: ConsumerMember,
  group: ConsumerGroup,
  idsOf: (member: ConsumerMember) => ReadonlySet<Uuid>,
): AssignorMember {
  const { memberId, instanceId, rackId } = member
  return {
    memberId,
    instanceId,
    rackId,
    subscribedTopicIds: idsOf(member),
    assigned: group.targetOf(member),
  }
}

/**
 * Returns a function that resolves a member's subscription to topic ids. Results are cached, because most members
 * subscribe to the same topics.
 */
function topicIdsBySubscription(
  group: ConsumerGroup,
  topics: TopicView,
): (member: ConsumerMember) => ReadonlySet<Uuid> {
  const known: { member: ConsumerMember; ids: ReadonlySet<Uuid> }[] = []
  return (member) => {
    const found = known.find(({ member: other }) => subscribesLike(member, other))
    if (found !== undefined) return found.ids
    const ids = new Set<Uuid>()
    for (const name of group.subscription.topicsOf(member)) {
      const topic = topics.byName(name)
      if (topic !== undefined) ids.add(topic.id)
    }
    // Cache the topic ids of only a few distinct subscriptions. The cache is searched linearly, so a large one would
    // cost more than it saves.
    if (known.length < SUBSCRIPTIONS_SHARED_MAX) known.push({ member, ids })
    return ids
  }
}

const SUBSCRIPTIONS_SHARED_MAX = 4

function subscribesLike(one: ConsumerMember, other: ConsumerMember): boolean {
  return one.subscribedTopicRegex === other.subscribedTopicRegex && haveSameTopicNames(one, other)
}
