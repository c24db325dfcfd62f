/**
 * Creates metric instruments from definitions declared with `defineMetrics`. Labels are bound when an instrument is
 * created, so updating it is cheap enough for the data path.
 */
export interface Metrics {
  counter(definition: MetricDefinition, labels?: MetricLabels): Counter
  gauge(definition: MetricDefinition, labels?: MetricLabels): Gauge
  /** A gauge that is read only when metrics are collected. */
  observe(definition: MetricDefinition, read: () => number, labels?: MetricLabels): void
  /**
   * A gauge or counter whose series come and go, such as one for each partition; read only when metrics are collected.
   * A later call with the same `source` replaces the reader.
   */
  observeAll?(definition: MetricDefinition, read: () => Iterable<MetricSeries>, source?: string): void
  histogram(definition: MetricDefinition, labels?: MetricLabels): Histogram
  /** Returns the current value of every series. */
  snapshot(): MetricSample[]
}

export interface MetricDefinition {
  readonly name: string
  readonly kind: 'counter' | 'gauge' | 'histogram'
  readonly unit: 'count' | 'bytes' | 'ms' | 'ratio'
  readonly labels: readonly string[]
  readonly text: string
  /** The JMX object name of the equivalent Kafka metric, if there is one. */
  readonly kafkaName?: string
}

/**
 * Declares a table of metrics, from which `docs/reference/metrics.md` is generated. Code uses the table's keys
 * (`metrics.requestTotalTimeMs`), and `name` is the exported metric name.
 */
export function defineMetrics<const Table extends Readonly<Record<string, MetricDefinition>>>(table: Table): Table {
  return Object.freeze(table)
}

export type MetricLabels = Readonly<Record<string, string>>

export interface Counter {
  add(amount: number): void
}

export interface Gauge {
  set(value: number): void
}

export interface Histogram {
  record(value: number): void
}

export interface MetricSeries {
  readonly labels: MetricLabels
  readonly value: number
}

export interface MetricSample {
  name: string
  labels: MetricLabels
  value: number
}
