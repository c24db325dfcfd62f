import { workMetrics } from '@ottla/platform/internal/work-status'
import { allMetrics } from './metrics-page.ts'

/** Labels that Prometheus and `ottla node start` add to every series. */
const TARGET_LABELS = ['job', 'instance', 'broker']

/** Returns the PromQL query unchanged. Throws if it names a metric or label that no server has. */
export function checked(query: string): string {
  const known = new Set([...TARGET_LABELS, ...(query.match(/\b(?:kafka|ottla)_\w+/g) ?? []).flatMap(labelsOf)])
  const selected = query.match(/\w+(?=[=!][~=]?")/g) ?? []
  const grouped = [...query.matchAll(/\b(?:by|on) \(([^)]*)\)/g)].flatMap(([, list]) => list!.split(', '))
  const unknown = [...selected, ...grouped].find((label) => !known.has(label))
  if (unknown !== undefined) throw new Error(`no metric in ${query} has the label ${unknown}`)
  return query
}

function labelsOf(series: string): readonly string[] {
  for (const { name, kind, labels } of [...allMetrics, workMetrics.status]) {
    if (kind !== 'histogram' && series === name) return labels
    if (kind === 'histogram' && ['bucket', 'sum', 'count'].some((suffix) => series === `${name}_${suffix}`))
      return [...labels, 'le']
  }
  throw new Error(`there is no metric ${series}`)
}
