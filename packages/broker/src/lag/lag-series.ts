import { type Clock, inTurns } from '@ottla/platform'
import type { PartitionLag } from './group-lag.ts'

/** The partition number of a series that covers a whole topic. */
const ALL_PARTITIONS = -1

/**
 * Limits the number of lag series, because a scrape holds all of them in memory. Above the limit, the partitions of
 * each group and topic are combined. If that is not enough, the series with the least lag are omitted.
 */
export async function limitSeries(
  clock: Clock,
  partitions: readonly PartitionLag[],
  seriesMax: number,
): Promise<{ partitions: readonly PartitionLag[]; omittedCount: number }> {
  if (partitions.length <= seriesMax) return { partitions, omittedCount: 0 }
  const topics: { -readonly [Field in keyof PartitionLag]: PartitionLag[Field] }[] = []
  await inTurns(clock, partitions, (lag) => {
    const sum = topics.at(-1)
    if (sum?.groupId !== lag.groupId || sum.topic !== lag.topic) {
      topics.push({ ...lag, partition: ALL_PARTITIONS })
      return
    }
    sum.committedOffset += lag.committedOffset
    sum.records += lag.records
    sum.seconds = Math.max(sum.seconds, lag.seconds)
    sum.stalledSeconds = Math.max(sum.stalledSeconds, lag.stalledSeconds)
  })
  if (topics.length > seriesMax) topics.sort((left, right) => right.records - left.records)
  return { partitions: topics.slice(0, seriesMax), omittedCount: Math.max(0, topics.length - seriesMax) }
}
