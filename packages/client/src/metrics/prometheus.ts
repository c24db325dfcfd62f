import { formatMetricFamily, type MetricFamily } from '@ottla/platform'
import type { ClientMetric } from './client-metrics.ts'

type Metric = Omit<ClientMetric, 'value'> & { readonly value: unknown }

/** Formats metrics in Prometheus's text format, as `prefix_group_name`. Values that are not finite numbers are omitted. */
export function formatPrometheus(prefix: string, metrics: readonly Metric[]): string {
  return [...groupFamilies(prefix, metrics)]
    .map(([name, { kind, samples }]) => formatMetricFamily({ name, kind }, samples, '{}'))
    .join('')
}

/** Groups metrics by their Prometheus name. */
export function groupFamilies(prefix: string, metrics: readonly Metric[]) {
  const families = new Map<string, { kind: string; samples: MetricFamily['samples'][number][] }>()
  for (const metric of metrics) {
    const { tags, value, type = 'untyped' } = metric
    if (typeof value !== 'number' || !Number.isFinite(value)) continue
    const name = formatFamilyName(prefix, metric)
    const labels = Object.fromEntries(Object.entries(tags).map(([tag, text]) => [identifier(tag), text]))
    if (!families.has(name)) families.set(name, { kind: type, samples: [] })
    families.get(name)!.samples.push({ name, labels, value })
  }
  return families
}

export function formatFamilyName(prefix: string, { group, name }: Pick<Metric, 'group' | 'name'>): string {
  // The servers have this metric too, so that one alert covers all work.
  return group === 'work-metrics' ? `ottla_work_${name}` : identifier(`${prefix}_${group}_${name}`)
}

function identifier(name: string): string {
  return name.replace(/\W/g, '_')
}
