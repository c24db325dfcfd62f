import { type LeaveGroupRequest, type LeaveGroupResponse, leaveGroupApi } from '@ottla/protocol/messages'
import { defineHandler } from '../server/handler.ts'
import { groupContext } from './groups/group-context.ts'

/**
 * Handles LeaveGroup: removes members without waiting for their sessions to expire. From version 3, a request can list
 * several members.
 */
export const handler = defineHandler<LeaveGroupRequest, LeaveGroupResponse>({
  api: leaveGroupApi,
  handle: (request, context) =>
    context.access.groups
      .withId('READ', request.groupId)
      .run((shard) => shard.leaveGroup(request, groupContext(context))),
  failed: (_request, errorCode) => ({ errorCode }),
})
