import { decodeCoordinatorKey } from '@ottla/protocol'
import {
  streamsGroupCurrentMemberAssignmentKey,
  streamsGroupMemberMetadataKey,
  streamsGroupMemberMetadataValue,
  streamsGroupMetadataKey,
  streamsGroupTargetAssignmentMemberKey,
  streamsGroupTargetAssignmentMemberValue,
  streamsGroupTargetAssignmentMetadataKey,
  streamsGroupTargetAssignmentMetadataValue,
  streamsGroupTopologyKey,
  streamsGroupTopologyValue,
} from '@ottla/protocol/records'
import type { CoordinatorRecord } from '../../shard.ts'
import type { StreamsGroup } from './streams-group.ts'
import { metadataOf, NO_ASSIGNMENT } from './streams-member.ts'
import { readCurrentAssignment, readEpoch, readValue } from './streams-records.ts'
import { tasksOf } from './tasks.ts'

type Replay = (group: StreamsGroup, record: CoordinatorRecord) => void

const replayByType: ReadonlyMap<number, Replay> = new Map<number, Replay>([
  [streamsGroupMetadataKey.apiKey, replayEpoch],
  [streamsGroupTopologyKey.apiKey, replayTopology],
  [streamsGroupMemberMetadataKey.apiKey, replayMember],
  [streamsGroupTargetAssignmentMetadataKey.apiKey, replayTargetEpoch],
  [streamsGroupTargetAssignmentMemberKey.apiKey, replayTarget],
  [streamsGroupCurrentMemberAssignmentKey.apiKey, replayCurrentAssignment],
])

export function isStreamsRecord(recordType: number): boolean {
  return replayByType.has(recordType)
}

/** Applies one record to a streams group. Returns true if the record deletes the group. */
export function replayStreams(group: StreamsGroup, recordType: number, record: CoordinatorRecord): boolean {
  replayByType.get(recordType)!(group, record)
  return recordType === streamsGroupMetadataKey.apiKey && record.value === null
}

function replayEpoch(group: StreamsGroup, { value }: CoordinatorRecord): void {
  if (value !== null) group.basis = readEpoch(value)
}

function replayTopology(group: StreamsGroup, { value }: CoordinatorRecord): void {
  // The description stays a view of the bytes, so copy them out of the buffer that the log was read into.
  group.topology = value === null ? undefined : readValue(streamsGroupTopologyValue, new Uint8Array(value))
}

function replayMember(group: StreamsGroup, { key, value }: CoordinatorRecord): void {
  const { memberId } = decodeCoordinatorKey(streamsGroupMemberMetadataKey, key)
  if (value === null) group.remove(memberId)
  else group.update(memberId, metadataOf(readValue(streamsGroupMemberMetadataValue, value)))
}

function replayTargetEpoch(group: StreamsGroup, { value }: CoordinatorRecord): void {
  const stored = value && readValue(streamsGroupTargetAssignmentMetadataValue, value)
  group.assignmentEpoch = stored?.assignmentEpoch ?? -1
  group.assignedAtMs = stored?.assignmentTimestamp ?? 0
}

function replayTarget(group: StreamsGroup, { key, value }: CoordinatorRecord): void {
  const { memberId } = decodeCoordinatorKey(streamsGroupTargetAssignmentMemberKey, key)
  if (value === null) group.target.delete(memberId)
  else group.target.set(memberId, tasksOf(readValue(streamsGroupTargetAssignmentMemberValue, value)))
}

function replayCurrentAssignment(group: StreamsGroup, { key, value }: CoordinatorRecord): void {
  const { memberId } = decodeCoordinatorKey(streamsGroupCurrentMemberAssignmentKey, key)
  if (value !== null) group.update(memberId, readCurrentAssignment(value))
  else if (group.members.has(memberId)) group.update(memberId, NO_ASSIGNMENT)
}
