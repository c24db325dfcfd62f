import { type RemoveRaftVoterRequest, type RemoveRaftVoterResponse, removeRaftVoterApi } from '@ottla/protocol/messages'
import { defineNodeHandler } from '../server/handler.ts'
import { controllerContext } from './controller/controller-context.ts'

/** Handles RemoveRaftVoter by forwarding it to the controller. */
export const handler = defineNodeHandler<RemoveRaftVoterRequest, RemoveRaftVoterResponse>({
  api: removeRaftVoterApi,

  handle(request, context) {
    return context.access.cluster('ALTER').controller.removeRaftVoter(request, controllerContext(context))
  },

  failed: (_request, errorCode, _context, errorMessage) => ({ errorCode, errorMessage }),
})
