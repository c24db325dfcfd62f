import type { MessageInput } from '@ottla/protocol'
import {
  type ShareGroupDescribeRequest,
  type ShareGroupDescribeResponse,
  type ShareGroupDescribeResponseDescribedGroup,
  shareGroupDescribeApi,
} from '@ottla/protocol/messages'
import { defineHandler } from '../server/handler.ts'
import { withoutHiddenTopics } from './admin/hidden-topics.ts'
import { groupOperations } from './groups/authorized-operations.ts'
import { requireShareGroups } from './groups/share-group-gate.ts'

type Group = MessageInput<ShareGroupDescribeResponseDescribedGroup>

/** Handles ShareGroupDescribe: returns the state and members of share groups. */
export const handler = defineHandler<ShareGroupDescribeRequest, ShareGroupDescribeResponse>({
  api: shareGroupDescribeApi,

  async handle({ groupIds, includeAuthorizedOperations: isAsked }, { access, broker }) {
    requireShareGroups(broker)
    const found = await access.groups.each<Group>('DESCRIBE', [...new Set(groupIds)], {
      run: ({ share }, ids) => share.describe(ids),
      failed: (groupId, { code }) => ({ groupId, errorCode: code }),
    })
    const groups = found.map((group) => {
      const shown = withoutHiddenTopics(group, access)
      return { ...shown, authorizedOperations: groupOperations(shown, isAsked, access) }
    })
    return { groups }
  },

  failed: ({ groupIds }, errorCode) => ({ groups: groupIds.map((groupId) => ({ groupId, errorCode })) }),
})
