import { formatPrometheus } from '@ottla/client/parts'
import type { StreamsMetric } from '../app/monitoring/metrics.ts'

/**
 * Formats metrics for Prometheus, with the lower-case names that its JMX exporter uses for Kafka Streams, such as
 * `kafka_streams_stream_thread_metrics_process_total`. String values and averages without samples are omitted.
 */
export function toPrometheus(metrics: readonly StreamsMetric[]): string {
  const isOwn = ({ group }: StreamsMetric) => group === 'ottla'
  const own = metrics.filter(isOwn).map((metric) => ({ ...metric, group: 'open', name: 'gaps' }))
  return (
    formatPrometheus(
      'kafka_streams',
      metrics.filter((metric) => !isOwn(metric)),
    ) + formatPrometheus('ottla', own)
  )
}
