import { errorCodes } from '@ottla/protocol'
import {
  type SaslAuthenticateRequest,
  type SaslAuthenticateResponse,
  saslAuthenticateApi,
} from '@ottla/protocol/messages'
import { defineNodeHandler } from '../server/handler.ts'

/**
 * Rejects a SaslAuthenticate that arrives outside a login. Valid ones are handled in `authentication/sasl-login.ts`.
 */
export const handler = defineNodeHandler<SaslAuthenticateRequest, SaslAuthenticateResponse>({
  api: saslAuthenticateApi,

  handle: () => ({
    errorCode: errorCodes.ILLEGAL_SASL_STATE,
    errorMessage: 'SaslAuthenticate request received after successful authentication',
  }),

  failed: (_request, errorCode) => ({ errorCode }),
})
