import type { MetricDefinition, MetricSeries, Metrics } from '@ottla/platform'

/** A metric definition with a function that reads it from `Source`. It costs nothing until metrics are collected. */
export interface ReadMetric<Source> extends MetricDefinition {
  readonly read: (source: Source) => number | Iterable<MetricSeries>
}

export type ReadMetrics<Source> = Readonly<Record<string, ReadMetric<Source>>>

export function observeTable<Source>(metrics: Metrics, table: ReadMetrics<Source>, source: Source): void {
  for (const metric of Object.values(table)) {
    metrics.observeAll?.(metric, () => {
      const found = metric.read(source)
      return typeof found === 'number' ? [{ labels: {}, value: found }] : found
    })
  }
}

export function sumOf<Item>(items: Iterable<Item>, read: (item: Item) => number | boolean): number {
  let sum = 0
  for (const item of items) sum += Number(read(item))
  return sum
}
