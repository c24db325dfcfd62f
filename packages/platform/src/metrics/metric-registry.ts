import { assert } from '../assert.ts'
import type {
  Counter,
  Gauge,
  Histogram,
  MetricDefinition,
  MetricLabels,
  MetricSample,
  MetricSeries,
  Metrics,
} from './metrics.ts'

/**
 * Stores metric values. Instruments are plain objects, so an update only changes a field. Names, labels and
 * descriptions are processed at collection time.
 */
export class MetricRegistry implements Metrics {
  readonly #families = new Map<string, Family>()

  counter(definition: MetricDefinition, labels: MetricLabels = {}): Counter {
    return this.#series(definition, 'counter', labels, () => new Accumulated()) as Accumulated
  }

  gauge(definition: MetricDefinition, labels: MetricLabels = {}): Gauge {
    const series = this.#series(definition, 'gauge', labels, () => new Current())
    assert(series instanceof Current, `${definition.name} is an observed gauge and cannot be set`)
    return series
  }

  observe(definition: MetricDefinition, read: () => number, labels: MetricLabels = {}): void {
    const family = this.#family(definition, 'gauge')
    // A later callback for the same series replaces the earlier one, because a partition that was removed and added
    // again has a new log.
    family.series.set(seriesKey(definition, labels), { labels, numbers: new Observed(read) })
  }

  observeAll(definition: MetricDefinition, read: () => Iterable<MetricSeries>, source = ''): void {
    assert(
      definition.kind !== 'histogram',
      `${definition.name} is a histogram and cannot be observed through a callback`,
    )
    const samples = (name: string) => Array.from(read(), ({ labels, value }) => ({ name, labels, value }))
    this.#family(definition, definition.kind).series.set(source, { labels: {}, numbers: { samples } })
  }

  histogram(definition: MetricDefinition, labels: MetricLabels = {}): Histogram {
    return this.#series(
      definition,
      'histogram',
      labels,
      () => new Distribution(bucketBounds[definition.unit]),
    ) as Distribution
  }

  /** Removes the series that have all of these labels, for example when a partition or client is gone. */
  remove(labels: MetricLabels): void {
    const wanted = Object.entries(labels)
    for (const { series } of this.#families.values()) {
      for (const [key, { labels: own }] of series) {
        if (wanted.every(([name, value]) => own[name] === value)) series.delete(key)
      }
    }
  }

  snapshot(): MetricSample[] {
    return this.families().flatMap((family) => family.samples)
  }

  /** The samples of one metric, without reading any other. */
  samplesOf(name: string): MetricSample[] {
    const series = this.#families.get(name)?.series.values() ?? []
    return [...series].flatMap(({ labels, numbers }) => numbers.samples(name, labels))
  }

  /** Returns the current samples of every metric that has a series. */
  families(): MetricFamily[] {
    return [...this.eachFamily()]
  }

  /** Like `families`, but reads each metric lazily, so that the caller can yield to the event loop in between. */
  *eachFamily(isWanted: (definition: MetricDefinition) => boolean = () => true): Generator<MetricFamily> {
    for (const { definition, series } of this.#families.values()) {
      if (!isWanted(definition)) continue
      const samples = [...series.values()].flatMap(({ labels, numbers }) => numbers.samples(definition.name, labels))
      if (samples.length > 0) yield { definition, samples }
    }
  }

  #family(definition: MetricDefinition, kind: MetricDefinition['kind']): Family {
    assert(definition.kind === kind, `${definition.name} is a ${definition.kind} and was used as a ${kind}`)
    let family = this.#families.get(definition.name)
    if (family === undefined) {
      family = { definition, series: new Map() }
      this.#families.set(definition.name, family)
    }
    return family
  }

  #series(
    definition: MetricDefinition,
    kind: MetricDefinition['kind'],
    labels: MetricLabels,
    make: () => Numbers,
  ): Numbers {
    const family = this.#family(definition, kind)
    const key = seriesKey(definition, labels)
    let series = family.series.get(key)
    if (series === undefined) {
      series = { labels: { ...labels }, numbers: make() }
      family.series.set(key, series)
    }
    return series.numbers
  }
}

export interface MetricFamily {
  readonly definition: MetricDefinition
  readonly samples: readonly MetricSample[]
}

interface Family {
  readonly definition: MetricDefinition
  readonly series: Map<string, { readonly labels: MetricLabels; readonly numbers: Numbers }>
}

interface Numbers {
  samples(name: string, labels: MetricLabels): MetricSample[]
}

function seriesKey(definition: MetricDefinition, labels: MetricLabels): string {
  const names = Object.keys(labels)
  const isExact = names.length === definition.labels.length && definition.labels.every((name) => name in labels)
  assert(isExact, `${definition.name} has the labels [${definition.labels}], not [${names}]`)
  return JSON.stringify(definition.labels.map((name) => labels[name]))
}

class Accumulated implements Counter, Numbers {
  #total = 0

  add(amount: number): void {
    this.#total += amount
  }

  samples(name: string, labels: MetricLabels): MetricSample[] {
    return [{ name, labels, value: this.#total }]
  }
}

class Current implements Gauge, Numbers {
  #value = 0

  set(value: number): void {
    this.#value = value
  }

  samples(name: string, labels: MetricLabels): MetricSample[] {
    return [{ name, labels, value: this.#value }]
  }
}

class Observed implements Numbers {
  readonly #read: () => number

  constructor(read: () => number) {
    this.#read = read
  }

  samples(name: string, labels: MetricLabels): MetricSample[] {
    return [{ name, labels, value: this.#read() }]
  }
}

/** Upper bounds of the buckets of a histogram; a value above the last counts in `+Inf` alone. */
const bucketBounds: Readonly<Record<MetricDefinition['unit'], readonly number[]>> = {
  ms: [0.1, 0.25, 0.5, 1, 2.5, 5, 10, 25, 50, 100, 250, 500, 1000, 2500, 5000, 10_000, 30_000],
  bytes: [64, 256, 1024, 4096, 16_384, 65_536, 262_144, 1_048_576, 4_194_304, 16_777_216, 67_108_864, 268_435_456],
  count: [1, 2, 5, 10, 20, 50, 100, 200, 500, 1000, 2000, 5000, 10_000],
  ratio: [0.01, 0.05, 0.1, 0.2, 0.3, 0.4, 0.5, 0.6, 0.7, 0.8, 0.9, 0.95, 0.99, 1],
}

class Distribution implements Histogram, Numbers {
  readonly #bounds: readonly number[]
  /** The non-cumulative count of each bucket. The last entry counts the values above all bounds. */
  readonly #counts: Float64Array
  #sum = 0

  constructor(bounds: readonly number[]) {
    this.#bounds = bounds
    this.#counts = new Float64Array(bounds.length + 1)
  }

  record(value: number): void {
    this.#sum += value
    const bounds = this.#bounds
    let bucket = 0
    while (bucket < bounds.length && value > (bounds[bucket] as number)) bucket++
    this.#counts[bucket] = (this.#counts[bucket] as number) + 1
  }

  samples(name: string, labels: MetricLabels): MetricSample[] {
    const samples: MetricSample[] = []
    let count = 0
    for (const [bucket, inBucket] of this.#counts.entries()) {
      count += inBucket
      const bound = this.#bounds[bucket]
      const le = bound === undefined ? '+Inf' : String(bound)
      samples.push({ name: `${name}_bucket`, labels: { ...labels, le }, value: count })
    }
    samples.push({ name: `${name}_sum`, labels, value: this.#sum }, { name: `${name}_count`, labels, value: count })
    return samples
  }
}
