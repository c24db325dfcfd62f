import { defineMetrics, type Metrics } from '@ottla/platform'
import type { LogEnvironment } from '../environment.ts'
import { joinPath } from '../files/disk-layout.ts'
import { parseTruncatedFileName, type TruncatedFile } from '../files/truncated-files.ts'

export const truncationMetrics = defineMetrics({
  committedTruncations: {
    name: 'kafka_log_committed_truncations_total',
    kind: 'counter',
    unit: 'count',
    labels: [],
    text: 'Truncations that removed committed records from a replica.',
  },
  truncatedBytes: {
    name: 'kafka_log_truncated_committed_bytes',
    kind: 'gauge',
    unit: 'bytes',
    labels: [],
    text: 'Size of the files in which committed records were set aside by truncations.',
  },
})

/** Keeps the files of truncated records within their limits, and reports them as metrics. */
export class TruncatedRetention {
  readonly #committedBytes = new Map<string, number>()
  readonly #truncations: { add(count: number): void } | undefined

  constructor(metrics: Metrics | undefined) {
    this.#truncations = metrics?.counter(truncationMetrics.committedTruncations)
    const sum = () => [...this.#committedBytes.values()].reduce((total, bytes) => total + bytes, 0)
    metrics?.observe(truncationMetrics.truncatedBytes, sum)
  }

  countCommittedTruncation(): void {
    this.#truncations?.add(1)
  }

  /** Deletes the files that are too old or do not fit. Committed records stay first, and then the newest truncations. */
  async apply({ disk, clock, config, logger }: LogEnvironment, directory: string): Promise<void> {
    const { truncatedRetentionBytes = 0, truncatedRetentionMs = 0 } = config
    const files: (TruncatedFile & { readonly path: string })[] = []
    for (const { name } of await disk.list(directory)) {
      const file = parseTruncatedFileName(name)
      if (file !== undefined) files.push({ ...file, path: joinPath(directory, name) })
    }
    files.sort((a, b) => +b.isCommitted - +a.isCommitted || b.timeMs - a.timeMs || a.baseOffset - b.baseOffset)
    let [keptBytes, committedBytes] = [0, 0]
    for (const { path, timeMs, isCommitted } of files) {
      const sizeBytes = (await disk.stat(path))?.sizeBytes ?? 0
      const isExpired = clock.now() - timeMs > truncatedRetentionMs
      if (isExpired || keptBytes + sizeBytes > truncatedRetentionBytes) {
        await disk.remove(path)
        const setting = `log.truncated.retention.${isExpired ? 'ms' : 'bytes'}`
        logger[isCommitted ? 'warn' : 'info']({ path, sizeBytes, setting }, 'truncated records deleted')
        continue
      }
      keptBytes += sizeBytes
      if (isCommitted) committedBytes += sizeBytes
    }
    this.#committedBytes.set(directory, committedBytes)
  }
}
