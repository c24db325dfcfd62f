import type { MetadataImage } from '@ottla/metadata'
import type { Uuid } from '@ottla/protocol'
import type { LogEndReport } from '@ottla/protocol/records'
import type { PartitionLog } from '@ottla/storage'
import { NO_LEADER } from '../operations/replicas/partition-change.ts'

export type FindLog = (
  topicId: Uuid,
  partition: number,
) => Pick<PartitionLog, 'epochs' | 'logEndOffset' | 'highWatermark' | 'failure'> | undefined

const NO_LOG = { lastEpoch: -1, logEndOffset: -1, highWatermark: -1 }

/** Describes a broker's replicas of the partitions that have no leader, for the controller's unclean elections. */
export function buildLogEndReport(image: MetadataImage, brokerId: number, findLog: FindLog): LogEndReport {
  const logs: LogEndReport['logs'] = []
  for (const { id: topicId, partitions } of image.topicsById.values()) {
    partitions.forEach(({ leader, leaderEpoch, replicas }, partition) => {
      if (leader !== NO_LEADER || !replicas.includes(brokerId)) return
      logs.push({ topicId, partition, currentLeaderEpoch: leaderEpoch, ...describeEnd(findLog(topicId, partition)) })
    })
  }
  return { logs }
}

function describeEnd(log: ReturnType<FindLog>): typeof NO_LOG {
  if (log === undefined || log.failure !== undefined) return NO_LOG
  const { epochs, logEndOffset, highWatermark } = log
  // An epoch without records does not count, unless retention has deleted all records.
  const last = epochs.findLast(({ startOffset }) => startOffset < logEndOffset) ?? epochs[0]
  return { lastEpoch: logEndOffset === 0 ? -1 : (last?.epoch ?? -1), logEndOffset, highWatermark }
}
