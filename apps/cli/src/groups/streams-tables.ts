import type { StreamsTasks } from '@ottla/client'
import type { StreamsGroup } from '@ottla/operations'
import { type Column, column, tableOf } from './group-table.ts'

/** Returns a Streams group's members and their tasks, with the columns of `kafka-streams-groups`. */
export function streamsMemberTable(group: StreamsGroup, isVerbose: boolean) {
  const rows = group.members.map((member) => ({
    group: group.groupId,
    targetAssignmentEpoch: group.assignmentEpoch,
    topologyEpoch: group.topologyEpoch ?? null,
    member: member.memberId,
    memberProtocol: member.isClassic ? 'classic' : 'streams',
    memberEpoch: member.epoch,
    process: member.processId,
    clientId: member.clientId,
    assignments: tasksText(member.assignment, '') + (isVerbose ? tasksText(member.target, 'TARGET-') : ''),
  }))
  type Row = (typeof rows)[number]
  const ifVerbose = (...columns: Column<Row>[]) => (isVerbose ? columns : [])
  return tableOf(rows, [
    column('GROUP', 15, 'group'),
    ...ifVerbose(
      column('TARGET-ASSIGNMENT-EPOCH', 25, 'targetAssignmentEpoch'),
      column('TOPOLOGY-EPOCH', 14, 'topologyEpoch'),
    ),
    column('MEMBER', 15, 'member'),
    ...ifVerbose(column('MEMBER-PROTOCOL', 15, 'memberProtocol'), column('MEMBER-EPOCH', 15, 'memberEpoch')),
    column('PROCESS', 15, 'process'),
    column('CLIENT-ID', 15, 'clientId'),
    column('ASSIGNMENTS', 0, 'assignments'),
  ])
}

/** Formats tasks as `ACTIVE: 0:[0,1]; 1:[0]; STANDBY: 1:[1]; `. */
function tasksText(tasks: StreamsTasks, prefix: string): string {
  const roles = (['active', 'standby', 'warmup'] as const).filter((role) => tasks[role].length > 0)
  const texts = roles.map((role) => {
    const ids = [...new Set(tasks[role].map(({ subtopologyId }) => subtopologyId))]
    const partitionsOf = (id: string) => tasks[role].flatMap((one) => (one.subtopologyId === id ? [one.partition] : []))
    return `${prefix}${role.toUpperCase()}: ${ids.map((id) => `${id}:[${partitionsOf(id)}]; `).join('')}`
  })
  return texts.join('')
}
