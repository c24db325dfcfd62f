import type { Health } from '@ottla/client'
import { formatPrometheus } from '@ottla/client/parts'
import type { Instance } from '../instance.ts'
import type { StreamsMetric } from './metrics.ts'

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

/** Formats the status and the metrics of calls, under the names that they have for a consumer's `run`. */
export function formatWork(applicationId: string, health: Health, instance: Instance | undefined): string {
  const group = 'consumer-handler-metrics'
  const state = health.reason === 'paused' ? health.reason : health.state
  const work = instance?.watch.readWork('consumer', () => health)
  return formatPrometheus('kafka', [
    {
      group: 'work-metrics',
      name: 'status',
      type: 'gauge',
      tags: { kind: 'streams', name: applicationId, state },
      value: 1,
    },
    ...(work === undefined
      ? []
      : [{ group, name: 'held-records', type: 'gauge', tags: {}, value: work.heldCount } as const]),
    ...(instance?.client.metrics().filter((one) => one.group === group && one.name !== 'held-records') ?? []),
  ])
}
