import type { BrokerConfig } from '@ottla/broker-config'

/** The configured OpenTelemetry collector. The application that runs the broker sends data to it. */
export interface Collector {
  readonly url: string
  /** Comma-separated NAME=VALUE pairs, which may be secrets. */
  readonly headers: string
  /** The export interval, or 0 if the broker's metrics are not exported. */
  readonly metricsIntervalMs: number
}

export function collectorOf({ otlpEndpoint, otlpHeaders, otlpMetricsIntervalMs }: BrokerConfig): Collector | undefined {
  if (otlpEndpoint === undefined) return undefined
  return { url: otlpEndpoint, headers: otlpHeaders?.reveal() ?? '', metricsIntervalMs: otlpMetricsIntervalMs }
}
