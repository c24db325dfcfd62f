import { failedReassignments } from '@ottla/controller'
import {
  type AlterPartitionReassignmentsRequest,
  type AlterPartitionReassignmentsResponse,
  alterPartitionReassignmentsApi,
} from '@ottla/protocol/messages'
import { defineNodeHandler } from '../server/handler.ts'
import { controllerContext } from './controller/controller-context.ts'

/** Handles AlterPartitionReassignments by forwarding it to the controller. */
export const handler = defineNodeHandler<AlterPartitionReassignmentsRequest, AlterPartitionReassignmentsResponse>({
  api: alterPartitionReassignmentsApi,

  handle(request, context) {
    return context.access
      .cluster('ALTER')
      .controller.alterPartitionReassignments(request, controllerContext(context, request.timeoutMs))
  },

  failed: (request, errorCode, _context, errorMessage) => ({
    errorCode,
    errorMessage,
    responses: failedReassignments(request, errorCode, errorMessage),
  }),
})
