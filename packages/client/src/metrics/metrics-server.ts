import { startTextServer, type TextPage, type TextServer } from '@ottla/platform/node'
import { rejectUnknownOptions } from '../config/unknown-options.ts'
import { ClientError } from '../errors.ts'

/** The address at which a client serves `/metrics` and `/ready`. */
export interface PrometheusOptions {
  /** 0 chooses a free port, which `client.prometheusPort` then returns. */
  readonly port: number
  /** Defaults to `127.0.0.1`. In a container, use `0.0.0.0` or `::`. */
  readonly host?: string | undefined
}

interface Measured {
  prometheusMetrics(): string
  isReady(): Promise<boolean>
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
  // Concurrent probes share one check, so that callers cannot flood the brokers.
  let checking: Promise<boolean> | undefined
  const ready: TextPage = async () => {
    checking ??= client.isReady().finally(() => {
      checking = undefined
    })
    return (await checking) ? [200, 'ready\n'] : [503, 'not ready\n']
  }
  const pages = new Map<string, TextPage>([
    ['/metrics', async () => [200, client.prometheusMetrics()]],
    ['/ready', ready],
  ])
  return startTextServer(host, port, pages).catch((cause: Error) => {
    throw new ClientError('invalid-config', `prometheus: cannot serve metrics: ${cause.message}`, { cause })
  })
}
