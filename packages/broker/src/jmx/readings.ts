import type { MetricLabels } from '@ottla/platform'
import type { RatedSample } from './moving-rates.ts'

export type Attributes = Record<string, number | string>

/** One series of a metric. For a histogram, the value is the number of observations. */
export interface Reading extends RatedSample {
  readonly distribution?: Distribution
}

interface Bucket {
  readonly from: number
  readonly to: number
  readonly weight: number
}

/** The recent observations of a histogram. All statistics except the mean are estimated from its buckets. */
export class Distribution {
  readonly mean: number
  readonly #buckets: readonly Bucket[]
  readonly #weight: number

  constructor(cumulative: readonly RatedSample[], sum: RatedSample) {
    this.#weight = cumulative.at(-1)!.rates[0]!
    this.mean = this.#weight > 0 ? sum.rates[0]! / this.#weight : 0
    const buckets = cumulative.map(({ labels, rates }, index) => {
      const below = cumulative[index - 1]
      const from = Number(below?.labels.le ?? 0)
      return { from, to: labels.le === '+Inf' ? from : Number(labels.le), weight: rates[0]! - (below?.rates[0] ?? 0) }
    })
    this.#buckets = this.mean === 0 ? [] : buckets.filter(({ weight }) => weight > this.#weight * FADED_SHARE)
  }

  get deviation(): number {
    const square = ({ from, to, weight }: Bucket) => (((from + to) / 2 - this.mean) ** 2 * weight) / this.#weight
    return Math.sqrt(this.#buckets.reduce((sum, bucket) => sum + square(bucket), 0))
  }

  quantile(share: number): number {
    let left = share * this.#weight
    for (const { from, to, weight } of this.#buckets) {
      if (left <= weight) return from + ((to - from) * left) / weight
      left -= weight
    }
    return this.#buckets.at(-1)?.to ?? 0
  }
}

/**
 * A histogram bucket is ignored if its share of the recent observations is below this, so that an old outlier does not
 * stay the maximum forever.
 */
const FADED_SHARE = 1e-6

/**
 * Groups a histogram's samples into readings. The samples of each series are its buckets, then its sum, then its count.
 */
export function histogramReadings(samples: readonly RatedSample[]): Reading[] {
  const readings: Reading[] = []
  let start = 0
  for (const [index, sample] of samples.entries()) {
    if (!sample.name.endsWith('_count')) continue
    readings.push({ ...sample, distribution: new Distribution(samples.slice(start, index - 1), samples[index - 1]!) })
    start = index + 1
  }
  return readings
}

export function meterAttributes({ value, rates, meanRate }: Reading, eventType: string): Attributes {
  const [OneMinuteRate = 0, FiveMinuteRate = 0, FifteenMinuteRate = 0] = rates
  return {
    Count: value,
    MeanRate: meanRate,
    OneMinuteRate,
    FiveMinuteRate,
    FifteenMinuteRate,
    RateUnit: 'SECONDS',
    EventType: eventType,
  }
}

const PERCENTILES = ['50', '75', '95', '98', '99', '999']

export function histogramAttributes({ value, distribution }: Reading, scale = 1): Attributes {
  const at = (share: number) => distribution!.quantile(share) * scale
  return {
    Count: value,
    Mean: distribution!.mean * scale,
    StdDev: distribution!.deviation * scale,
    Min: at(0),
    Max: at(1),
    ...Object.fromEntries(PERCENTILES.map((digits) => [`${digits}thPercentile`, at(Number(`0.${digits}`))])),
  }
}

/**
 * Builds attributes in the style of Kafka's newer metrics, which share one MBean and differ by suffix:
 * `commit-latency-avg`, `commit-latency-max`.
 */
export function suffixedAttributes(name: string, { value, rates, distribution }: Reading): Attributes {
  const [rate] = rates
  if (rate === undefined) return { [name]: value }
  const stem = name.replace(/-(avg|p99|total|count|rate)$/, '')
  if (distribution === undefined) return { [name]: value, [`${stem}-rate`]: rate }
  if (stem === name) return { [name]: distribution.mean }
  const percentiles = PERCENTILES.map((digits) => [`${stem}-p${digits}`, distribution.quantile(Number(`0.${digits}`))])
  return {
    [`${stem}-avg`]: distribution.mean,
    [`${stem}-max`]: distribution.quantile(1),
    ...Object.fromEntries(percentiles),
  }
}

const TAG_NAMES: Readonly<Record<string, string>> = {
  broker_id: 'broker',
  client_id: 'client-id',
  directory: 'logDirectory',
  feature_name: 'feature-name',
}

/** Converts Ottla's labels to Kafka's tags. Like Kafka, omits tags with an empty value. */
export function tagsOf(labels: MetricLabels): MetricLabels {
  const named = Object.entries(labels).filter(([, value]) => value !== '')
  return Object.fromEntries(named.map(([label, value]) => [TAG_NAMES[label] ?? camelCased(label), value]))
}

export function camelCased(text: string): string {
  return text.replace(/[._](\w)/g, (_match, letter: string) => letter.toUpperCase())
}
