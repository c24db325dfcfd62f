import { asExtension, extensionIn } from '@ottla/protocol'
import {
  type ListPartitionReassignmentsRequest,
  type ListPartitionReassignmentsResponse,
  listPartitionReassignmentsApi,
} from '@ottla/protocol/messages'
import { linkQuery, linkReport } from '@ottla/protocol/records'
import { defineNodeHandler } from '../server/handler.ts'
import { lenientControllerContext } from './controller/controller-context.ts'

/** Handles ListPartitionReassignments by forwarding it to the controller. It also carries link queries. */
export const handler = defineNodeHandler<ListPartitionReassignmentsRequest, ListPartitionReassignmentsResponse>({
  api: listPartitionReassignmentsApi,

  async handle(request, context) {
    const { controller, links } = context.access.cluster('DESCRIBE')
    const query = extensionIn(linkQuery, request)
    if (query !== undefined && links !== undefined) {
      return { unknownTags: asExtension(linkReport, await (await links.service()).describe(query.name)) }
    }
    return controller.listPartitionReassignments(request, lenientControllerContext(context, request.timeoutMs))
  },

  failed: (_request, errorCode, _context, errorMessage) => ({ errorCode, errorMessage }),
})
