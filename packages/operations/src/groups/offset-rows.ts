import type { Client, GroupDescription, GroupMember, PartitionLag, TopicPartition } from '@ottla/client'
import { findOffsets, type OnGap } from '../gaps.ts'
import { comparePartitions, partitionName } from '../partition-order.ts'

export interface OffsetRow extends TopicPartition {
  readonly group: string
  readonly leaderEpoch: number | null
  readonly currentOffset: number | null
  readonly logEndOffset: number | null
  readonly lag: number | null
  readonly consumerId: string | null
  readonly host: string | null
  readonly clientId: string | null
}

/**
 * Returns a group's offsets and lag: first the assigned partitions, then the unassigned ones that have a committed
 * offset. With `onGap`, an end offset that an outage makes unavailable is `null` instead of an error.
 */
export async function offsetRows(client: Client, group: GroupDescription, onGap?: OnGap): Promise<OffsetRow[]> {
  const read = group.members.flatMap((member) => member.assignment.map((partition) => ({ partition, member })))
  const include = read.map(({ partition }) => partition)
  const found: Position[] = await (onGap
    ? findPositions(client, group.groupId, include, onGap)
    : client.admin.groups.lag(group.groupId, { include }))
  const lags = new Map(found.map((one) => [partitionName(one), one]))
  const unread = new Map(lags)
  for (const { partition } of read) unread.delete(partitionName(partition))
  const parts: { partition: TopicPartition; member: GroupMember | undefined }[] = [
    ...read.sort((left, right) => comparePartitions(left.partition, right.partition)),
    ...[...unread.values()].sort(comparePartitions).map((partition) => ({ partition, member: undefined })),
  ]
  return parts.map(({ partition, member }) => offsetRow(group, lags.get(partitionName(partition))!, member))
}

type Position = Omit<PartitionLag, 'lag'>

async function findPositions(client: Client, groupId: string, include: readonly TopicPartition[], onGap: OnGap) {
  const committed = new Map((await client.admin.groups.committed(groupId)).map((one) => [partitionName(one), one]))
  const all = new Map([...committed.values(), ...include].map((one) => [partitionName(one), one]))
  const [ends] = await findOffsets(client, [...all.values()], ['latest'], onGap)
  return [...all].map(([name, { topic, partition }]) => ({
    topic,
    partition,
    committed: committed.get(name),
    endOffset: ends!.get(name),
  }))
}

function offsetRow(
  { groupId }: GroupDescription,
  { topic, partition, committed, endOffset }: Position,
  member: GroupMember | undefined,
): OffsetRow {
  return {
    group: groupId,
    topic,
    partition,
    leaderEpoch: committed?.leaderEpoch ?? null,
    currentOffset: committed?.offset ?? null,
    logEndOffset: endOffset ?? null,
    // As in Kafka's tool, the lag is negative if the committed offset is beyond the log end.
    lag: committed && endOffset !== undefined ? endOffset - committed.offset : null,
    consumerId: member?.memberId ?? null,
    host: member?.host ?? null,
    clientId: member?.clientId ?? null,
  }
}
