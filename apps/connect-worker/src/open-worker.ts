import { exitCode } from '@ottla/app-kit/exit-code'
import { createProcessLogger, logLevel } from '@ottla/app-kit/log-level'
import { InputError } from '@ottla/app-kit/user-errors'
import { startWithDefaults } from '@ottla/app-kit/wait-for-kafka'
import { ConnectError, type Properties } from '@ottla/connect'
import { guardProcess, type RunningWorker, startWorker, type WorkerOptions } from '@ottla/connect/worker'
import { ConfigProviderError, MetricRegistry, NetworkError, type Platform } from '@ottla/platform'
import { exposeMetrics, nodePlatform } from '@ottla/platform/node'
import { loadPlugins } from './load-plugins.ts'

type ProgramOptions = Omit<WorkerOptions, 'properties'> & { readonly platform: Platform }

/** Starts the worker of this process. */
export function openWorker(
  options: Pick<WorkerOptions, 'properties' | 'connection' | 'mode' | 'authenticate'>,
): Promise<RunningWorker> {
  return openInProgram(options.properties, (ofProgram) =>
    startWithDefaults(options.properties.defaults, () => startWorker({ ...options, ...ofProgram })),
  )
}

/**
 * Starts workers with this process's plug-ins, logger and metrics, and converts their startup errors to messages for
 * the user.
 */
export async function openInProgram<T>(
  properties: Properties,
  start: (options: ProgramOptions) => Promise<T>,
): Promise<T> {
  const level = logLevel()
  // The worker filters by level itself, because its REST API can change levels.
  const logger = createProcessLogger({ level: level === 'silent' ? level : 'trace' })
  const ofConnectors = new MetricRegistry()
  const guard = guardProcess((error) => {
    logger.error({ error }, 'the worker failed and exits')
    process.exit(exitCode.failed)
  })
  try {
    return await start({
      ...(await loadPlugins(properties, logger)),
      platform: nodePlatform({ logger, metrics: ofConnectors }),
      logLevel: level === 'silent' ? undefined : level,
      taskModule: new URL('./connect-task.js', import.meta.url),
      guard,
      // The program waits itself, so that a signal can end the wait.
      waitForBrokerMs: 0,
      exposeMetrics: (ofWorker) => metricsText([ofWorker, ofConnectors]),
    })
  } catch (cause) {
    if (cause instanceof NetworkError) throw new InputError(`the REST API cannot start: ${cause.message}`, { cause })
    const isInput = [ConnectError, ConfigProviderError].some((type) => cause instanceof type)
    throw isInput ? new InputError((cause as Error).message, { cause }) : cause
  }
}

async function metricsText(registries: readonly MetricRegistry[]): Promise<string> {
  const expositions = await Promise.all(registries.map((registry) => exposeMetrics(registry)))
  return expositions.map(({ body }) => body).join('')
}
