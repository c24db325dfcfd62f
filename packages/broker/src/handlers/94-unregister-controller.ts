import { errorNameOf, errorText } from '@ottla/protocol'
import {
  type UnregisterControllerRequest,
  type UnregisterControllerResponse,
  unregisterControllerApi,
} from '@ottla/protocol/messages'
import { defineNodeHandler } from '../server/handler.ts'
import { controllerContext } from './controller/controller-context.ts'

/** Handles UnregisterController by forwarding it to the controller. */
export const handler = defineNodeHandler<UnregisterControllerRequest, UnregisterControllerResponse>({
  api: unregisterControllerApi,

  handle: (request, context) =>
    context.access.cluster('ALTER').controller.unregisterController(request, controllerContext(context)),

  failed: (_request, errorCode, _context, detail) => ({
    errorCode,
    errorMessage: detail ?? errorText(errorNameOf(errorCode)),
  }),
})
