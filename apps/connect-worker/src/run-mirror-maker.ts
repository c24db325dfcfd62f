import { once } from 'node:events'
import { limitHeapGrowth } from '@ottla/app-kit/heap-growth'
import { parseListenAddress } from '@ottla/app-kit/listen-address'
import { untilStopped } from '@ottla/app-kit/stop-signal'
import { UsageError } from '@ottla/app-kit/user-errors'
import { startWithDefaults } from '@ottla/app-kit/wait-for-kafka'
import { type RunningMirrorMaker, startMirrorMaker } from '@ottla/connect-mirror'
import { type FastifyInstance, HttpServer } from '@ottla/http-server'
import { MetricRegistry } from '@ottla/platform'
import { addGapRoutes } from './mirror-gap-routes.ts'
import { openInProgram } from './open-worker.ts'
import { EXIT_AFTER_MS, readProperties } from './run-connect-worker.ts'

export interface MirrorArguments {
  readonly clusters?: readonly string[]
  readonly listen?: string
}

/** Runs a dedicated MirrorMaker node until it receives a signal. */
export async function runMirrorMaker(file: string, { clusters, listen }: MirrorArguments): Promise<void> {
  const address = listen === undefined ? undefined : parseListenAddress(listen)
  if (listen !== undefined && address === undefined) throw new UsageError(`${listen} is not a valid HOST:PORT`)
  const properties = readProperties(file)
  const { mirror, server } = await openInProgram(properties, async ({ exposeMetrics, ...options }) => {
    const started = await startWithDefaults(properties.defaults, () =>
      startMirrorMaker({ ...options, properties, clusters }),
    )
    const { clock, logger } = options.platform
    const routes = (routed: FastifyInstance) => {
      // The workers' own metrics are omitted, because their labels do not distinguish the flows.
      routed.get('/metrics', () => exposeMetrics?.(new MetricRegistry()))
      routed.get('/status', () => statusOf(started))
      addGapRoutes(routed, started.flows)
    }
    try {
      return {
        mirror: started,
        server: address && (await HttpServer.start({ listeners: [address], clock, logger, routes })),
      }
    } catch (error) {
      await started.stop()
      throw error
    }
  })
  limitHeapGrowth()
  await untilStopped(async (stop) => {
    try {
      const flows = mirror.flows.map(
        ({ source, target, isEnabled }) => `${source}->${target}${isEnabled ? '' : ' (heartbeats only)'}`,
      )
      process.stdout.write(`mirror maker runs ${flows.join(', ')}\n`)
      await Promise.race([once(stop, 'abort'), mirror.failed.then((error) => Promise.reject(error))])
    } finally {
      await Promise.all([mirror.stop(), server?.stop()])
      setTimeout(() => process.exit(), EXIT_AFTER_MS).unref()
    }
  })
}

function statusOf({ flows }: RunningMirrorMaker) {
  return flows.map(({ source, target, isEnabled, statuses }) => ({
    source,
    target,
    enabled: isEnabled,
    connectors: statuses(),
  }))
}
