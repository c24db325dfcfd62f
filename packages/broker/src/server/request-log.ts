import type { BrokerConfig } from '@ottla/broker-config'
import { boundedName, type Logger, type Platform, rateLimited } from '@ottla/platform'
import { REQUEST_LOGGER } from '../instruments/log-levels.ts'
import type { RequestSummary, TelemetrySink } from '../telemetry/telemetry-sink.ts'
import type { Request } from './request.ts'
import type { RequestDetails } from './request-details.ts'

/**
 * Limits slow request logging, because on an overloaded broker every request is slow and logging each would add load.
 */
const SLOW_LINE_INTERVAL_MS = 100
const SAMPLING_STEPS = 1_000_000

/**
 * Reports individual requests: all at DEBUG, slow ones at WARN, and a sample as traces. Bodies may contain secrets and
 * are never reported.
 */
export class RequestLog {
  /** Replaced when dynamic settings change. */
  config: Pick<BrokerConfig, 'requestSlowThresholdMs' | 'otlpTracesSampleRatio'>
  readonly #platform: Platform
  readonly #logger: Logger
  readonly #slowLogger: Logger
  readonly #sink: TelemetrySink | undefined

  constructor(platform: Platform, config: BrokerConfig, sink: TelemetrySink | undefined) {
    this.config = config
    this.#platform = platform
    this.#logger = platform.logger.child({ logger: REQUEST_LOGGER })
    this.#slowLogger = rateLimited(this.#logger, platform.clock, SLOW_LINE_INTERVAL_MS)
    this.#sink = sink
  }

  get isEnabled(): boolean {
    return this.config.requestSlowThresholdMs !== undefined || this.#isTracing() || this.#logger.isEnabled('debug')
  }

  report(request: Request, apiName: string, totalMs: number): void {
    const { details } = request
    if (details === undefined) return
    const { requestSlowThresholdMs: slowMs, otlpTracesSampleRatio: ratio } = this.config
    const isSlow = slowMs !== undefined && totalMs - details.allowedWaitMs >= slowMs
    const isSampled = this.#isTracing() && this.#platform.random.integer(SAMPLING_STEPS) < ratio * SAMPLING_STEPS
    if (!isSlow && !isSampled && !this.#logger.isEnabled('debug')) return
    const summary = { api: apiName, ...factsOf(request), ...timesOf(request, details, totalMs) }
    this.#logger.debug(summary, 'completed a request')
    if (isSlow) this.#slowLogger.warn(summary, 'slow request')
    if (isSampled) this.#sink?.request?.(summary satisfies RequestSummary)
  }

  #isTracing(): boolean {
    return this.#sink?.request !== undefined && this.config.otlpTracesSampleRatio > 0
  }
}

function factsOf(request: Request) {
  const { apiVersion, correlationId, principal, connection, outcome, details } = request
  return {
    apiVersion,
    correlationId,
    clientId: boundedName(request.clientId ?? ''),
    principal,
    listener: connection.listenerName,
    remoteHost: connection.remote.host,
    remotePort: connection.remote.port,
    requestBytes: request.sizeBytes,
    responseBytes: outcome?.kind === 'response' ? outcome.sizeBytes : 0,
    errors: [...(details?.errors?.keys() ?? [])],
  }
}

function timesOf({ receivedMs, throttleTimeMs }: Request, { startedMs, localMs }: RequestDetails, totalMs: number) {
  const queueMs = startedMs - receivedMs
  return {
    totalTimeMs: rounded(totalMs),
    requestQueueTimeMs: rounded(queueMs),
    localTimeMs: rounded(localMs),
    remoteTimeMs: rounded(totalMs - queueMs - localMs),
    throttleTimeMs,
  }
}

/** Rounds milliseconds to the nearest microsecond. */
function rounded(ms: number): number {
  return Math.max(0, Math.round(ms * 1_000) / 1_000)
}
