import type { Access } from '../../access/access.ts'

/** What a response says of the caller's rights where the request did not ask. */
export const OPERATIONS_NOT_ASKED = -2147483648

/** What a caller may do to a group that was described. Of one that was not found nothing is said. */
export function groupOperations(
  { groupId, errorCode = 0 }: { readonly groupId?: string; readonly errorCode?: number },
  isAsked: boolean,
  { rights }: Access,
): number {
  return isAsked && errorCode === 0 ? rights.operationsOn('GROUP', groupId ?? '') : OPERATIONS_NOT_ASKED
}
