import { type AddRaftVoterRequest, type AddRaftVoterResponse, addRaftVoterApi } from '@ottla/protocol/messages'
import { defineNodeHandler } from '../server/handler.ts'
import { controllerContext } from './controller/controller-context.ts'

/** Handles AddRaftVoter by forwarding it to the controller. */
export const handler = defineNodeHandler<AddRaftVoterRequest, AddRaftVoterResponse>({
  api: addRaftVoterApi,

  handle(request, context) {
    return context.access.cluster('ALTER').controller.addRaftVoter(request, controllerContext(context))
  },

  failed: (_request, errorCode, _context, errorMessage) => ({ errorCode, errorMessage }),
})
