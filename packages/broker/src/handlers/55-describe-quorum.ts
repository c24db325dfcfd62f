import { errorNameOf, errorText } from '@ottla/protocol'
import { type DescribeQuorumRequest, type DescribeQuorumResponse, describeQuorumApi } from '@ottla/protocol/messages'
import { defineNodeHandler } from '../server/handler.ts'
import { controllerContext } from './controller/controller-context.ts'

/** Handles DescribeQuorum: returns the active controller's view of the metadata quorum. */
export const handler = defineNodeHandler<DescribeQuorumRequest, DescribeQuorumResponse>({
  api: describeQuorumApi,

  handle: (request, context) =>
    context.access.cluster('DESCRIBE').controller.describeQuorum(request, controllerContext(context)),

  failed: (_request, errorCode, _context, detail) => ({
    errorCode,
    errorMessage: detail ?? errorText(errorNameOf(errorCode)),
  }),
})
