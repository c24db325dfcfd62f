import {
  type ConsumerGroupHeartbeatRequest,
  type ConsumerGroupHeartbeatResponse,
  consumerGroupHeartbeatApi,
} from '@ottla/protocol/messages'
import { defineHandler } from '../server/handler.ts'
import { requireConsumerGroups } from './groups/consumer-group-gate.ts'
import { groupContext } from './groups/group-context.ts'

/** Handles ConsumerGroupHeartbeat, with which a member joins, stays in and leaves a consumer group (KIP-848). */
export const handler = defineHandler<ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponse>({
  api: consumerGroupHeartbeatApi,

  async handle(request, context) {
    requireConsumerGroups(context.broker)
    const { groups, rights } = context.access
    const group = groups.withId('READ', request.groupId)
    for (const name of new Set(request.subscribedTopicNames)) rights.require('DESCRIBE', 'TOPIC', name)
    return await group.run((shard) => shard.consumerHeartbeat(request, groupContext(context)))
  },

  failed: (_request, errorCode) => ({ errorCode }),
})
