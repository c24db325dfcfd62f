/** The number of timed calls of one store operation, and their total time. */
export interface Timing {
  count: number
  sumMs: number
}

/** A store's activity since it was opened, for its metrics. */
export interface StoreUsage {
  /** Kafka's name for the kind of store, such as `rocksdb-window`. Dashboards select stores by it. */
  readonly scope: string
  /** The call counts, by Kafka's name for the operation. */
  readonly calls: Readonly<Record<string, number>>
  /** The sampled durations of the calls, by Kafka's name for the operation. */
  readonly timings?: Readonly<Record<string, Timing>>
  /** Current values by the name of their metric. */
  readonly gauges: Readonly<Record<string, number>>
  /** Current values by name. Their metrics report the recent average and maximum of each value. */
  readonly samples?: Readonly<Record<string, number>>
  /** The number of key lookups and cache hits. Undefined for a store without a cache. */
  readonly cache?:
    | {
        /** The number of reads. */
        readonly readCount: number
        /** The number of reads that the cache has answered. */
        readonly hitCount: number
      }
    | undefined
}
