import type { MetricFamily } from './metric-registry.ts'

/** Formats one metric family in Prometheus's text format. The client uses it too, and does not install `prom-client`. */
export function formatMetricFamily(
  { name, kind, help }: { readonly name: string; readonly kind: string; readonly help?: string },
  samples: MetricFamily['samples'],
  emptyLabels: '' | '{}' = '',
): string {
  const head = `${help === undefined ? '' : `# HELP ${name} ${escapeText(help)}\n`}# TYPE ${name} ${kind}\n`
  return head + formatSamples(samples, emptyLabels)
}

/** Formats samples as one flat string. Appending to a string would keep several objects for each line. */
export function formatSamples(samples: MetricFamily['samples'], emptyLabels: '' | '{}' = ''): string {
  const lines = samples.map((sample) => {
    const labels = Object.entries(sample.labels).map(
      ([label, value]) => `${label}="${escapeText(String(value)).replaceAll('"', '\\"')}"`,
    )
    return `${sample.name}${labels.length === 0 ? emptyLabels : `{${labels.join(',')}}`} ${formatValue(sample.value)}\n`
  })
  return lines.join('')
}

function escapeText(text: string): string {
  return text.replaceAll('\\', '\\\\').replaceAll('\n', '\\n')
}

function formatValue(value: number): string {
  if (Number.isFinite(value) || Number.isNaN(value)) return String(value)
  return value > 0 ? '+Inf' : '-Inf'
}
