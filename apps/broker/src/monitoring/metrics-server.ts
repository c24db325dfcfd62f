import { addProbeRoutes } from '@ottla/app-kit/probe-routes'
import type { Health } from '@ottla/broker'
import { jolokiaRequestOf } from '@ottla/broker/jmx'
import { HttpError, HttpServer, type HttpServerOptions } from '@ottla/http-server'
import type { Clock, Endpoint, Logger } from '@ottla/platform'

/** A source of metrics and health: one broker, or all brokers of a node. */
export interface Monitored {
  /** Returns the metrics in the Prometheus text format. */
  metrics(): Promise<string>
  health(): Promise<Health>
  syncHealth(): Promise<Health>
  /**
   * Handles a Jolokia request for the given broker, by default the first. Returns `undefined` if that broker does not
   * run here.
   */
  jolokia(request: unknown, brokerId?: number): Promise<unknown>
}

export interface MetricsServerOptions {
  readonly address: Endpoint
  readonly monitored: Monitored
  readonly clock: Clock
  readonly logger: Logger
}

type Server = Parameters<HttpServerOptions['routes']>[0]

const JOLOKIA_REQUESTS_MAX = 32

/**
 * Starts the HTTP server for `metrics.listen`. This module is imported only if that is set, so that other brokers start
 * faster.
 */
export function serveMetrics({ address, monitored, clock, logger }: MetricsServerOptions): Promise<HttpServer> {
  const routes = (server: Server) => {
    addProbeRoutes(server, monitored)
    addJolokia(server, monitored)
    server.get('/health/in-sync', async (_request, reply) => {
      const { isReady, reasons } = await monitored.syncHealth()
      return isReady ? { status: 'in sync' } : reply.code(503).send({ status: 'not in sync', reasons })
    })
  }
  return HttpServer.start({ listeners: [address], clock, logger, routes })
}

function addJolokia(server: Server, monitored: Monitored): void {
  // Jolokia clients send JSON with various content types.
  server.removeAllContentTypeParsers()
  server.addContentTypeParser('*', { parseAs: 'string' }, server.getDefaultJsonParser('error', 'error'))
  let runningCount = 0
  for (const url of ['/jolokia', '/jolokia/*', '/brokers/:id/jolokia', '/brokers/:id/jolokia/*']) {
    server.route<{ Params: { id?: string; '*'?: string } }>({
      method: ['GET', 'POST'],
      url,
      async handler({ method, body, params }) {
        if (runningCount >= JOLOKIA_REQUESTS_MAX)
          throw new HttpError(429, `${JOLOKIA_REQUESTS_MAX} requests are running already`)
        const request = method === 'POST' ? body : jolokiaRequestOf(params['*'] ?? '')
        runningCount += 1
        const answer = await monitored
          .jolokia(request, params.id === undefined ? undefined : Number(params.id))
          .finally(() => {
            runningCount -= 1
          })
        if (answer === undefined) throw new HttpError(404, 'this broker does not run here')
        return answer
      },
    })
  }
}
