import { type Client, connect, isRetriableError } from '@ottla/client'
import type { AppSettings, StreamsOptions } from './settings.ts'

/** How long one attempt to connect lasts, and so how long `close` waits for it. */
const ATTEMPT_MS = 3000

/** Lets the start of an instance wait for the brokers. */
export interface StartWait {
  isClosing(): boolean
  /** Called with the reason for each further attempt. */
  onWaiting(error: unknown): void
}

/** Connects with the application's defaults, unless the options of the connection have their own. */
export function connectApplication(options: StreamsOptions, settings: AppSettings, wait?: StartWait): Promise<Client> {
  const { bootstrapServers, connection } = options
  const all = { bootstrapServers, defaults: settings.defaults, ...connection }
  if (connection?.waitForBrokerMs !== undefined || connection?.defaults !== undefined) return connect(all)
  if (!settings.waitsForBrokers || wait === undefined) return connect({ ...all, waitForBrokerMs: 0 })
  return retryUntilClosed(() => connect({ ...all, waitForBrokerMs: ATTEMPT_MS }), wait)
}

/** Repeats an attempt that has its own backoff while it fails because of an outage. */
export async function retryUntilClosed<T>(attempt: () => Promise<T>, wait: StartWait): Promise<T> {
  for (;;) {
    try {
      return await attempt()
    } catch (error) {
      if (!isRetriableError(error) || wait.isClosing()) throw error
      wait.onWaiting(error)
    }
  }
}
