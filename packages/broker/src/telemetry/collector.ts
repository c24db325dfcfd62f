import type { BrokerConfig } from '@ottla/broker-config'

/** The OpenTelemetry collector that the settings name. The program around the broker sends to it. */
export interface Collector {
  readonly url: string
  /** Comma-separated NAME=VALUE pairs, which may be secrets. */
  readonly headers: string
  /** 0 where the metrics of the broker are not sent. */
  readonly metricsIntervalMs: number
}

export function collectorOf({ otlpEndpoint, otlpHeaders, otlpMetricsIntervalMs }: BrokerConfig): Collector | undefined {
  if (otlpEndpoint === undefined) return undefined
  return { url: otlpEndpoint, headers: otlpHeaders?.reveal() ?? '', metricsIntervalMs: otlpMetricsIntervalMs }
}
