import { once } from 'node:events'
import { isRetriableError } from '@ottla/client'
import { ConnectionError } from '@ottla/client/connection'
import { clientDefaults } from '@ottla/client/internal/defaults'
import { backoffAfter } from '@ottla/platform'
import { defaultValues, parseDefaultsName } from '@ottla/platform/internal/defaults'
import { KafkaError } from '@ottla/protocol'
import { createProcessLogger } from './settings/log-level.ts'
import { sleepUnlessStopped, untilStopped } from './stop-signal.ts'

const BACKOFF = { backoffMs: 250, backoffMaxMs: 5_000 }

/** Starts the server of an `ottla` command. With the safe defaults it waits for the brokers, as a client does, and says so. */
export function startWithDefaults<T>(
  defaults: string | undefined,
  start: () => Promise<T>,
  stop: AbortSignal = new AbortController().signal,
): Promise<T> {
  if (defaultValues(clientDefaults, parseDefaultsName(defaults)).waitForBrokerMs === undefined) return start()
  const logger = createProcessLogger()
  return retryUntilKafkaIsUp(start, stop, (error) => logger.warn({ reason: error.message }, 'waiting for Kafka'))
}

/** Runs the server of an `ottla` command until a signal arrives. `describe` returns the line that announces it. */
export function serveUntilStopped<Server extends { stop(): Promise<void> }>(
  defaults: string | undefined,
  start: () => Promise<Server>,
  describe: (server: Server) => string,
): Promise<void> {
  return untilStopped(async (stop) => {
    const server = await startWithDefaults(defaults, start, stop).catch((error: unknown) => {
      if (!(stop.aborted && isClusterDown(error))) throw error
    })
    if (server === undefined) return
    process.stdout.write(`${describe(server)}\n`)
    if (!stop.aborted) await once(stop, 'abort')
    await server.stop()
  })
}

export async function retryUntilKafkaIsUp<T>(
  attempt: () => Promise<T>,
  stop: AbortSignal,
  onWait: (error: Error) => void,
): Promise<T> {
  for (let failureCount = 1; ; failureCount += 1) {
    try {
      return await attempt()
    } catch (error) {
      if (!isClusterDown(error)) throw error
      onWait(error as Error)
      await sleepUnlessStopped(backoffAfter(failureCount, BACKOFF), stop)
      if (stop.aborted) throw error
    }
  }
}

/**
 * Whether an error means that the cluster is not up yet. TLS and authentication failures do not count, since waiting
 * would only hide them.
 */
function isClusterDown(error: unknown): boolean {
  if (error instanceof ConnectionError && (error.kind === 'tls' || error.kind === 'login')) return false
  // While a cluster is starting, this error means that not enough brokers have registered yet.
  if (error instanceof KafkaError && error.errorName === 'INVALID_REPLICATION_FACTOR') return true
  return error instanceof Error && (isRetriableError(error) || isClusterDown(error.cause))
}
