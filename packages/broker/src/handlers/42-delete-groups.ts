import { type DeleteGroupsRequest, type DeleteGroupsResponse, deleteGroupsApi } from '@ottla/protocol/messages'
import { ShareAccess } from '../access/share-groups.ts'
import { defineHandler } from '../server/handler.ts'

/** Handles DeleteGroups: deletes empty groups and their offsets. */
export const handler = defineHandler<DeleteGroupsRequest, DeleteGroupsResponse>({
  api: deleteGroupsApi,

  async handle({ groupsNames }, { access }) {
    const named = [...new Set(groupsNames)]
    const failures = await access.part(ShareAccess).deleteStates(named)
    const left = named.filter((groupId) => !failures.has(groupId))
    const results = await access.groups.each('DELETE', left, {
      run: (shard, groupIds) => shard.deleteGroups(groupIds),
      failed: (groupId, { code }) => ({ groupId, errorCode: code }),
    })
    return { results: [...results, ...Array.from(failures, ([groupId, { code }]) => ({ groupId, errorCode: code }))] }
  },

  failed: ({ groupsNames }, errorCode) => ({ results: groupsNames.map((groupId) => ({ groupId, errorCode })) }),
})
