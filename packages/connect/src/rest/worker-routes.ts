import { describeApis, describedAs } from '@ottla/http-server/open-api'
import { endsWithin } from '@ottla/platform'
import { adminRoutes } from './admin-routes.ts'
import { connectorRoutes } from './connector-routes.ts'
import { internalRoutes } from './internal-routes.ts'
import { pluginRoutes } from './plugin-routes.ts'
import * as results from './results.ts'
import { Answer, type Route, route, type Served } from './route.ts'

const HEALTH_TIMEOUT_MS = 10_000

/** The description of the route that a worker has if it exposes metrics. */
export const metricsOperation = {
  method: 'GET',
  path: '/metrics',
  summary: 'Get metrics in the format of Prometheus',
  result: describedAs({ type: 'string' }),
  resultTypes: ['text/plain'],
} as const

/** The routes of a worker's `listeners`. One of them describes exactly those that the listeners serve. */
export function workerRoutes({ hasAdmin, hasMetrics }: { hasAdmin: boolean; hasMetrics: boolean }): Route[] {
  let document: object | undefined
  const describe = ({ version }: Served) =>
    (document ??= describeApis({
      info: { title: 'Kafka Connect', version },
      apis: [
        { mediaType: 'application/json', routes: [...routes, ...(hasMetrics ? [metricsOperation] : [])] },
        { mediaType: 'application/json', name: 'internal', routes: internalRoutes },
      ],
      integerParameters: /^task$/,
      hasLogins: true,
    }))
  const routes: Route[] = [
    route('GET /', 'Get the version', { result: results.worker }, identify),
    route('GET /health', 'Check health', { result: results.health }, health),
    route('GET /openapi.json', 'Get this description', { result: describedAs({ type: 'object' }) }, describe),
    ...connectorRoutes,
    ...pluginRoutes,
    ...(hasAdmin ? adminRoutes : []),
  ]
  return [...routes, ...internalRoutes]
}

function identify({ version, clusterId }: Served): unknown {
  return { version, commit: 'unknown', kafka_cluster_id: clusterId }
}

async function health({ herder: { parts } }: Served): Promise<unknown> {
  if (await endsWithin(parts.platform.clock, HEALTH_TIMEOUT_MS, parts.membership.stable()))
    return { status: 'healthy', message: 'Worker has completed startup and is ready to handle requests.' }
  return new Answer(500, { status: 'unhealthy', message: 'Worker cannot join its group.' })
}
