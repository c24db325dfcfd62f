import type { TokenProvider } from './oauth-bearer.ts'
import type { TokenCacheWorld } from './token-cache.ts'
import { endpointTokens, type Fetch } from './token-endpoint.ts'

/** Options for the OAuth `client_credentials` grant, with which a service gets its own tokens (KIP-768). */
export interface ClientCredentials {
  readonly tokenEndpointUrl: string
  readonly clientId: string
  readonly clientSecret: string
  readonly scope?: string | undefined
  /** URL-encodes the id and secret as RFC 6749 requires. Many identity providers do not expect that. */
  readonly isHeaderUrlEncoded?: boolean | undefined
  readonly timeoutMs?: number | undefined
}

/**
 * Returns a provider that caches a token and fetches a new one before it expires. Concurrent callers share one request.
 */
export function clientCredentialsTokens(
  { tokenEndpointUrl, clientId, clientSecret, scope, isHeaderUrlEncoded = false, timeoutMs }: ClientCredentials,
  world: TokenCacheWorld & { readonly fetch: Fetch },
): TokenProvider {
  const [id, secret] = isHeaderUrlEncoded ? [clientId, clientSecret].map(encodeURIComponent) : [clientId, clientSecret]
  const endpoint = {
    tokenEndpointUrl,
    timeoutMs,
    asker: clientId,
    advice: "check the client's id, its secret and the scope",
    request: () => ({
      authorization: `Basic ${Buffer.from(`${id}:${secret}`).toString('base64')}`,
      form: { grant_type: 'client_credentials', ...(scope !== undefined && { scope }) },
    }),
  }
  return endpointTokens(endpoint, world)
}
