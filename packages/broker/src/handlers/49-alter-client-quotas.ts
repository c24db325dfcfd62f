import {
  type AlterClientQuotasRequest,
  type AlterClientQuotasResponse,
  alterClientQuotasApi,
} from '@ottla/protocol/messages'
import { defineNodeHandler } from '../server/handler.ts'
import { controllerContext } from './controller/controller-context.ts'

/**
 * Handles AlterClientQuotas. The controller stores the quotas, and each broker enforces them once it has applied the
 * metadata.
 */
export const handler = defineNodeHandler<AlterClientQuotasRequest, AlterClientQuotasResponse>({
  api: alterClientQuotasApi,

  handle: (request, context) =>
    context.access.cluster('ALTER_CONFIGS').controller.alterClientQuotas(request, controllerContext(context)),

  failed: ({ entries }, errorCode, _context, errorMessage) => ({
    entries: entries.map(({ entity }) => ({ errorCode, errorMessage, entity })),
  }),
})
