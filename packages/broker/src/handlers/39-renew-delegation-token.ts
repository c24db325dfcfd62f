import {
  type RenewDelegationTokenRequest,
  type RenewDelegationTokenResponse,
  renewDelegationTokenApi,
} from '@ottla/protocol/messages'
import { defineNodeHandler } from '../server/handler.ts'
import { failedExpiry, tokensFor } from './admin/token-requests.ts'
import { controllerContext } from './controller/controller-context.ts'

/** Handles RenewDelegationToken: extends a token's expiry, up to its maximum lifetime. */
export const handler = defineNodeHandler<RenewDelegationTokenRequest, RenewDelegationTokenResponse>({
  api: renewDelegationTokenApi,

  handle: (request, context) => tokensFor(context).controller.renewDelegationToken(request, controllerContext(context)),

  failed: failedExpiry,
})
