import { once } from 'node:events'
import type { Logger } from '@ottla/platform'
import { exitCode } from './exit-code.ts'
import { limitHeapGrowth } from './heap-growth.ts'
import { whenParentEnds } from './parent-watch.ts'
import type { App } from './run-app.ts'
import type { RunningServer } from './running-server.ts'
import type { Environment } from './settings/environment.ts'
import { type GivenSettings, METRICS_SETTING } from './settings/given-settings.ts'
import { reportJvmVariables } from './settings/jvm-variables.ts'
import { reachableAddressOf } from './settings/listen-address.ts'
import { createProcessLogger } from './settings/log-level.ts'
import { reportSettingsFile } from './settings/settings-file.ts'
import { onStopSignal } from './signal-listener.ts'
import { retryUntilKafkaIsUp } from './wait-for-kafka.ts'

export interface StartContext {
  /** The app's settings, without `metrics.listen`. The app may modify this map. */
  readonly settings: Map<string, string>
  readonly env: Environment
  readonly logger: Logger
  /** Repeats `attempt` for as long as it fails because the cluster is not up. */
  waitForKafka<T>(attempt: () => Promise<T>): Promise<T>
}

/** Runs an HTTP app until the process exits, with health probes and signal handling. */
export async function serveApp(
  { command, prefix }: Pick<App, 'command' | 'prefix'>,
  given: GivenSettings,
  start: (context: StartContext) => Promise<RunningServer>,
): Promise<never> {
  const logger = createProcessLogger()
  const stop = stopOnSignals(logger)
  const stopped = once(stop, 'abort').then(() => undefined)
  reportJvmVariables(process.env, prefix, logger)
  reportSettingsFile(given, logger)
  limitHeapGrowth()
  let server: RunningServer | undefined
  let startState = 'the server is starting'
  const health = async () => {
    const reasons = stop.aborted ? ['the server is stopping'] : server === undefined ? [startState] : []
    return { isReady: reasons.length === 0, reasons }
  }
  const metrics = async () => (await server?.exposeMetrics?.()) ?? ''
  const settings = new Map(given.entries)
  const address = settings.get(METRICS_SETTING)
  settings.delete(METRICS_SETTING)
  const probes =
    address && (await (await import('./probe-server.ts')).startProbeServer(address, { health, metrics }, logger))
  const onWait = (error: Error) => {
    startState = 'waiting for Kafka'
    logger.warn({ reason: error.message }, 'waiting for Kafka')
  }
  const waitForKafka = <T>(attempt: () => Promise<T>) => retryUntilKafkaIsUp(attempt, stop, onWait)
  // A server that is still starting has accepted no work, so a signal need not wait for it.
  server = await Promise.race([stopped, start({ settings, env: process.env, logger, waitForKafka })])
  if (server !== undefined) {
    process.stdout.write(`${command} on ${server.url}\n`)
    if (probes) process.stdout.write(`metrics on http://${reachableAddressOf(probes.listeners[0]!)}/metrics\n`)
    try {
      await Promise.race([stopped, ...(server.failed ? [server.failed.then((error) => Promise.reject(error))] : [])])
    } finally {
      await server.stop()
    }
  }
  logger.info({}, 'stopped')
  process.exit(exitCode.done)
}

function stopOnSignals(logger: Logger): AbortSignal {
  const stop = new AbortController()
  onStopSignal({
    onStop(signal) {
      logger.info({ signal }, 'stopping')
      stop.abort()
    },
    // As PID 1, a process ignores the signals that it does not handle.
    onForce(signal) {
      logger.warn({ signal }, 'second stop signal; exiting at once')
      process.exit(exitCode.failed)
    },
  })
  whenParentEnds(() => stop.abort())
  return stop.signal
}
