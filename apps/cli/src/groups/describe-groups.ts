import type { Client, GroupDescription } from '@ottla/client'
import { findShareGroup, type OffsetRow, type OnGap, offsetRows, orGap, streamsGroup } from '@ottla/operations'
import { withClient } from '../connection/cluster-access.ts'
import { impatient, reportGap } from '../connection/partial-results.ts'
import { UsageError } from '../errors/report.ts'
import { render } from '../output/format.ts'
import { assignmentText, type Column, coordinatorText, tableOf } from './group-table.ts'
import { type ChosenGroups, chosenGroups } from './select-groups.ts'
import { shareTable } from './share-tables.ts'
import { streamsMemberTable } from './streams-tables.ts'

export interface DescribeOptions extends ChosenGroups {
  readonly members?: boolean
  readonly state?: boolean
  readonly offsets?: boolean
  readonly verbose?: boolean
}

/** Runs `ottla groups describe`, which shows the offsets and lag, the members, or the state of groups. */
export async function describeGroups(options: DescribeOptions): Promise<void> {
  const { members = false, state = false, offsets = false, verbose = false, output } = options
  if ([members, state, offsets].filter(Boolean).length > 1) {
    throw new UsageError('groups describe: give one of --offsets, --members and --state')
  }
  await withClient(impatient(options), async (client) => {
    const groupIds = await chosenGroups(client, 'describe', options, reportGap)
    const described = await Promise.all(
      groupIds.map((id) => orGap(`group ${id}`, tableOfGroup(client, id, { members, state, verbose }), reportGap)),
    )
    const tables = described.filter((table) => table !== undefined)
    if (output !== 'table') {
      process.stdout.write(
        `${render(
          tables.flatMap(({ rows }) => rows),
          output,
        )}\n`,
      )
      return
    }
    for (const { text, notice } of tables) {
      if (notice !== undefined) process.stderr.write(`\n${notice}\n`)
      process.stdout.write(`\n${text()}`)
    }
  })
}

/** Returns the table for a group of any type, and a notice about its state if one applies. */
async function tableOfGroup(client: Client, groupId: string, view: Parameters<typeof groupTables>[2]) {
  const share = await findShareGroup(client, groupId)
  if (share !== undefined) return shareTable(client, share, view, reportGap)
  const group = await client.admin.groups.describe(groupId)
  if (group.type === 'Streams' && view.members) {
    return { ...streamsMemberTable(await streamsGroup(client, groupId), view.verbose), notice: noticeOf(group) }
  }
  return { ...(await groupTables(client, [group], view, reportGap))[0]!, notice: noticeOf(group) }
}

/** Returns one table per group, showing its members, its state or, by default, its offsets. */
export async function groupTables(
  client: Client,
  groups: readonly GroupDescription[],
  { members, state, verbose }: Readonly<Record<'members' | 'state' | 'verbose', boolean>>,
  onGap: OnGap,
) {
  if (members) return groups.map((group) => memberTable(group, verbose))
  if (state) return groups.map((group) => tableOf(stateRows(client, group), stateColumns(verbose)))
  return Promise.all(
    groups.map(async (group) => tableOf(await offsetRows(client, group, onGap), offsetColumns(verbose))),
  )
}

export function noticeOf({ groupId, state, type }: GroupDescription): string | undefined {
  const name = `${type === 'Streams' ? type : 'Consumer'} group '${groupId}'`
  if (state === 'NotReady') return `${name} waits for topics that are missing or have the wrong number of partitions.`
  if (state === 'Empty') return `${name} has no active members.`
  const isMoving = ['PreparingRebalance', 'CompletingRebalance', 'Assigning', 'Reconciling'].includes(state)
  return isMoving ? `${name} is rebalancing.` : undefined
}

function offsetColumns(isVerbose: boolean): Column<OffsetRow>[] {
  const epoch: Column<OffsetRow> = { title: 'LEADER-EPOCH', width: 15, cell: ({ leaderEpoch }) => leaderEpoch }
  return [
    { title: 'GROUP', width: 15, cell: ({ group }) => group },
    { title: 'TOPIC', width: 15, cell: ({ topic }) => topic },
    { title: 'PARTITION', width: 10, cell: ({ partition }) => partition },
    ...(isVerbose ? [epoch] : []),
    { title: 'CURRENT-OFFSET', width: 15, cell: ({ currentOffset }) => currentOffset },
    { title: 'LOG-END-OFFSET', width: 15, cell: ({ logEndOffset }) => logEndOffset },
    { title: 'LAG', width: 15, cell: ({ lag }) => lag },
    { title: 'CONSUMER-ID', width: 15, cell: ({ consumerId }) => consumerId },
    { title: 'HOST', width: 15, cell: ({ host }) => host },
    { title: 'CLIENT-ID', width: 15, cell: ({ clientId }) => clientId },
  ]
}

