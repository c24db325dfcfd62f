import { setImmediate } from 'node:timers/promises'
import type { MetricRegistry } from '../metrics/metric-registry.ts'
import { formatMetricFamily } from '../metrics/prometheus-text.ts'

export interface Exposition {
  readonly contentType: string
  readonly body: string
}

const CONTENT_TYPE = 'text/plain; version=0.0.4; charset=utf-8'
const SAMPLES_PER_TURN = 200

/** Returns all metrics in the text format that Prometheus scrapes. The second parameter is accepted for compatibility and unused. */
export async function exposeMetrics(registry: MetricRegistry, _promClient?: object): Promise<Exposition> {
  const families: string[] = []
  for (const { definition, samples } of registry.eachFamily()) {
    const { name, kind, text, kafkaName } = definition
    const help = kafkaName === undefined ? text : `${text} JMX: ${kafkaName}`
    families.push(formatMetricFamily({ name, kind, help }, samples))
    // Yields to the event loop after each large metric family. A broker with many partitions has several of them, and
    // Kafka clients must not wait until all are formatted.
    if (samples.length > SAMPLES_PER_TURN) await setImmediate()
  }
  return { contentType: CONTENT_TYPE, body: families.join('\n') }
}
