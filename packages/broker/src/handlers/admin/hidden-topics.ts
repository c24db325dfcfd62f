import { errorCodes } from '@ottla/protocol'
import type { Access } from '../../access/access.ts'

interface Assignment {
  readonly topicPartitions?: readonly { readonly topicName?: string }[]
}

interface DescribedGroup {
  readonly groupId?: string
  readonly members?: readonly { readonly assignment?: Assignment; readonly targetAssignment?: Assignment }[]
}

/** Replaces a described group with an error if its members are assigned a topic that the caller may not describe. */
export function withoutHiddenTopics<Group extends DescribedGroup>(group: Group, { rights }: Access) {
  const assignments = (group.members ?? []).flatMap(({ assignment, targetAssignment }) => [
    assignment,
    targetAssignment,
  ])
  const names = new Set(assignments.flatMap((assignment) => assignment?.topicPartitions ?? []).map((t) => t.topicName))
  if ([...names].every((name) => rights.may('DESCRIBE', 'TOPIC', name ?? ''))) return group
  return {
    groupId: group.groupId ?? '',
    errorCode: errorCodes.TOPIC_AUTHORIZATION_FAILED,
    errorMessage: 'The members of the group read topics that the caller may not describe.',
  }
}
