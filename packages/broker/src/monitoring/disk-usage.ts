import { gauge, type Metrics } from '@ottla/platform'
import type { LogManager } from '@ottla/storage'
import { observeTable, type ReadMetrics } from '../instruments/read-metric.ts'

interface Measured {
  readonly stalled: ReadonlySet<string>
  directories: Awaited<ReturnType<LogManager['describe']>>
}

export const diskUsageMetrics: ReadMetrics<Measured> = {
  totalBytes: {
    ...gauge('kafka_log_directory_total_bytes', ['directory'], 'Total size of the disk of a log directory.'),
    read: ({ directories }) =>
      directories.map(({ path, totalBytes }) => ({ labels: { directory: path }, value: totalBytes })),
  },
  usableBytes: {
    ...gauge('kafka_log_directory_usable_bytes', ['directory'], 'Free space on the disk of a log directory.'),
    read: ({ directories }) =>
      directories.map(({ path, usableBytes }) => ({ labels: { directory: path }, value: usableBytes })),
  },
  stalled: {
    ...gauge(
      'kafka_log_stalled_directories',
      [],
      'Log directories with a disk call that has exceeded log.dir.io.timeout.ms.',
    ),
    read: ({ stalled }) => stalled.size,
  },
  moveLag: {
    ...gauge(
      'kafka_server_replica_alter_log_dirs_max_lag',
      [],
      'Largest number of records left to copy for a replica that is moving between log directories.',
      'kafka.server:type=ReplicaAlterLogDirsManager,name=MaxLag,clientId=ReplicaAlterLogDirs',
    ),
    read: ({ directories }) =>
      directories
        .flatMap(({ logs }) => logs.filter(({ isFuture }) => isFuture))
        .reduce((max, { offsetLag }) => Math.max(max, offsetLag), 0),
  },
}

/**
 * Registers the disk usage metrics and returns the function that updates them. A scrape shows the last measurement, so
 * it never waits for a disk.
 */
export function observeDiskUsage(metrics: Metrics, logs: LogManager): () => Promise<void> {
  const measured: Measured = { directories: [], stalled: logs.stalledDirectories }
  observeTable(metrics, diskUsageMetrics, measured)
  return async () => {
    measured.directories = (await logs.describe()).filter(({ failure }) => failure === undefined)
  }
}
