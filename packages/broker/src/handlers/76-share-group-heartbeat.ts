import { KafkaError } from '@ottla/protocol'
import {
  type ShareGroupHeartbeatRequest,
  type ShareGroupHeartbeatResponse,
  shareGroupHeartbeatApi,
} from '@ottla/protocol/messages'
import { ShareAccess } from '../access/share-groups.ts'
import { defineHandler } from '../server/handler.ts'
import { groupContext } from './groups/group-context.ts'
import { MEMBER_ID_LENGTH_MAX } from './groups/share-exchange.ts'
import { requireShareGroups, withErrorMessage } from './groups/share-group-gate.ts'

/**
 * Handles ShareGroupHeartbeat, with which a member joins, stays in and leaves a share group, and receives its
 * assignment (KIP-932).
 */
export const handler = defineHandler<ShareGroupHeartbeatRequest, ShareGroupHeartbeatResponse>({
  api: shareGroupHeartbeatApi,

  handle: (request, context) =>
    withErrorMessage(async () => {
      const { access, broker } = context
      const { groupId } = request
      requireShareGroups(broker)
      const group = access.groups.withId('READ', groupId)
      if (request.memberId.length > MEMBER_ID_LENGTH_MAX) {
        throw new KafkaError('INVALID_REQUEST', `MemberId is longer than ${MEMBER_ID_LENGTH_MAX} characters.`)
      }
      for (const name of new Set(request.subscribedTopicNames)) access.rights.require('DESCRIBE', 'TOPIC', name)
      const { response, initialization } = await group.run(({ share }) =>
        share.heartbeat(request, groupContext(context)),
      )
      if (initialization) access.part(ShareAccess).forGroup('READ', groupId).admin.initialize(groupId, initialization)
      return response
    }),

  failed: (_request, errorCode) => ({ errorCode }),
})
