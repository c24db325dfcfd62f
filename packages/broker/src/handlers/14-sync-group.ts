import { type SyncGroupRequest, type SyncGroupResponse, syncGroupApi } from '@ottla/protocol/messages'
import { defineHandler } from '../server/handler.ts'
import { groupContext } from './groups/group-context.ts'

/** Handles SyncGroup: the group leader sends the assignment, and each member receives its part. */
export const handler = defineHandler<SyncGroupRequest, SyncGroupResponse>({
  api: syncGroupApi,
  handle: (request, context) =>
    context.access.groups
      .withId('READ', request.groupId)
      .run((shard) => shard.syncGroup(request, groupContext(context))),
  failed: (_request, errorCode) => ({ errorCode }),
})
