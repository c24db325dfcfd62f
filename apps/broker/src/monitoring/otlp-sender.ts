import { UsageError } from '@ottla/app-kit/user-errors'
import { type Collector, processMetrics } from '@ottla/broker'
import { type Counter, type Logger, type Platform, rateLimited } from '@ottla/platform'

const IN_FLIGHT_MAX = 64
const IN_FLIGHT_BYTES_MAX = 32 * 1024 * 1024
const TIMEOUT_MS = 10_000
const STOP_WITHIN_MS = 1_000
const LOG_INTERVAL_MS = 60_000

/**
 * Posts data to an OTLP collector. Data that cannot be delivered is dropped and counted, so that a slow collector
 * cannot exhaust the broker's memory.
 */
export class OtlpSender {
  readonly #url: string
  readonly #headers: Headers
  readonly #platform: Platform
  readonly #logger: Logger
  readonly #failures: Counter
  readonly #inFlight = new Map<AbortController, Promise<void>>()
  #inFlightBytes = 0

  constructor({ url, headers }: Collector, platform: Platform) {
    this.#url = url.replace(/\/$/, '')
    this.#headers = headersOf(headers)
    this.#platform = platform
    this.#logger = rateLimited(platform.logger, platform.clock, LOG_INTERVAL_MS)
    this.#failures = platform.metrics.counter(processMetrics.exportFailures)
  }

  /** Sends a string as JSON, or bytes as Protobuf. Never rejects. */
  async send(signal: 'metrics' | 'traces', body: string | Uint8Array): Promise<void> {
    if (this.#inFlight.size >= IN_FLIGHT_MAX || this.#inFlightBytes >= IN_FLIGHT_BYTES_MAX) {
      this.#fail(signal, 'the collector has not responded to earlier requests')
      return
    }
    const abort = new AbortController()
    const timer = this.#platform.clock.setTimer(TIMEOUT_MS, () =>
      abort.abort(new Error(`no response within ${TIMEOUT_MS} ms`)),
    )
    const posted = this.#post(signal, body, abort.signal).catch((error: Error) =>
      this.#fail(signal, String(error.cause ?? error.message)),
    )
    this.#inFlight.set(abort, posted)
    this.#inFlightBytes += body.length
    await posted
    timer.cancel()
    this.#inFlight.delete(abort)
    this.#inFlightBytes -= body.length
  }

  async stop(): Promise<void> {
    const timer = this.#platform.clock.setTimer(STOP_WITHIN_MS, () => {
      for (const abort of this.#inFlight.keys()) abort.abort(new Error('the broker is stopping'))
    })
    await Promise.all(this.#inFlight.values())
    timer.cancel()
  }

  async #post(path: string, body: string | Uint8Array, signal: AbortSignal): Promise<void> {
    const headers = new Headers(this.#headers)
    headers.set('content-type', typeof body === 'string' ? 'application/json' : 'application/x-protobuf')
    // Redirects are not followed, because that would send the configured headers to a host that the operator did not
    // choose.
    const response = await fetch(`${this.#url}/v1/${path}`, {
      method: 'POST',
      headers,
      body,
      signal,
      redirect: 'error',
    })
    await response.body?.pipeTo(new WritableStream())
    if (!response.ok) throw new Error(`HTTP status ${response.status}`)
  }

  #fail(signal: string, reason: string): void {
    this.#failures.add(1)
    this.#logger.warn({ endpoint: this.#url, signal, reason }, 'sending to the OpenTelemetry collector failed')
  }
}

/** Parses headers in the format of OTEL_EXPORTER_OTLP_HEADERS, whose values are percent-encoded. */
function headersOf(text: string): Headers {
  const headers = new Headers()
  for (const [index, pair] of text.split(',').entries()) {
    if (pair.trim() === '') continue
    const [, name = '', value = ''] = /^([^=]*)=(.*)$/s.exec(pair) ?? []
    try {
      headers.set(name.trim(), decodeURIComponent(value.trim()))
    } catch {
      // The original error is dropped, because it would reveal the header value.
      throw new UsageError(`otlp.headers: entry ${index + 1} is not a valid NAME=VALUE pair`)
    }
  }
  return headers
}
