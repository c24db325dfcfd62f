import { describeApis, describedAs } from '@ottla/http-server/open-api'
import { endsWithin } from '@ottla/platform'
import { adminRoutes } from './admin-routes.ts'
import { connectorRoutes } from './connector-routes.ts'
import { internalRoutes } from './internal-routes.ts'
import { pluginRoutes } from './plugin-routes.ts'
import * as results from './results.ts'
import { RestResponse, type Route, route, type Served } from './route.ts'

const HEALTH_TIMEOUT_MS = 10_000

/** The OpenAPI operation for `/metrics`, which exists only if the worker exposes metrics. */
export const metricsOperation = {
  method: 'GET',
  path: '/metrics',
  summary: 'Get metrics in the format of Prometheus',
  result: describedAs({ type: 'string' }),
  resultTypes: ['text/plain'],
} as const

/** Returns the routes for a worker's `listeners`, including `/openapi.json`, which describes exactly these routes. */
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
    route('GET /ready', 'Check readiness', { result: results.health }, health),
    route('GET /live', 'Check liveness', { result: results.health }, () => results.LIVE),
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
  return new RestResponse(500, { status: 'unhealthy', message: 'Worker cannot join its group.' })
}
