import type { TokenProvider } from './oauth-bearer.ts'
import type { TokenCacheWorld } from './token-cache.ts'
import { endpointTokens, type Fetch } from './token-endpoint.ts'

/** How a service gets tokens for itself (OpenID Connect, the grant `client_credentials`; KIP-768). */
export interface ClientCredentials {
  readonly tokenEndpointUrl: string
  readonly clientId: string
  readonly clientSecret: string
  readonly scope?: string | undefined
  /** Encodes id and secret as RFC 6749 wants it; many identity providers do not. */
  readonly isHeaderUrlEncoded?: boolean | undefined
  readonly timeoutMs?: number | undefined
}

/** Gets a token when there is none that lives long enough; callers at the same time share it. */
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
