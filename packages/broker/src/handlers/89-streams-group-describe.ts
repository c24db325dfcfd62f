import { errorCodes, type MessageInput } from '@ottla/protocol'
import {
  type StreamsGroupDescribeRequest,
  type StreamsGroupDescribeResponse,
  type StreamsGroupDescribeResponseDescribedGroup,
  streamsGroupDescribeApi,
} from '@ottla/protocol/messages'
import type { Access } from '../access/access.ts'
import { defineHandler } from '../server/handler.ts'
import { groupOperations } from './groups/authorized-operations.ts'
import { requireStreamsGroups, topicsOfTopology } from './groups/streams-group-rules.ts'

type Group = MessageInput<StreamsGroupDescribeResponseDescribedGroup>

/** Handles StreamsGroupDescribe: returns the state, topology and members of streams groups (KIP-1071). */
export const handler = defineHandler<StreamsGroupDescribeRequest, StreamsGroupDescribeResponse>({
  api: streamsGroupDescribeApi,

  async handle({ groupIds, includeAuthorizedOperations, includeTopologyDescription }, { access, broker }) {
    requireStreamsGroups(broker)
    const found = await access.groups.each<Group>('DESCRIBE', [...new Set(groupIds)], {
      run: (shard, ids) => shard.describeStreamsGroups(ids, includeTopologyDescription),
      failed: (groupId, { code }) => ({ groupId, errorCode: code }),
    })
    return { groups: found.map((group) => shownTo(access, group, includeAuthorizedOperations)) }
  },

  failed: ({ groupIds }, errorCode) => ({ groups: groupIds.map((groupId) => ({ groupId, errorCode })) }),
})

/** Replaces the whole group with an error if its topology has a topic that the caller may not describe. */
function shownTo(access: Access, group: Group, withOperations: boolean): Group {
  if (topicsOfTopology(group.topology?.subtopologies).every((name) => access.rights.may('DESCRIBE', 'TOPIC', name))) {
    return { ...group, authorizedOperations: groupOperations(group, withOperations, access) }
  }
  return {
    groupId: group.groupId ?? '',
    errorCode: errorCodes.TOPIC_AUTHORIZATION_FAILED,
    errorMessage: 'The topology of the group has topics that the caller may not describe.',
  }
}
