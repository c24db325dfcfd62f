import type { Logger } from '@ottla/platform'

/**
 * The number of consecutive failures before a warning, which takes about ten seconds with backoff. A new cluster needs
 * a few seconds to create its offsets topic.
 */
const WARN_AFTER = 15

/** Logs the first of consecutive failures to reach a group at debug level, and warns if they persist. */
export function logFailure(
  logger: Logger | undefined,
  failureCount: number,
  what: { readonly groupId: string; readonly error: unknown },
): void {
  if (failureCount === 1) logger?.debug(what, 'the group cannot be reached; trying again')
  if (failureCount === WARN_AFTER) logger?.warn({ ...what, failureCount }, 'the group still cannot be reached')
}
