import { gauge, type Metrics } from '@ottla/platform'
import type { LogManager } from '@ottla/storage'
import { observeTable, type ReadMetrics } from './read-metric.ts'

interface Measured {
  directories: Awaited<ReturnType<LogManager['describe']>>
}

export const diskUsageMetrics: ReadMetrics<Measured> = {
  totalBytes: {
    ...gauge('kafka_log_directory_total_bytes', ['directory'], 'Size of the disk of a data folder.'),
    read: ({ directories }) =>
      directories.map(({ path, totalBytes }) => ({ labels: { directory: path }, value: totalBytes })),
  },
  usableBytes: {
    ...gauge('kafka_log_directory_usable_bytes', ['directory'], 'Free space on the disk of a data folder.'),
    read: ({ directories }) =>
      directories.map(({ path, usableBytes }) => ({ labels: { directory: path }, value: usableBytes })),
  },
  moveLag: {
    ...gauge(
      'kafka_server_replica_alter_log_dirs_max_lag',
      [],
      'Records still to copy for the replica that is farthest behind in a move between data folders.',
      'kafka.server:type=ReplicaAlterLogDirsManager,name=MaxLag,clientId=ReplicaAlterLogDirs',
    ),
    read: ({ directories }) =>
      directories
        .flatMap(({ logs }) => logs.filter(({ isFuture }) => isFuture))
        .reduce((max, { offsetLag }) => Math.max(max, offsetLag), 0),
  },
}

/** Returns the function that measures anew. A scrape shows the last measurement, and so never waits for a disk. */
export function observeDiskUsage(metrics: Metrics, logs: LogManager): () => Promise<void> {
  const measured: Measured = { directories: [] }
  observeTable(metrics, diskUsageMetrics, measured)
  return async () => {
    measured.directories = (await logs.describe()).filter(({ failure }) => failure === undefined)
  }
}
