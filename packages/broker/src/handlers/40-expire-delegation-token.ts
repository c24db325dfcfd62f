import {
  type ExpireDelegationTokenRequest,
  type ExpireDelegationTokenResponse,
  expireDelegationTokenApi,
} from '@ottla/protocol/messages'
import { defineNodeHandler } from '../server/handler.ts'
import { failedExpiry, tokensFor } from './admin/token-requests.ts'
import { controllerContext } from './controller/controller-context.ts'

/** Handles ExpireDelegationToken: removes a token, or sets its expiry. */
export const handler = defineNodeHandler<ExpireDelegationTokenRequest, ExpireDelegationTokenResponse>({
  api: expireDelegationTokenApi,

  handle: (request, context) =>
    tokensFor(context).controller.expireDelegationToken(request, controllerContext(context)),

  failed: failedExpiry,
})
