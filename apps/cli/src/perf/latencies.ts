/**
 * The growth factor of the latency histogram's buckets, as a logarithm. Each bucket is 1 % wider than the one before,
 * from a microsecond to more than an hour.
 */
const GROWTH = Math.log(1.01)
const BUCKETS = 2_300
const SMALLEST_MS = 0.001

export interface LatencySummary {
  readonly averageMs: number
  readonly p50Ms: number
  readonly p95Ms: number
  readonly p99Ms: number
  readonly p999Ms: number
  readonly maxMs: number
}

/** A histogram of latencies in constant memory. Percentiles are at most 1 % too high. */
export class Latencies {
  count = 0
  readonly #buckets = new Float64Array(BUCKETS)
  #sumMs = 0
  #maxMs = 0

  add(ms: number, count = 1): void {
    const bucket = Math.ceil(Math.log(Math.max(ms, SMALLEST_MS) / SMALLEST_MS) / GROWTH)
    this.#buckets[Math.min(bucket, BUCKETS - 1)]! += count
    this.count += count
    this.#sumMs += ms * count
    this.#maxMs = Math.max(this.#maxMs, ms)
  }

  summary(): LatencySummary {
    return {
      averageMs: this.#sumMs / Math.max(this.count, 1),
      p50Ms: this.#percentile(0.5),
      p95Ms: this.#percentile(0.95),
      p99Ms: this.#percentile(0.99),
      p999Ms: this.#percentile(0.999),
      maxMs: this.#maxMs,
    }
  }

  #percentile(fraction: number): number {
    let left = Math.ceil(this.count * fraction)
    const bucket = this.#buckets.findIndex((count) => {
      left -= count
      return left <= 0
    })
    return Math.min(SMALLEST_MS * Math.exp(bucket * GROWTH), this.#maxMs)
  }
}
