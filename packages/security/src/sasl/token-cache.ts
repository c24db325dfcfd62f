import type { Clock, Logger } from '@ottla/platform'

export interface ExpiringToken {
  readonly token: string
  readonly expiresAtMs: number
}

export interface TokenCacheWorld {
  readonly clock: Clock
  readonly logger?: Pick<Logger, 'warn'> | undefined
}

/** A token is refreshed after this fraction of its lifetime, like Kafka's default `sasl.login.refresh.window.factor`. */
const REFRESH_AFTER = 0.8
/** A token that expires sooner than this might not reach the broker in time. */
const EXPIRY_MARGIN_MS = 1_000
/** How long a login waits for a token refresh before it falls back to the cached token, if that is still valid. */
const REFRESH_WAIT_MS = 2_000
/**
 * The interval between token refresh attempts while the identity provider is failing and the cached token is still
 * valid.
 */
const RETRY_MS = 5_000

/**
 * Shares one token among logins and refreshes it on demand. If the refresh fails or is slow, logins use the old token until it
 * expires, so a short outage of the provider does not affect new connections.
 */
export function cachedTokens(
  request: () => Promise<ExpiringToken>,
  { clock, logger }: TokenCacheWorld,
): () => Promise<string> {
  let cached: ExpiringToken | undefined
  let refreshAtMs = 0
  let refreshing: Promise<string> | undefined
  /** Whether the provider has failed or been slow since it last returned a token. */
  let isProviderDown = false

  const validToken = () =>
    cached !== undefined && clock.now() < cached.expiresAtMs - EXPIRY_MARGIN_MS ? cached.token : undefined

  async function refresh(): Promise<string> {
    const beginMs = clock.now()
    try {
      cached = await request()
      refreshAtMs = beginMs + (cached.expiresAtMs - beginMs) * REFRESH_AFTER
      isProviderDown = false
      return cached.token
    } catch (error) {
      const token = validToken()
      if (token === undefined) throw error
      isProviderDown = true
      refreshAtMs = clock.now() + RETRY_MS
      const expiresInMs = cached!.expiresAtMs - clock.now()
      logger?.warn({ error, expiresInMs }, 'could not refresh the OAuth token; using the current one until it expires')
      return token
    }
  }

  return () => {
    const token = validToken()
    if (token !== undefined && clock.now() < refreshAtMs) return Promise.resolve(token)
    refreshing ??= refresh().finally(() => {
      refreshing = undefined
    })
    const refreshed = refreshing
    if (token === undefined) return refreshed
    return new Promise((resolve, reject) => {
      if (isProviderDown) resolve(token)
      const timer = clock.setTimer(REFRESH_WAIT_MS, () => {
        isProviderDown = true
        resolve(validToken() ?? refreshed)
      })
      refreshed.then(resolve, reject).finally(() => timer.cancel())
    })
  }
}
