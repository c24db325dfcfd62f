import type { StreamsMetric } from '../app/monitoring/metrics.ts'

/**
 * Formats metrics for Prometheus, with the lower-case names that its JMX exporter uses for Kafka Streams, such as
 * `kafka_streams_stream_thread_metrics_process_total`. String values and averages without samples are omitted.
 */
export function toPrometheus(metrics: readonly StreamsMetric[]): string {
  const families = new Map<string, string[]>()
  for (const { group, name, tags, value } of metrics) {
    if (typeof value !== 'number' || !Number.isFinite(value)) continue
    const family = identifier(`kafka_streams_${group}_${name}`)
    const labels = Object.entries(tags).map(([tag, text]) => `${identifier(tag)}="${escaped(text)}"`)
    if (!families.has(family)) families.set(family, [`# TYPE ${family} untyped`])
    families.get(family)!.push(`${family}{${labels.join(',')}} ${value}`)
  }
  return [...families.values()].flatMap((lines) => lines.map((line) => `${line}\n`)).join('')
}

function identifier(name: string): string {
  return name.replace(/\W/g, '_')
}

function escaped(text: string): string {
  return text.replace(/["\\]/g, '\\$&').replaceAll('\n', '\\n')
}
