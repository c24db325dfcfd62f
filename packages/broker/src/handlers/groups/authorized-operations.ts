import type { Access } from '../../access/access.ts'

/** The value of `authorizedOperations` if the request did not ask for it. */
export const OPERATIONS_NOT_ASKED = -2147483648

/**
 * Returns the caller's authorized operations on a described group, if they were requested and the group has no error.
 */
export function groupOperations(
  { groupId, errorCode = 0 }: { readonly groupId?: string; readonly errorCode?: number },
  isAsked: boolean,
  { rights }: Access,
): number {
  return isAsked && errorCode === 0 ? rights.operationsOn('GROUP', groupId ?? '') : OPERATIONS_NOT_ASKED
}
