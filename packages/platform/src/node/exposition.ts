import { setImmediate } from 'node:timers/promises'
import type { MetricFamily, MetricRegistry } from '../metrics/metric-registry.ts'

export interface Exposition {
  readonly contentType: string
  readonly body: string
}

const CONTENT_TYPE = 'text/plain; version=0.0.4; charset=utf-8'
const SAMPLES_PER_TURN = 200

/** Returns all metrics in the text format that Prometheus scrapes. The second parameter is accepted for compatibility and unused. */
export async function exposeMetrics(registry: MetricRegistry, _promClient?: object): Promise<Exposition> {
  const families: string[] = []
  for (const family of registry.eachFamily()) {
    families.push(formatFamily(family))
    // Yields to the event loop after each large metric family. A broker with many partitions has several of them, and
    // Kafka clients must not wait until all are formatted.
    if (family.samples.length > SAMPLES_PER_TURN) await setImmediate()
  }
  return { contentType: CONTENT_TYPE, body: families.join('\n') }
}

function formatFamily({ definition: { name, kind, text, kafkaName }, samples }: MetricFamily): string {
  const help = kafkaName === undefined ? text : `${text} JMX: ${kafkaName}`
  let lines = `# HELP ${name} ${escapeText(help)}\n# TYPE ${name} ${kind}\n`
  for (const sample of samples) {
    const labels = Object.entries(sample.labels).map(
      ([label, value]) => `${label}="${escapeText(String(value)).replaceAll('"', '\\"')}"`,
    )
    lines += `${sample.name}${labels.length === 0 ? '' : `{${labels.join(',')}}`} ${formatValue(sample.value)}\n`
  }
  return lines
}

function escapeText(text: string): string {
  return text.replaceAll('\\', '\\\\').replaceAll('\n', '\\n')
}

function formatValue(value: number): string {
  if (Number.isFinite(value) || Number.isNaN(value)) return String(value)
  return value > 0 ? '+Inf' : '-Inf'
}
