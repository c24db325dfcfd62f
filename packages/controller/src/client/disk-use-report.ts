import type { Uuid } from '@ottla/protocol'
import type { DiskUseReport } from '@ottla/protocol/records'
import type { LogManager } from '@ottla/storage'

export type DescribedDirectories = Awaited<ReturnType<LogManager['describe']>>

/** Sums up a broker's log directories for the balancer. Offline and cordoned directories offer no space. */
export function buildDiskUseReport(directories: DescribedDirectories): DiskUseReport {
  const open = directories.filter(({ failure, isCordoned }) => failure === undefined && !isCordoned)
  const sum = (field: 'totalBytes' | 'usableBytes') =>
    Math.min(
      Number.MAX_SAFE_INTEGER,
      open.reduce((total, directory) => total + directory[field], 0),
    )
  const topics = new Map<Uuid, DiskUseReport['topics'][number]>()
  for (const { topicId, partition, sizeBytes, isFuture } of directories.flatMap(({ logs }) => logs)) {
    if (isFuture) continue
    const topic = topics.get(topicId) ?? { topicId, partitions: [], sizesBytes: [] }
    topics.set(topicId, topic)
    topic.partitions.push(partition)
    topic.sizesBytes.push(sizeBytes)
  }
  return { totalBytes: sum('totalBytes'), usableBytes: sum('usableBytes'), topics: [...topics.values()] }
}
