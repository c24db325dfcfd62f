import type { MessageInput } from '@ottla/protocol'
import {
  type ConsumerGroupDescribeRequest,
  type ConsumerGroupDescribeResponse,
  type ConsumerGroupDescribeResponseDescribedGroup,
  consumerGroupDescribeApi,
} from '@ottla/protocol/messages'
import { defineHandler } from '../server/handler.ts'
import { withoutHiddenTopics } from './admin/hidden-topics.ts'
import { groupOperations } from './groups/authorized-operations.ts'
import { requireConsumerGroups } from './groups/consumer-group-gate.ts'

type Group = MessageInput<ConsumerGroupDescribeResponseDescribedGroup>

/** Handles ConsumerGroupDescribe: returns the state and members of consumer protocol groups (KIP-848). */
export const handler = defineHandler<ConsumerGroupDescribeRequest, ConsumerGroupDescribeResponse>({
  api: consumerGroupDescribeApi,

  async handle({ groupIds, includeAuthorizedOperations: isAsked }, { access, broker }) {
    requireConsumerGroups(broker)
    // Remove duplicates, so that repeating a group id cannot inflate the response.
    const found = await access.groups.each<Group>('DESCRIBE', [...new Set(groupIds)], {
      run: (shard, ids) => shard.describeConsumerGroups(ids),
      failed: (groupId, { code }) => ({ groupId, errorCode: code }),
    })
    const described = found.map((group) => withoutHiddenTopics(group, access))
    return {
      groups: described.map((group) => ({ ...group, authorizedOperations: groupOperations(group, isAsked, access) })),
    }
  },

  failed: ({ groupIds }, errorCode) => ({ groups: groupIds.map((groupId) => ({ groupId, errorCode })) }),
})
