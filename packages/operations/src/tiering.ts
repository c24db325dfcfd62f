import { type Admin, type LogDirectory, succeeded, type TopicMetadata, type TopicTiering } from '@ottla/client'

/** Returns the topics that have `remote.storage.enable=true`, sorted by name. */
export async function findTieredTopics(admin: {
  readonly topics: Pick<Admin['topics'], 'list'>
  readonly configs: Pick<Admin['configs'], 'describe'>
}): Promise<TopicMetadata[]> {
  const topics = await admin.topics.list()
  const resources = topics.map(({ name }) => ({ type: 'topic', name }) as const)
  const described = succeeded(await admin.configs.describe(resources, { names: ['remote.storage.enable'] }))
  return topics.filter((_, index) => described[index]!.settings.some(({ value }) => value === 'true'))
}

/** Adds up the brokers' reports on tiered topics. Each broker reports on the partitions that it leads. */
export function sumTiering(reports: Iterable<TopicTiering>): Map<string, TopicTiering> {
  const sums = new Map<string, TopicTiering>()
  for (const report of reports) {
    const sum = sums.get(report.topic)
    sums.set(report.topic, sum === undefined ? report : add(sum, report))
  }
  return sums
}

function add(one: TopicTiering, other: TopicTiering): TopicTiering {
  return {
    topic: one.topic,
    remoteBytes: one.remoteBytes + other.remoteBytes,
    remoteSegments: one.remoteSegments + other.remoteSegments,
    copyLagBytes: one.copyLagBytes + other.copyLagBytes,
    copyLagSegments: one.copyLagSegments + other.copyLagSegments,
    uncopiedAgeMs: Math.max(one.uncopiedAgeMs ?? -1, other.uncopiedAgeMs ?? -1),
    copyErrors: one.copyErrors + other.copyErrors,
    fetchErrors: one.fetchErrors + other.fetchErrors,
    deleteErrors: one.deleteErrors + other.deleteErrors,
    lastError: (other.lastError?.timeMs ?? -1) > (one.lastError?.timeMs ?? -1) ? other.lastError : one.lastError,
  }
}

/** Returns the size of each topic on the brokers' disks, counting all replicas. */
export function sumLocalBytes(directories: Iterable<LogDirectory>): Map<string, number> {
  const sums = new Map<string, number>()
  for (const { replicas } of directories) {
    for (const { topic, sizeBytes } of replicas) sums.set(topic, (sums.get(topic) ?? 0) + sizeBytes)
  }
  return sums
}
