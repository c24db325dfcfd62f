import { errorCodes } from '@ottla/protocol'
import { type SaslHandshakeRequest, type SaslHandshakeResponse, saslHandshakeApi } from '@ottla/protocol/messages'
import { defineNodeHandler } from '../server/handler.ts'

/**
 * Rejects a SaslHandshake that arrives outside a login. Valid handshakes are handled in `authentication/sasl-login.ts`.
 */
export const handler = defineNodeHandler<SaslHandshakeRequest, SaslHandshakeResponse>({
  api: saslHandshakeApi,

  handle: () => ({ errorCode: errorCodes.ILLEGAL_SASL_STATE }),

  failed: (_request, errorCode) => ({ errorCode }),
})
