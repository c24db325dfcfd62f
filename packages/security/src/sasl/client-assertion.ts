import { type AssertionSource, type AssertionWorld, resolveAssertion } from './jwt-bearer.ts'
import type { TokenProvider } from './oauth-bearer.ts'
import { endpointTokens } from './token-endpoint.ts'

/**
 * The grant `client_credentials` with a signed assertion instead of a secret (RFC 7523 section 2.2, KIP-1258). Identity providers
 * call it `private_key_jwt` or federated credentials.
 */
export interface ClientAssertion {
  readonly tokenEndpointUrl: string
  readonly clientId?: string | undefined
  /**
   * The source of the JWT assertion: a signing key with claims, or a function that returns either those or an already
   * signed assertion. The function is called for each new token.
   */
  readonly clientAssertion: AssertionSource
  readonly scope?: string | undefined
  readonly timeoutMs?: number | undefined
}

const ASSERTION_TYPE = 'urn:ietf:params:oauth:client-assertion-type:jwt-bearer'

export function clientAssertionTokens(
  { tokenEndpointUrl, clientId, clientAssertion, scope, timeoutMs }: ClientAssertion,
  world: AssertionWorld,
): TokenProvider {
  const endpoint = {
    tokenEndpointUrl,
    timeoutMs,
    asker: clientId || 'the signer of the assertion',
    advice: "check the assertion's issuer, subject, audience and key, and the scope",
    request: async () => ({
      form: {
        client_assertion_type: ASSERTION_TYPE,
        client_assertion: await resolveAssertion(clientAssertion, world),
        grant_type: 'client_credentials',
        ...(clientId ? { client_id: clientId } : {}),
        ...(scope ? { scope } : {}),
      },
    }),
  }
  return endpointTokens(endpoint, world)
}
