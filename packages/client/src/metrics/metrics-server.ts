import { startTextServer, type TextPage, type TextServer } from '@ottla/platform/node'
import { rejectUnknownOptions } from '../config/unknown-options.ts'
import { ClientError } from '../errors.ts'
import type { Health } from '../health.ts'

/** The address at which a client serves `/metrics`, `/health`, `/live` and `/ready`. */
export interface PrometheusOptions {
  /** 0 chooses a free port, which `client.prometheusPort` then returns. */
  readonly port: number
  /** Defaults to `127.0.0.1`. In a container, use `0.0.0.0` or `::`. */
  readonly host?: string | undefined
}

interface Measured {
  prometheusMetrics(): string
  isReady(): Promise<boolean>
  health(): Promise<Health>
  consumersHealth(): Health
}

export async function startMetricsServer(client: Measured, options: PrometheusOptions): Promise<TextServer> {
  const { port, host = '127.0.0.1' } = options ?? {}
  if (typeof port === 'string') {
    throw new ClientError('invalid-config', `prometheus.port=${JSON.stringify(port)}: expected a number, not a string`)
  }
  if (!Number.isInteger(port) || typeof host !== 'string') {
    const text = `prometheus=${JSON.stringify(options)}: expected an object such as { port: 9464, host: '0.0.0.0' }`
    throw new ClientError('invalid-config', text)
  }
  rejectUnknownOptions('prometheus', options, ['port', 'host'])
  const isReady = share(() => client.isReady())
  const health = share(() => client.health())
  const pages = new Map<string, TextPage>([
    ['/metrics', async () => [200, client.prometheusMetrics()]],
    ['/ready', async () => ((await isReady()) ? [200, 'ready\n'] : [503, 'not ready\n'])],
    ['/health', () => health().then((found) => [found.status === 'working' ? 200 : 503, `${JSON.stringify(found)}\n`])],
    // It asks no broker, because a liveness probe that times out restarts the process.
    ['/live', async () => (client.consumersHealth().needsRestart ? [503, 'stuck\n'] : [200, 'live\n'])],
  ])
  return startTextServer(host, port, pages).catch((cause: Error) => {
    throw new ClientError('invalid-config', `prometheus: cannot serve metrics: ${cause.message}`, { cause })
  })
}

/** Concurrent probes share one check, so that callers cannot flood the brokers. */
function share<T>(check: () => Promise<T>): () => Promise<T> {
  let checking: Promise<T> | undefined
  return () => {
    checking ??= check().finally(() => {
      checking = undefined
    })
    return checking
  }
}
