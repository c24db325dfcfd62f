import { hostname } from 'node:os'
import { version } from '@ottla/app-kit/version'
import type { ClientMetricsPush, Collector, RequestSummary, TelemetrySink } from '@ottla/broker'
import type { MetricRegistry, Platform, Timer } from '@ottla/platform'
import { withClientAttributes } from './client-resource.ts'
import { attributesOf, metricOf, spanOf } from './otlp-json.ts'
import { OtlpSender } from './otlp-sender.ts'

export interface OtlpExporterOptions {
  readonly collector: Collector
  readonly platform: Platform
  readonly registry: MetricRegistry
  readonly nodeId: number
}

const SCOPE = { name: 'ottla', version }
const SAMPLES_PER_REQUEST = 5_000
const SPANS_PER_REQUEST = 512
const SPAN_LINGER_MS = 1_000

/** Sends broker metrics, client telemetry pushes and sampled requests to an OpenTelemetry collector. */
export class OtlpExporter implements TelemetrySink {
  readonly #options: OtlpExporterOptions
  readonly #sender: OtlpSender
  /** A separate sender with its own limits, so that client pushes cannot crowd out the broker's metrics. */
  readonly #clientSender: OtlpSender
  readonly #resource: object
  readonly #startMs: number
  #spans: object[] = []
  #spanTimer: Timer | undefined
  #metricsTimer: Timer | undefined
  #isStopped = false

  constructor(options: OtlpExporterOptions) {
    const { collector, platform, nodeId } = options
    this.#options = options
    this.#sender = new OtlpSender(collector, platform)
    this.#clientSender = new OtlpSender(collector, platform)
    this.#startMs = platform.clock.now()
    this.#resource = {
      attributes: attributesOf({
        'service.name': 'ottla',
        'service.version': version,
        'service.instance.id': `${hostname()}:${nodeId}`,
      }),
    }
    this.#scheduleMetrics()
  }

  /**
   * Forwards each push in its own request, because the collector would reject a whole batch for one client's malformed
   * metrics.
   */
  clientMetrics({ metrics, client }: ClientMetricsPush): void {
    // Prometheus distinguishes senders only by `service.name` and `service.instance.id`, so both are set for each
    // client.
    const service = { 'service.name': 'kafka-client', 'service.instance.id': client.client_instance_id! }
    void this.#clientSender.send('metrics', withClientAttributes({ metrics, client: { ...client, ...service } }))
  }

  request(summary: RequestSummary): void {
    const { clock } = this.#options.platform
    this.#spans.push(spanOf(summary, clock.now()))
    this.#spanTimer ??= clock.setTimer(SPAN_LINGER_MS, () => this.#sendSpans())
    if (this.#spans.length >= SPANS_PER_REQUEST) this.#sendSpans()
  }

  async stop(): Promise<void> {
    this.#isStopped = true
    this.#metricsTimer?.cancel()
    if (this.#spans.length > 0) this.#sendSpans()
    await Promise.all([this.#sender.stop(), this.#clientSender.stop()])
  }

  #scheduleMetrics(): void {
    const { collector, platform } = this.#options
    if (this.#isStopped || collector.metricsIntervalMs === 0) return
    this.#metricsTimer = platform.clock.setTimer(collector.metricsIntervalMs, () => void this.#sendMetrics())
  }

  async #sendMetrics(): Promise<void> {
    for (const metrics of this.#metricBatches()) {
      const body = { resourceMetrics: [{ resource: this.#resource, scopeMetrics: [{ scope: SCOPE, metrics }] }] }
      await this.#sender.send('metrics', JSON.stringify(body))
      if (this.#isStopped) return
    }
    this.#scheduleMetrics()
  }

  *#metricBatches(): Generator<object[]> {
    const { registry, platform } = this.#options
    let batch: object[] = []
    let sampleCount = 0
    for (const family of registry.eachFamily()) {
      // A family with millions of series would not fit into one string.
      for (let at = 0; at < family.samples.length; at += SAMPLES_PER_REQUEST) {
        const samples = family.samples.slice(at, at + SAMPLES_PER_REQUEST)
        batch.push(metricOf({ ...family, samples }, { startMs: this.#startMs, nowMs: platform.clock.now() }))
        sampleCount += samples.length
        if (sampleCount < SAMPLES_PER_REQUEST) continue
        yield batch
        batch = []
        sampleCount = 0
      }
    }
    if (batch.length > 0) yield batch
  }

  #sendSpans(): void {
    const body = { resourceSpans: [{ resource: this.#resource, scopeSpans: [{ scope: SCOPE, spans: this.#spans }] }] }
    this.#spans = []
    this.#spanTimer?.cancel()
    this.#spanTimer = undefined
    void this.#sender.send('traces', JSON.stringify(body))
  }
}
