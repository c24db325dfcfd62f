import { partiesOf, partsOf, principalOf, requireTokenSecret, tokenHmac } from '@ottla/metadata'
import {
  type DescribeDelegationTokenRequest,
  type DescribeDelegationTokenResponse,
  describeDelegationTokenApi,
} from '@ottla/protocol/messages'
import { defineNodeHandler } from '../server/handler.ts'
import { tokensFor } from './admin/token-requests.ts'

/**
 * Handles DescribeDelegationToken: returns the tokens that the caller may see. As in Kafka, `owners` also matches
 * requesters and renewers.
 */
export const handler = defineNodeHandler<DescribeDelegationTokenRequest, DescribeDelegationTokenResponse>({
  api: describeDelegationTokenApi,

  handle({ owners }, context) {
    const visible = tokensFor(context).visible()
    const secret = requireTokenSecret(context.broker.config)
    const wanted = new Set(owners?.map(principalOf))
    const matching = visible.filter(
      ({ owner, requester, renewers }) =>
        owners === null || [owner, requester, ...renewers].some((party) => wanted.has(party)),
    )
    const tokens = matching.map((token) => ({
      ...partiesOf(token, context.apiVersion),
      issueTimestamp: token.issueTimestamp,
      expiryTimestamp: token.expirationTimestamp,
      maxTimestamp: token.maxTimestamp,
      tokenId: token.tokenId,
      hmac: tokenHmac(token, secret),
      renewers: token.renewers.map(partsOf),
    }))
    return { tokens }
  },

  failed: (_request, errorCode) => ({ errorCode }),
})
