import { KafkaError } from '@ottla/protocol'
import type { StreamsGroupHeartbeatRequest } from '@ottla/protocol/messages'
import type { CoordinatorRecord } from '../../shard.ts'
import { JOIN_EPOCH, STATIC_LEAVE_EPOCH } from '../consumer/consumer-member.ts'
import { rejectIf } from '../reject-if.ts'
import type { StreamsGroup } from './streams-group.ts'
import type { StreamsMember } from './streams-member.ts'
import { currentAssignmentRecord, memberRecord, memberTombstones, targetRecord } from './streams-records.ts'
import { NO_TASKS, type Tasks } from './tasks.ts'

/**
 * Finds the member that a heartbeat speaks for. A static member that returns with a new member id is found under its
 * old one. Throws if the instance id belongs to another member that has not left.
 */
export function findSender(
  group: StreamsGroup,
  { memberId, instanceId, memberEpoch }: StreamsGroupHeartbeatRequest,
): StreamsMember | undefined {
  const own = group.members.get(memberId)
  if (instanceId === null || own?.instanceId === instanceId) return own
  const holder = [...group.members.values()].find((member) => member.instanceId === instanceId)
  if (holder === undefined) return memberEpoch === JOIN_EPOCH ? own : undefined
  const detail = `Instance id ${instanceId.slice(0, 255)} belongs to member ${holder.memberId.slice(0, 255)}.`
  if (memberEpoch !== JOIN_EPOCH) throw new KafkaError('FENCED_INSTANCE_ID', detail)
  if (holder.memberEpoch !== STATIC_LEAVE_EPOCH) throw new KafkaError('UNRELEASED_INSTANCE_ID', detail)
  rejectIf(own !== undefined, 'A member cannot take over the instance id of another.')
  return holder
}

/** Returns a static member that has left for now. It keeps its tasks, and its late heartbeats are fenced. */
export function markAway(member: StreamsMember): StreamsMember {
  const epochs = { memberEpoch: STATIC_LEAVE_EPOCH, previousMemberEpoch: STATIC_LEAVE_EPOCH }
  return { ...member, ...epochs, state: 'STABLE', revoking: NO_TASKS }
}

/** Returns the records that move a static member from its old member id to its present one. */
export function renameRecords(
  groupId: string,
  oldId: string,
  member: StreamsMember,
  target: Tasks,
): CoordinatorRecord[] {
  return [
    ...memberTombstones(groupId, oldId),
    memberRecord(groupId, member),
    targetRecord(groupId, member.memberId, target),
    currentAssignmentRecord(groupId, member),
  ]
}
