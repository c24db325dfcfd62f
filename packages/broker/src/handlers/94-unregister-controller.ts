import { errorCodes, errorNameOf, errorText } from '@ottla/protocol'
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
    errorMessage:
      errorCode === errorCodes.UNSUPPORTED_VERSION
        ? 'Unregistering a controller needs metadata.version 4.4-IV2 or later.'
        : (detail ?? errorText(errorNameOf(errorCode))),
  }),
})
