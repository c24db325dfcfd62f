import { errorCodes } from '@ottla/protocol'
import { type JoinGroupRequest, type JoinGroupResponse, joinGroupApi } from '@ottla/protocol/messages'
import { defineHandler } from '../server/handler.ts'
import { groupContext } from './groups/group-context.ts'

/** Handles JoinGroup. The response is delayed until the new generation begins, which can take long. */
export const handler = defineHandler<JoinGroupRequest, JoinGroupResponse>({
  api: joinGroupApi,
  handle: (request, context) =>
    context.access.groups
      .withId('READ', request.groupId)
      .run((shard) => shard.joinGroup(request, groupContext(context))),
  failed: ({ memberId }, errorCode, { apiVersion }) => ({
    errorCode,
    memberId: errorCode === errorCodes.GROUP_AUTHORIZATION_FAILED ? '' : memberId,
    protocolName: apiVersion >= 7 ? null : '',
  }),
})
