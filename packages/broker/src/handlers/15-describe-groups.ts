import { type DescribeGroupsRequest, type DescribeGroupsResponse, describeGroupsApi } from '@ottla/protocol/messages'
import { defineHandler } from '../server/handler.ts'
import { groupOperations } from './groups/authorized-operations.ts'
import { groupContext } from './groups/group-context.ts'
import { lagHistoryFor } from './groups/lag-history.ts'

/** Handles DescribeGroups: returns the state and members of classic groups. */
export const handler = defineHandler<DescribeGroupsRequest, DescribeGroupsResponse>({
  api: describeGroupsApi,

  async handle(request, context) {
    const { groups, includeAuthorizedOperations: isAsked } = request
    // Remove duplicates, so that repeating a group id cannot inflate the response.
    const described = await context.access.groups.each('DESCRIBE', [...new Set(groups)], {
      run: (shard, groupIds) => shard.describeGroups(groupIds, groupContext(context)),
      failed: (groupId, { code }) => ({ groupId, errorCode: code }),
    })
    return {
      groups: described.map((group) => ({
        ...group,
        authorizedOperations: groupOperations(group, isAsked, context.access),
      })),
      unknownTags: await lagHistoryFor(request, context),
    }
  },

  failed: ({ groups }, errorCode) => ({ groups: groups.map((groupId) => ({ groupId, errorCode })) }),
})
