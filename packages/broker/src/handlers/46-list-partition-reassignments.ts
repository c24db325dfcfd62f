import {
  type ListPartitionReassignmentsRequest,
  type ListPartitionReassignmentsResponse,
  listPartitionReassignmentsApi,
} from '@ottla/protocol/messages'
import { defineNodeHandler } from '../server/handler.ts'
import { lenientControllerContext } from './controller/controller-context.ts'

/** Handles ListPartitionReassignments by forwarding it to the controller. */
export const handler = defineNodeHandler<ListPartitionReassignmentsRequest, ListPartitionReassignmentsResponse>({
  api: listPartitionReassignmentsApi,

  handle(request, context) {
    return context.access
      .cluster('DESCRIBE')
      .controller.listPartitionReassignments(request, lenientControllerContext(context, request.timeoutMs))
  },

  failed: (_request, errorCode, _context, errorMessage) => ({ errorCode, errorMessage }),
})
