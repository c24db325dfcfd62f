import { type ListGroupsRequest, type ListGroupsResponse, listGroupsApi } from '@ottla/protocol/messages'
import { defineHandler } from '../server/handler.ts'

/** Handles ListGroups: returns the groups of every type that this broker coordinates. */
export const handler = defineHandler<ListGroupsRequest, ListGroupsResponse>({
  api: listGroupsApi,

  async handle(request, { access }) {
    return { groups: await access.groups.all((shard) => shard.listGroups(request)) }
  },

  failed: (_request, errorCode) => ({ errorCode }),
})
