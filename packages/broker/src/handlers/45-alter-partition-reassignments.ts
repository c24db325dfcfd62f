import { failedReassignments } from '@ottla/controller'
import { asExtension, extensionIn } from '@ottla/protocol'
import {
  type AlterPartitionReassignmentsRequest,
  type AlterPartitionReassignmentsResponse,
  alterPartitionReassignmentsApi,
} from '@ottla/protocol/messages'
import { linkCommand, linkReport } from '@ottla/protocol/records'
import { defineNodeHandler } from '../server/handler.ts'
import { controllerContext } from './controller/controller-context.ts'

const LINK_TOPICS_MAX = 100_000

/** Handles AlterPartitionReassignments by forwarding it to the controller. It also carries link commands. */
export const handler = defineNodeHandler<AlterPartitionReassignmentsRequest, AlterPartitionReassignmentsResponse>({
  api: alterPartitionReassignmentsApi,

  async handle(request, context) {
    const { controller, links } = context.access.cluster('ALTER')
    const command = extensionIn(linkCommand, request, LINK_TOPICS_MAX)
    if (command !== undefined && links !== undefined) {
      const report = await (await links.service()).run(command, () => context.connection.isClosing)
      return { unknownTags: asExtension(linkReport, report) }
    }
    return controller.alterPartitionReassignments(request, controllerContext(context, request.timeoutMs))
  },

  failed: (request, errorCode, _context, errorMessage) => ({
    errorCode,
    errorMessage,
    responses: failedReassignments(request, errorCode, errorMessage),
  }),
})
