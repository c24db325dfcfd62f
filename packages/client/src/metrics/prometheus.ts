import type { ClientMetric } from './client-metrics.ts'

type Metric = Omit<ClientMetric, 'value'> & { readonly value: unknown }

/** Formats metrics in Prometheus's text format, as `prefix_group_name`. Values that are not finite numbers are omitted. */
export function formatPrometheus(prefix: string, metrics: readonly Metric[]): string {
  const families = new Map<string, string[]>()
  for (const { group, name, tags, value } of metrics) {
    if (typeof value !== 'number' || !Number.isFinite(value)) continue
    const family = identifier(`${prefix}_${group}_${name}`)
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
