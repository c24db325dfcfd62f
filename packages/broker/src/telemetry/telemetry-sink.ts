/** Receives telemetry that the broker does not store itself. The functions must not block. */
export interface TelemetrySink {
  /**
   * Receives a client's metrics. The broker advertises the telemetry APIs only if this is defined. If it throws, the
   * client gets INVALID_RECORD.
   */
  clientMetrics?(push: ClientMetricsPush): void
  /** Receives completed requests, sampled at `otlp.traces.sample.ratio`. */
  request?(summary: RequestSummary): void
}

export interface ClientMetricsPush {
  /** An OpenTelemetry `MetricsData` message, decompressed but not validated. Valid only during the call. */
  readonly metrics: Uint8Array
  /** The sender's properties under their KIP-714 names: `client_instance_id`, `client_id`, `principal` and others. */
  readonly client: Readonly<Record<string, string>>
}

export interface RequestSummary {
  readonly api: string
  readonly apiVersion: number
  readonly correlationId: number
  readonly clientId: string
  readonly principal: string
  readonly listener: string
  readonly remoteHost: string
  readonly remotePort: number
  readonly requestBytes: number
  readonly responseBytes: number
  /** Names of the error codes in the response. */
  readonly errors: readonly string[]
  readonly totalTimeMs: number
  readonly requestQueueTimeMs: number
  readonly localTimeMs: number
  readonly remoteTimeMs: number
  readonly throttleTimeMs: number
}
