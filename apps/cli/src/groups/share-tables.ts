import type { Client } from '@ottla/client'
import { comparePartitions, type OnGap, type ShareGroup, shareOffsets } from '@ottla/operations'
import { assignmentText, column, coordinatorText, tableOf } from './group-table.ts'

/** Returns a share group's members, state or, by default, offsets, with the columns of `kafka-share-groups`. */
export async function shareTable(
  client: Client,
  group: ShareGroup,
  { members, state, verbose }: Readonly<Record<'members' | 'state' | 'verbose', boolean>>,
  onGap?: OnGap,
) {
  const isEmpty = group.members.length === 0
  const notice = isEmpty && (members || state) ? `Share group '${group.groupId}' has no active members.` : undefined
  if (members) return { ...memberTable(group, verbose), notice }
  if (state) return { ...stateTable(client, group, verbose), notice }
  const table = await offsetTable(client, group, verbose, onGap)
  const hasNone = table.rows.length === 0
  return { ...table, notice: hasNone ? `Share group '${group.groupId}' has no offset information.` : undefined }
}

async function offsetTable(client: Client, { groupId }: ShareGroup, isVerbose: boolean, onGap?: OnGap) {
  const rows = (await shareOffsets(client, groupId, onGap)).sort(comparePartitions).map((one) => ({
    group: groupId,
    topic: one.topic,
    partition: one.partition,
    leaderEpoch: one.leaderEpoch ?? null,
    startOffset: one.startOffset < 0 ? null : one.startOffset,
    lag: one.lag ?? null,
  }))
  return tableOf(rows, [
    column('GROUP', 15, 'group'),
    column('TOPIC', 15, 'topic'),
    column('PARTITION', 10, 'partition'),
    ...(isVerbose ? [column('LEADER-EPOCH', 13, 'leaderEpoch')] : []),
    column('START-OFFSET', 13, 'startOffset'),
    column('LAG', 0, 'lag'),
  ])
}

function memberTable({ groupId, members }: ShareGroup, isVerbose: boolean) {
  const rows = members.map((member) => ({
    group: groupId,
    consumerId: member.memberId,
    host: member.host,
    clientId: member.clientId,
    partitions: member.assignment.length,
    memberEpoch: member.epoch,
    assignment: assignmentText(member.assignment),
  }))
  return tableOf(rows, [
    column('GROUP', 15, 'group'),
    column('CONSUMER-ID', 15, 'consumerId'),
    column('HOST', 15, 'host'),
    column('CLIENT-ID', 15, 'clientId'),
    column('#PARTITIONS', 12, 'partitions'),
    ...(isVerbose ? [column('MEMBER-EPOCH', 13, 'memberEpoch')] : []),
    column('ASSIGNMENT', 0, 'assignment'),
  ])
}

function stateTable(client: Client, group: ShareGroup, isVerbose: boolean) {
  const row = {
    group: group.groupId,
    coordinator: coordinatorText(client, group.coordinatorId),
    state: group.state,
    groupEpoch: group.epoch,
    assignmentEpoch: group.assignmentEpoch,
    members: group.members.length,
  }
  return tableOf(
    [row],
    [
      column('GROUP', 15, 'group'),
      column('COORDINATOR (ID)', 25, 'coordinator'),
      column('STATE', 15, 'state'),
      ...(isVerbose
        ? [column('GROUP-EPOCH', 12, 'groupEpoch'), column('ASSIGNMENT-EPOCH', 17, 'assignmentEpoch')]
        : []),
      column('#MEMBERS', 0, 'members'),
    ],
  )
}
