import { HttpError } from '@ottla/http-server'
import type { Platform } from '@ottla/platform'
import type { Grant } from './oidc.ts'

export interface RenewalOptions extends Pick<Platform, 'clock' | 'logger'> {
  /** Aborted when the session ends. */
  readonly signal: AbortSignal
  readonly onToken: (token: string) => void
}

/** The fraction of a token's remaining lifetime to wait before the next renewal attempt. */
const WAITED_SHARE = 0.6
const PAUSE_MIN_MS = 1_000
/** The cap on an access token's lifetime. It is longer than the longest session, and short enough to fit in a timer. */
const LIFETIME_MAX_MS = 24 * 3600_000

/**
 * Keeps renewing a user's token while the provider allows it. Resolves when the last token expires or the session ends.
 */
export async function keepRenewed(first: Grant, { clock, logger, signal, onToken }: RenewalOptions): Promise<void> {
  const endOf = ({ lifetimeMs }: Grant) => clock.monotonicMs() + Math.min(lifetimeMs, LIFETIME_MAX_MS)
  let [renew, endMs] = [first.renew, endOf(first)]
  const leftMs = () => Math.max(0, endMs - clock.monotonicMs())
  // `sleep` rejects only if its signal is aborted, which means that the session has ended.
  const isAliveAfter = (ms: number) =>
    clock.sleep(ms, signal).then(
      () => true,
      () => false,
    )
  while (renew !== undefined && leftMs() > 0) {
    if (!(await isAliveAfter(Math.max(leftMs() * WAITED_SHARE, PAUSE_MIN_MS)))) return
    try {
      const grant = await renew()
      if (grant.user !== first.user) throw new HttpError(403, `The new token belongs to another user, ${grant.user}`)
      if (signal.aborted) return
      onToken(grant.token)
      renew = grant.renew
      endMs = endOf(grant)
    } catch (error) {
      logger.warn({ user: first.user, error }, "could not renew a console user's token")
      // Retry if the provider is down or busy, but not if it rejected the renewal.
      if (!(error instanceof HttpError && (error.statusCode >= 500 || error.statusCode === 429))) renew = undefined
    }
  }
  await isAliveAfter(leftMs())
}
