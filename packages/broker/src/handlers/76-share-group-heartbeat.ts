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
import { orRefusal, requireShareGroups } from './groups/share-group-gate.ts'

/** ShareGroupHeartbeat: a member of a share group joins, stays or leaves, and hears of its partitions (KIP-932). */
export const handler = defineHandler<ShareGroupHeartbeatRequest, ShareGroupHeartbeatResponse>({
  api: shareGroupHeartbeatApi,

  handle: (request, context) =>
    orRefusal(async () => {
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
