import type { MessageInput } from '@ottla/protocol'
import type { StreamsGroupDescribeResponseDescribedGroup } from '@ottla/protocol/messages'
import type { StreamsGroup } from './streams-group.ts'
import { metadataOf } from './streams-member.ts'
import { NO_TASKS, parseTaskId, type TaskId, taskLists } from './tasks.ts'
import type { TopicPlan } from './topic-plan.ts'
import type { InternalTopic, Subtopology } from './topology.ts'

export type DescribedStreamsGroup = MessageInput<StreamsGroupDescribeResponseDescribedGroup>

export function describeStreamsGroup(group: StreamsGroup, plan: TopicPlan | undefined): DescribedStreamsGroup {
  const { topology } = group
  return {
    groupId: group.groupId,
    groupState: group.state,
    assignorName: 'sticky',
    groupEpoch: group.basis.epoch,
    assignmentEpoch: group.assignmentEpoch,
    topology:
      topology === undefined
        ? null
        : { epoch: topology.epoch, subtopologies: topology.subtopologies.map((one) => described(one, plan)) },
    members: Array.from(group.members, ([memberId, member]) => ({
      ...metadataOf(member),
      memberId,
      memberEpoch: member.memberEpoch,
      taskOffsets: listed(group.taskOffsets.get(memberId)?.offsets),
      taskEndOffsets: listed(group.taskOffsets.get(memberId)?.endOffsets),
      assignment: taskLists(member.assigned),
      targetAssignment: taskLists(group.target.get(memberId) ?? NO_TASKS),
    })),
  }
}

/** Describes a subtopology. Internal topics show their derived partition counts once the group is ready. */
function described(subtopology: Subtopology, plan: TopicPlan | undefined) {
  const { subtopologyId, sourceTopics } = subtopology
  const sized = (topics: readonly InternalTopic[]) =>
    topics
      .map((topic) => {
        const size = sourceTopics.includes(topic.name) ? undefined : plan?.sizes.get(topic.name)
        return { ...topic, partitions: size ?? topic.partitions }
      })
      .sort((one, other) => (one.name < other.name ? -1 : 1))
  return {
    subtopologyId,
    sourceTopics: sourceTopics.toSorted(),
    repartitionSinkTopics: subtopology.repartitionSinkTopics.toSorted(),
    stateChangelogTopics: sized(subtopology.stateChangelogTopics),
    repartitionSourceTopics: sized(subtopology.repartitionSourceTopics),
  }
}

function listed(offsets: ReadonlyMap<TaskId, number> | undefined) {
  return Array.from(offsets ?? [], ([task, offset]) => ({ ...parseTaskId(task), offset }))
}
