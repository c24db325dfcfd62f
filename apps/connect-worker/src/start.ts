import type { RunningServer } from '@ottla/app-kit/running-server'
import type { StartContext } from '@ottla/app-kit/serve-app'
import { startWorker } from '@ottla/connect/worker'
import { openInProgram } from './open-worker.ts'
import { completeWorkerSettings } from './worker-properties.ts'

export function startConnect(context: StartContext): Promise<RunningServer> {
  const properties = completeWorkerSettings(context)
  return openInProgram(properties, async (options) => {
    const { url, failed, stop, metrics } = await context.waitForKafka(() => startWorker({ ...options, properties }))
    return { url, failed, stop, exposeMetrics: async () => (await options.exposeMetrics?.(metrics())) ?? '' }
  })
}