interface MemberRow {
  readonly group: string
  readonly consumerId: string
  readonly groupInstanceId: string | null
  readonly host: string
  readonly clientId: string
  readonly partitions: number
  readonly currentEpoch: number | null
  readonly currentAssignment: string
  readonly targetEpoch: number | null
  readonly targetAssignment: string | null
  /** While a group migrates from the classic protocol, whether this member already uses the consumer protocol. */
  readonly upgraded: boolean | null
}

function memberRows(group: GroupDescription): MemberRow[] {
  return group.members.map((member) => ({
    group: group.groupId,
    consumerId: member.memberId,
    groupInstanceId: member.instanceId,
    host: member.host,
    clientId: member.clientId,
    partitions: member.assignment.length,
    currentEpoch: member.epoch ?? null,
    currentAssignment: assignmentText(member.assignment),
    targetEpoch: member.target === undefined ? null : (group.assignmentEpoch ?? null),
    targetAssignment: member.target === undefined ? null : assignmentText(member.target),
    upgraded: member.isClassic === undefined ? null : !member.isClassic,
  }))
}

/**
 * Builds the member table. The columns for static members and for classic-protocol members appear only if there are
 * any.
 */
function memberTable(group: GroupDescription, isVerbose: boolean) {
  const rows = memberRows(group)
  const isAnyStatic = rows.some(({ groupInstanceId }) => groupInstanceId !== null)
  const isAnyClassic = rows.some(({ upgraded }) => upgraded === false)
  return tableOf(rows, memberColumns(isVerbose, isAnyStatic, isAnyClassic))
}

function memberColumns(isVerbose: boolean, isAnyStatic: boolean, isAnyClassic: boolean): Column<MemberRow>[] {
  const instance: Column<MemberRow> = {
    title: 'GROUP-INSTANCE-ID',
    width: 20,
    cell: ({ groupInstanceId }) => groupInstanceId,
  }
  const upgraded: Column<MemberRow> = { title: 'UPGRADED', width: 15, cell: (row) => String(row.upgraded) }
  const more: Column<MemberRow>[] = [
    { title: 'CURRENT-EPOCH', width: 15, cell: ({ currentEpoch }) => currentEpoch },
    { title: 'CURRENT-ASSIGNMENT', width: 20, cell: ({ currentAssignment }) => currentAssignment },
    { title: 'TARGET-EPOCH', width: 15, cell: ({ targetEpoch }) => targetEpoch },
    { title: 'TARGET-ASSIGNMENT', width: 20, cell: ({ targetAssignment }) => targetAssignment },
  ]
  return [
    { title: 'GROUP', width: 15, cell: ({ group }) => group },
    { title: 'CONSUMER-ID', width: 15, cell: ({ consumerId }) => consumerId },
    ...(isAnyStatic ? [instance] : []),
    { title: 'HOST', width: 15, cell: ({ host }) => host },
    { title: 'CLIENT-ID', width: 15, cell: ({ clientId }) => clientId },
    { title: '#PARTITIONS', width: 15, cell: ({ partitions }) => partitions },
    ...(isVerbose ? more : []),
    ...(isVerbose && isAnyClassic ? [upgraded] : []),
  ]
}

interface StateRow {
  readonly group: string
  readonly coordinator: string
  readonly assignmentStrategy: string
  readonly state: string
  readonly groupEpoch: number | null
  readonly targetAssignmentEpoch: number | null
  readonly members: number
}

function stateRows(client: Client, group: GroupDescription): StateRow[] {
  return [
    {
      group: group.groupId,
      coordinator: coordinatorText(client, group.coordinatorId),
      assignmentStrategy: group.assignor,
      state: group.state,
      groupEpoch: group.epoch ?? null,
      targetAssignmentEpoch: group.assignmentEpoch ?? null,
      members: group.members.length,
    },
  ]
}

function stateColumns(isVerbose: boolean): Column<StateRow>[] {
  const epochs: Column<StateRow>[] = [
    { title: 'GROUP-EPOCH', width: 15, cell: ({ groupEpoch }) => groupEpoch },
    { title: 'TARGET-ASSIGNMENT-EPOCH', width: 25, cell: ({ targetAssignmentEpoch }) => targetAssignmentEpoch },
  ]
  return [
    { title: 'GROUP', width: 15, cell: ({ group }) => group },
    { title: 'COORDINATOR (ID)', width: 25, cell: ({ coordinator }) => coordinator },
    { title: 'ASSIGNMENT-STRATEGY', width: 20, cell: ({ assignmentStrategy }) => assignmentStrategy },
    { title: 'STATE', width: 20, cell: ({ state }) => state },
    ...(isVerbose ? epochs : []),
    { title: '#MEMBERS', width: 0, cell: ({ members }) => members },
  ]
}
