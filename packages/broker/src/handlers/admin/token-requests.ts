import { errorCodes, KafkaError } from '@ottla/protocol'
import type { TokenAccess } from '../../access/delegation-tokens.ts'
import { ANONYMOUS } from '../../server/authenticator.ts'
import type { NodeContext } from '../../server/context.ts'

/**
 * Returns the caller's access to delegation tokens. Rejects anonymous clients and clients that authenticated with a
 * token, because otherwise a token could be used to extend its own life.
 */
export function tokensFor({ principal, connection, access }: NodeContext): TokenAccess {
  if (principal === ANONYMOUS || connection.isTokenAuthenticated)
    throw new KafkaError('DELEGATION_TOKEN_REQUEST_NOT_ALLOWED')
  return access.tokens(principal)
}

/**
 * Builds the error response for renewing or expiring a token. The timestamp is -1 for errors that Kafka's brokers
 * return, and 0 for those from its controllers.
 */
export function failedExpiry(_request: unknown, errorCode: number) {
  return { errorCode, expiryTimestampMs: errorCode === errorCodes.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED ? -1 : 0 }
}
