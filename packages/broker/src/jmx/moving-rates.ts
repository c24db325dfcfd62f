import type { MetricLabels, MetricSample } from '@ottla/platform'

export interface RatedSample extends MetricSample {
  /** The rate per second, averaged over one, five and fifteen minutes. */
  readonly rates: readonly number[]
  /** The mean rate per second since the start. */
  readonly meanRate: number
}

const SPANS_MS = [60_000, 300_000, 900_000]

/**
 * Computes moving averages of the rate of one metric from its running totals. The averages are updated only when read,
 * so they cost nothing if no tool reads them. The first reading returns the mean rate since the start.
 */
export class MovingRates {
  readonly #startMs: number
  #readMs: number | undefined
  #last = new Map<string, RatedSample>()
  /** The total of all series, including those that have been removed. */
  #sum = 0

  constructor(startMs: number) {
    this.#startMs = startMs
  }

  /**
   * Updates the rates from new samples. With `sumLabels`, the result has an extra series with those labels: the sum of
   * all series, which never decreases.
   */
  update(samples: readonly MetricSample[], nowMs: number, sumLabels?: MetricLabels): RatedSample[] {
    const next = new Map<string, RatedSample>()
    for (const sample of samples) {
      const key = JSON.stringify([sample.name, sample.labels])
      this.#sum += increase(this.#last.get(key), sample)
      next.set(key, this.#rated(key, sample, nowMs))
    }
    if (sumLabels !== undefined) next.set('', this.#rated('', { name: '', labels: sumLabels, value: this.#sum }, nowMs))
    this.#last = next
    this.#readMs = nowMs
    return [...next.values()]
  }

  #rated(key: string, sample: MetricSample, nowMs: number): RatedSample {
    const before = this.#last.get(key)
    const passedMs = Math.max(1, nowMs - (this.#readMs ?? this.#startMs))
    const current = (increase(before, sample) / passedMs) * 1_000
    const rates = SPANS_MS.map((spanMs, index) => {
      const old = this.#readMs === undefined ? current : (before?.rates[index] ?? 0)
      return current + (old - current) * Math.exp(-passedMs / spanMs)
    })
    return { ...sample, rates, meanRate: (sample.value / Math.max(1, nowMs - this.#startMs)) * 1_000 }
  }
}

/** Returns the increase of a counter. A decrease means that the counter was reset. */
function increase(before: MetricSample | undefined, { value }: MetricSample): number {
  return before === undefined || value < before.value ? value : value - before.value
}
