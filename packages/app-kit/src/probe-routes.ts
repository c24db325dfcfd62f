import type { FastifyInstance } from '@ottla/http-server'
import { version } from './version.ts'

export interface Probed {
  /** Returns the metrics in the Prometheus text format. */
  metrics(): Promise<string>
  health(): Promise<{ readonly isReady: boolean; readonly reasons: readonly string[] }>
}

const PROMETHEUS_TEXT = 'text/plain; version=0.0.4; charset=utf-8'

/** Adds the routes that every app serves on `metrics.listen`. */
export function addProbeRoutes(server: FastifyInstance, probed: Probed): void {
  let scraping: Promise<string> | undefined
  server.get('/metrics', async (_request, reply) => {
    // Scrapes that overlap share one result.
    scraping ??= probed.metrics().finally(() => {
      scraping = undefined
    })
    return reply.type(PROMETHEUS_TEXT).send(await scraping)
  })
  server.get('/health/live', () => ({ status: 'live' }))
  server.get('/health/ready', async (_request, reply) => {
    const { isReady, reasons } = await probed.health()
    return isReady ? { status: 'ready' } : reply.code(503).send({ status: 'not ready', reasons })
  })
  server.get('/version', () => ({ name: 'ottla', version, node: process.versions.node }))
}
