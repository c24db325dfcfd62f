import type { MetricFamily } from './metric-registry.ts'

/** Formats one metric family in Prometheus's text format. The client uses it too, and does not install `prom-client`. */
export function formatMetricFamily(
  { name, kind, help }: { readonly name: string; readonly kind: string; readonly help?: string },
  samples: MetricFamily['samples'],
  emptyLabels: '' | '{}' = '',
): string {
  let lines = `${help === undefined ? '' : `# HELP ${name} ${escapeText(help)}\n`}# TYPE ${name} ${kind}\n`
  for (const sample of samples) {
    const labels = Object.entries(sample.labels).map(
      ([label, value]) => `${label}="${escapeText(String(value)).replaceAll('"', '\\"')}"`,
    )
    lines += `${sample.name}${labels.length === 0 ? emptyLabels : `{${labels.join(',')}}`} ${formatValue(sample.value)}\n`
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
