/** The node-wide log cleaner settings. They can be changed at runtime. */
export interface LogCleanerConfig {
  /** `log.cleaner.threads`: the number of logs that are compacted concurrently. */
  readonly threads: number
  /** `log.cleaner.io.max.bytes.per.second`: the limit on reads plus writes, across all threads. */
  readonly ioMaxBytesPerSecond: number
  /** `log.cleaner.dedupe.buffer.size`: the memory for offset maps, across all threads. */
  readonly dedupeBufferBytes: number
  /** `log.cleaner.io.buffer.size`: the memory for I/O buffers, across all threads. */
  readonly ioBufferBytes: number
  /** `log.cleaner.io.buffer.load.factor` */
  readonly loadFactor: number
  /** `log.cleaner.backoff.ms` */
  readonly backoffMs: number
}

/** The same defaults as in Kafka. */
export const DEFAULT_LOG_CLEANER_CONFIG: LogCleanerConfig = Object.freeze({
  threads: 1,
  ioMaxBytesPerSecond: Number.POSITIVE_INFINITY,
  dedupeBufferBytes: 134_217_728,
  ioBufferBytes: 524_288,
  loadFactor: 0.9,
  backoffMs: 15_000,
})
