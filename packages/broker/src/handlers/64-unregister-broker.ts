import { errorNameOf, errorText } from '@ottla/protocol'
import {
  type UnregisterBrokerRequest,
  type UnregisterBrokerResponse,
  unregisterBrokerApi,
} from '@ottla/protocol/messages'
import { defineNodeHandler } from '../server/handler.ts'
import { controllerContext } from './controller/controller-context.ts'

/** Handles UnregisterBroker by forwarding it to the controller. */
export const handler = defineNodeHandler<UnregisterBrokerRequest, UnregisterBrokerResponse>({
  api: unregisterBrokerApi,

  handle: (request, context) =>
    context.access.cluster('ALTER').controller.unregisterBroker(request, controllerContext(context)),

  failed: (_request, errorCode, _context, detail) => ({
    errorCode,
    errorMessage: detail ?? errorText(errorNameOf(errorCode)),
  }),
})
