import type { MetricDefinition } from './metrics.ts'

/** Makes an entry for a table of metrics. `kafkaName` is the JMX object name without its tags. */
type Define = (name: string, labels: readonly string[], text: string, kafkaName?: string) => MetricDefinition

export const counter = definerOf('counter')
export const gauge = definerOf('gauge')
export const histogram = definerOf('histogram')

function definerOf(kind: MetricDefinition['kind']): Define {
  return (name, labels, text, kafkaName) => ({
    name,
    kind,
    unit: unitOf(name),
    labels,
    text,
    ...(kafkaName !== undefined && { kafkaName }),
  })
}

/** Prometheus wants the unit in the name, so the name is its only source. */
function unitOf(name: string): MetricDefinition['unit'] {
  const words = name.split('_')
  return (['ms', 'bytes', 'ratio'] as const).find((unit) => words.includes(unit)) ?? 'count'
}
