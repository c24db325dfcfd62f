import { type ErrorName, errorCodes, type MessageInput } from '@ottla/protocol'
import type { JoinGroupResponse, LeaveGroupResponse, SyncGroupResponse } from '@ottla/protocol/messages'

export type JoinResponse = MessageInput<JoinGroupResponse>
export type SyncResponse = MessageInput<SyncGroupResponse>
export type LeaveResponse = MessageInput<LeaveGroupResponse>

/** The member id in the JoinGroup request of a new member. */
export const UNKNOWN_MEMBER_ID = ''

export function joinError(errorName: ErrorName, memberId = UNKNOWN_MEMBER_ID): JoinResponse {
  return { errorCode: errorCodes[errorName], memberId, protocolName: null }
}

export function syncError(errorName: ErrorName): SyncResponse {
  return { errorCode: errorCodes[errorName] }
}

/** The first JoinGroup version in which the response's protocol name may be null. */
const NULLABLE_PROTOCOL_VERSION = 7

/** Adapts a JoinGroup response to a version in which the protocol name cannot be null. */
export function fitJoin(response: JoinResponse, version: number): JoinResponse {
  if (version >= NULLABLE_PROTOCOL_VERSION || response.protocolName !== null) return response
  return { ...response, protocolName: '' }
}
