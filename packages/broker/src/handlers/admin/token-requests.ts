import { errorCodes, KafkaError } from '@ottla/protocol'
import type { TokenAccess } from '../../access/delegation-tokens.ts'
import { ANONYMOUS } from '../../server/authenticator.ts'
import type { NodeContext } from '../../server/context.ts'

/** Only a client that authenticated with its own credential may manage tokens. Otherwise a token could prolong itself. */
export function tokensFor({ principal, connection, access }: NodeContext): TokenAccess {
  if (principal === ANONYMOUS || connection.isTokenAuthenticated)
    throw new KafkaError('DELEGATION_TOKEN_REQUEST_NOT_ALLOWED')
  return access.tokens(principal)
}

/** Kafka's brokers fill in -1, and its controllers leave 0. */
export function failedExpiry(_request: unknown, errorCode: number) {
  return { errorCode, expiryTimestampMs: errorCode === errorCodes.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED ? -1 : 0 }
}
