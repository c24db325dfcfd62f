import { subscribe } from 'node:diagnostics_channel'
import type { IncomingMessage, ServerResponse } from 'node:http'
import { HttpServer } from '@ottla/http-server'
import { listCertificateLifetimes } from '@ottla/http-server/internal/certificate-watch'
import { type Logger, NetworkError } from '@ottla/platform'
import { NodeClock } from '@ottla/platform/node'
import { certificateExpiryMetric } from '@ottla/security/internal/certificate-expiry'
import prometheus from 'prom-client'
import { addProbeRoutes, type Probed } from './probe-routes.ts'
import { METRICS_SETTING } from './settings/given-settings.ts'
import { listenFailureOf, parseListenSetting } from './settings/listen-address.ts'
import { InputError } from './user-errors.ts'

/**
 * Starts the metrics and health server on the `metrics.listen` address of an HTTP app. It serves the metrics of
 * `probed`, plus process metrics and counts of the app's HTTP responses.
 */
export async function startProbeServer(address: string, probed: Probed, logger: Logger): Promise<HttpServer> {
  const registry = new prometheus.Registry()
  prometheus.collectDefaultMetrics({ register: registry })
  const responses = new prometheus.Counter({
    name: 'ottla_http_responses_total',
    help: 'HTTP responses by status, without those of the metrics port.',
    labelNames: ['status'],
    registers: [registry],
  })
  new prometheus.Gauge({
    name: certificateExpiryMetric.name,
    help: certificateExpiryMetric.text,
    labelNames: certificateExpiryMetric.labels,
    registers: [registry],
    collect() {
      this.reset()
      for (const { listener, remainingSeconds } of listCertificateLifetimes(Date.now()))
        this.set({ listener }, remainingSeconds)
    },
  })
  const metrics = async () => `${await registry.metrics()}${await probed.metrics()}`
  const server = await HttpServer.start({
    listeners: [parseListenSetting(METRICS_SETTING, address)],
    routes: (routed) => addProbeRoutes(routed, { health: probed.health, metrics }),
    clock: new NodeClock(),
    logger,
  }).catch((cause: unknown) => {
    if (!(cause instanceof NetworkError)) throw cause
    throw new InputError(`${METRICS_SETTING}=${address}: ${listenFailureOf(cause)}`, { cause })
  })
  subscribe('http.server.response.finish', (message) => {
    const { request, response } = message as { request: IncomingMessage; response: ServerResponse }
    if (request.socket?.localPort !== server.listeners[0]!.port) responses.inc({ status: response.statusCode })
  })
  return server
}
