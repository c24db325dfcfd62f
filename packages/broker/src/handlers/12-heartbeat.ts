import { errorCodes, KafkaError } from '@ottla/protocol'
import { type HeartbeatRequest, type HeartbeatResponse, heartbeatApi } from '@ottla/protocol/messages'
import { defineHandler } from '../server/handler.ts'

/** Handles Heartbeat: keeps a classic group member's session alive, and notifies it of a rebalance. */
export const handler = defineHandler<HeartbeatRequest, HeartbeatResponse>({
  api: heartbeatApi,
  async handle(request, { access }) {
    try {
      return await access.groups.withId('READ', request.groupId).run((shard) => shard.heartbeat(request))
    } catch (error) {
      // Report success while the group is loading. Session timers restart after the load, so no member can expire
      // meanwhile.
      const isLoading = error instanceof KafkaError && error.errorName === 'COORDINATOR_LOAD_IN_PROGRESS'
      if (isLoading) return { errorCode: errorCodes.NONE }
      throw error
    }
  },
  failed: (_request, errorCode) => ({ errorCode }),
})
