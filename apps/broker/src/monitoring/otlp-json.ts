import { randomBytes } from 'node:crypto'
import type { RequestSummary } from '@ottla/broker'
import type { MetricFamily, MetricSample } from '@ottla/platform'

/** Metrics and spans in the JSON encoding of OTLP. */

const CUMULATIVE = 2
const SERVER_SPAN = 2
const STATUS_ERROR = 2

export function attributesOf(values: Readonly<Record<string, string | number>>): object[] {
  return Object.entries(values).map(([key, value]) => {
    if (typeof value === 'string') return { key, value: { stringValue: value } }
    return { key, value: key.endsWith('_ms') ? { doubleValue: value } : { intValue: String(value) } }
  })
}

/**
 * Converts a metric family to OTLP. The name, as in /metrics, already includes the unit; a `unit` field would make
 * Prometheus append it again.
 */
export function metricOf({ definition, samples }: MetricFamily, span: { startMs: number; nowMs: number }): object {
  const head = { name: definition.name, description: definition.text }
  const times = { startTimeUnixNano: nanosOf(span.startMs), timeUnixNano: nanosOf(span.nowMs) }
  if (definition.kind === 'histogram') {
    const dataPoints = histogramPoints(samples).map((point) => ({ ...times, ...point }))
    return { ...head, histogram: { aggregationTemporality: CUMULATIVE, dataPoints } }
  }
  const dataPoints = samples.map(({ labels, value }) => ({
    ...times,
    attributes: attributesOf(labels),
    asDouble: Number.isFinite(value) ? value : String(value),
  }))
  if (definition.kind === 'gauge') return { ...head, gauge: { dataPoints } }
  return { ...head, sum: { aggregationTemporality: CUMULATIVE, isMonotonic: true, dataPoints } }
}

/**
 * Converts Prometheus histogram samples (cumulative buckets, then sum, then count) to OTLP data points, whose buckets
 * are not cumulative.
 */
function histogramPoints(samples: readonly MetricSample[]): object[] {
  const bucketCount = samples.findIndex(({ labels }) => labels.le === undefined)
  const points: object[] = []
  for (let start = 0; start < samples.length; start += bucketCount + 2) {
    const buckets = samples.slice(start, start + bucketCount)
    const sum = samples[start + bucketCount]!
    points.push({
      attributes: attributesOf(sum.labels),
      count: String(buckets.at(-1)!.value),
      sum: sum.value,
      explicitBounds: buckets.slice(0, -1).map(({ labels }) => Number(labels.le)),
      bucketCounts: buckets.map(({ value }, index) => String(value - (buckets[index - 1]?.value ?? 0))),
    })
  }
  return points
}

/** Converts a request to a span. Kafka requests carry no trace context, so each span is its own trace. */
export function spanOf(request: RequestSummary, endMs: number): object {
  return {
    traceId: randomBytes(16).toString('hex'),
    spanId: randomBytes(8).toString('hex'),
    name: request.api,
    kind: SERVER_SPAN,
    startTimeUnixNano: nanosOf(endMs - request.totalTimeMs),
    endTimeUnixNano: nanosOf(endMs),
    status: request.errors.length === 0 ? {} : { code: STATUS_ERROR, message: request.errors.join() },
    attributes: attributesOf({
      'messaging.system': 'kafka',
      'messaging.client.id': request.clientId,
      'client.address': request.remoteHost,
      'client.port': request.remotePort,
      'kafka.principal': request.principal,
      'kafka.listener': request.listener,
      'kafka.api_version': request.apiVersion,
      'kafka.correlation_id': request.correlationId,
      'kafka.request_bytes': request.requestBytes,
      'kafka.response_bytes': request.responseBytes,
      'kafka.request_queue_time_ms': request.requestQueueTimeMs,
      'kafka.local_time_ms': request.localTimeMs,
      'kafka.remote_time_ms': request.remoteTimeMs,
      'kafka.throttle_time_ms': request.throttleTimeMs,
    }),
  }
}

function nanosOf(ms: number): string {
  return `${Math.round(ms * 1_000)}000`
}
