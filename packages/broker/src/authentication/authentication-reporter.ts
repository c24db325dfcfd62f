import { type Counter, type Logger, type Platform, rateLimited } from '@ottla/platform'
import type { AuthenticationEvent, AuthenticationHooks } from './authentication-hooks.ts'
import { authenticationMetrics } from './authentication-metrics.ts'

type CounterName = keyof typeof authenticationMetrics

const LOG_INTERVAL_MS = 1_000

/** Reports each completed authentication on a listener to the metrics, the log and the application's hook. */
export class AuthenticationReporter {
  readonly #logger: Logger
  readonly #hooks: AuthenticationHooks
  readonly #counters = new Map<string, Counter>()

  constructor(listener: string, { logger, clock, metrics }: Platform, hooks: AuthenticationHooks) {
    this.#logger = rateLimited(logger, clock, LOG_INTERVAL_MS)
    this.#hooks = hooks
    for (const [name, definition] of Object.entries(authenticationMetrics)) {
      this.#counters.set(name, metrics.counter(definition, { listener }))
    }
  }

  count(name: CounterName): void {
    this.#counters.get(name)!.add(1)
  }

  report(event: AuthenticationEvent): void {
    const { listenerName: listener, clientHost: remoteHost, mechanism, isReauthentication } = event
    if (event.outcome === 'succeeded') {
      this.count(isReauthentication ? 'renewed' : 'succeeded')
      this.#logger.debug({ listener, remoteHost, mechanism, principal: event.principal }, 'authenticated a client')
    } else {
      const { claimedUser: user, reason } = event
      this.count(isReauthentication ? 'notRenewed' : 'failed')
      this.#logger.warn({ listener, remoteHost, mechanism, user, reason }, 'authentication failed')
    }
    try {
      this.#hooks.onAuthentication?.(event)
    } catch (error) {
      // Any client can trigger the `onAuthentication` hook, so an error in the hook must not end the process.
      this.#logger.error({ listener, error }, 'the onAuthentication hook failed')
    }
  }
}
