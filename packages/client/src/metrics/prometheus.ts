import { formatMetricFamily, type MetricFamily } from '@ottla/platform'
import type { ClientMetric } from './client-metrics.ts'

type Metric = Omit<ClientMetric, 'value'> & { readonly value: unknown }

/** Formats metrics in Prometheus's text format, as `prefix_group_name`. Values that are not finite numbers are omitted. */
export function formatPrometheus(prefix: string, metrics: readonly Metric[]): string {
  const families = new Map<string, MetricFamily['samples'][number][]>()
  for (const { group, name, tags, value } of metrics) {
    if (typeof value !== 'number' || !Number.isFinite(value)) continue
    const family = identifier(`${prefix}_${group}_${name}`)
    const labels = Object.fromEntries(Object.entries(tags).map(([tag, text]) => [identifier(tag), text]))
    if (!families.has(family)) families.set(family, [])
    families.get(family)!.push({ name: family, labels, value })
  }
  return [...families].map(([name, samples]) => formatMetricFamily({ name, kind: 'untyped' }, samples, '{}')).join('')
}

function identifier(name: string): string {
  return name.replace(/\W/g, '_')
}
