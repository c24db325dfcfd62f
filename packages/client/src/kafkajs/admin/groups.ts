import { deleteGroupsApi } from '@ottla/protocol/messages'
import { coordinatorOf } from '../../coordinator.ts'
import { describeGroup } from '../cluster/group-description.ts'
import { KafkaJSDeleteGroupsError } from '../errors.ts'
import { protocolErrorOf } from '../translate-error.ts'
import type { Admin, DeleteGroupsResult } from '../types/admin.ts'
import { type AdminContext, checkArgument } from './admin-context.ts'

export function groupMethods(context: AdminContext): Pick<Admin, 'listGroups' | 'describeGroups' | 'deleteGroups'> {
  return {
    listGroups: () =>
      context.retrying(async (client) => {
        // `list` waits for an unreachable cluster by itself, but here the `retry` options must decide.
        await client.anyConnection()
        const groups = await client.admin.groups.list()
        return { groups: groups.map(({ groupId, protocolType }) => ({ groupId, protocolType })) }
      }),

    async describeGroups(groupIds) {
      const describe = (groupId: string) => context.retrying((client) => describeGroup(client, groupId))
      return { groups: await Promise.all([...new Set(groupIds)].map(describe)) }
    },

    async deleteGroups(groupIds) {
      checkArgument(Array.isArray(groupIds), `Invalid groupIds array ${groupIds}`)
      // The message says `true` instead of the invalid name, because KafkaJS's message does.
      checkArgument(
        groupIds.every((groupId) => typeof groupId === 'string'),
        'Invalid groupId name: true',
      )
      const remove = (groupId: string): Promise<DeleteGroupsResult> =>
        context.retrying(async (client) => {
          const { connection } = await coordinatorOf(client, 'group', groupId)
          const { results } = await connection.send(deleteGroupsApi, { groupsNames: [groupId] })
          const { errorCode } = results[0]!
          const error = protocolErrorOf(errorCode)
          // Retry, because the group may have a new coordinator.
          if (error?.retriable === true) throw error
          return { groupId, errorCode, ...(error !== undefined && { error }) }
        })
      const results = await Promise.all(groupIds.map(remove))
      const failed = results.flatMap(({ groupId, errorCode = 0, error }) =>
        error === undefined ? [] : [{ groupId, errorCode, error }],
      )
      if (failed.length > 0) throw new KafkaJSDeleteGroupsError('Error in DeleteGroups', failed)
      return results
    },
  }
}
