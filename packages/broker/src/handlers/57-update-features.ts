import { errorNameOf, errorText } from '@ottla/protocol'
import { type UpdateFeaturesRequest, type UpdateFeaturesResponse, updateFeaturesApi } from '@ottla/protocol/messages'
import { defineNodeHandler } from '../server/handler.ts'
import { lenientControllerContext } from './controller/controller-context.ts'

/** Handles UpdateFeatures: asks the controller to change finalized feature levels. */
export const handler = defineNodeHandler<UpdateFeaturesRequest, UpdateFeaturesResponse>({
  api: updateFeaturesApi,

  handle(request, context) {
    return context.access
      .cluster('ALTER')
      .controller.updateFeatures(request, lenientControllerContext(context, request.timeoutMs))
  },

  failed: (_request, errorCode, _context, detail) => ({
    errorCode,
    errorMessage: detail ?? errorText(errorNameOf(errorCode)),
  }),
})
