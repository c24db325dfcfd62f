import type { ErrorName } from '@ottla/protocol'
import type { ClassicGroup } from './classic-group.ts'

/**
 * Validates the member id and instance id of a request. Returns the error, or `undefined` if they identify a member.
 */
export function validateMember(
  group: ClassicGroup,
  memberId: string,
  instanceId: string | null,
): ErrorName | undefined {
  if (instanceId !== null) {
    const knownId = group.memberIdOf(instanceId)
    if (knownId === undefined) return 'UNKNOWN_MEMBER_ID'
    if (knownId !== memberId) return 'FENCED_INSTANCE_ID'
  }
  return group.members.has(memberId) ? undefined : 'UNKNOWN_MEMBER_ID'
}
