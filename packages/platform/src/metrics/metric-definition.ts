import type { MetricDefinition } from './metrics.ts'

/** Creates an entry for a metrics table. `kafkaName` is the JMX object name without its tags. */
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

/** Derives the unit from the metric's name, which contains it by Prometheus convention. */
function unitOf(name: string): MetricDefinition['unit'] {
  const words = name.split('_')
  return (['ms', 'bytes', 'ratio'] as const).find((unit) => words.includes(unit)) ?? 'count'
}
