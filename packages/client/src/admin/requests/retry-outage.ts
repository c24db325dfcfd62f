import { ConnectionError } from '../../connection/connection-error.ts'
import type { Router } from '../../routing.ts'
import { isTransientError } from './ask-each.ts'

/**
 * Retries `attempt` for up to `retryTimeoutMs` while brokers are unreachable or leaders move. Unlike `router.retrying`,
 * it reports an unknown topic immediately.
 */
export async function retryOutage<T>(router: Router, attempt: () => Promise<T>): Promise<T> {
  const outcome = await router.retrying(() =>
    attempt().then(
      (value) => ({ value }),
      (error: unknown) => {
        if (error instanceof ConnectionError || isTransientError(error)) throw error
        return { error }
      },
    ),
  )
  if ('error' in outcome) throw outcome.error
  return outcome.value
}

/** Fetches the ids of the live brokers. A broker that is starting lists none, which must not pass for an empty cluster. */
export function fetchBrokerIds(router: Router): Promise<number[]> {
  return router.retrying(async () => {
    await router.metadata.refresh(await router.anyConnection(), [])
    const { brokers } = router.metadata
    if (brokers.size === 0) throw new ConnectionError('unreachable', 'no broker has registered yet')
    return [...brokers.keys()]
  })
}
