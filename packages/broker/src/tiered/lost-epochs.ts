import { parseEpochs, type RemoteSegment } from '@ottla/tiered-storage'
import { readPartitionInfo } from '@ottla/tiered-storage/recovery'
import type { RemoteLog } from './remote-log.ts'
import type { TieringContext } from './tiering-context.ts'

/**
 * Restores the leader epochs of a log's remote part, after its `leader-epoch-checkpoint` was lost or a broker without
 * tiered storage dropped them. Without them no remote segment would match the log, and its leader would delete them
 * all. The metadata must be up to date.
 *
 * The epochs come from the segment that has the last offset before the local log. If an unclean election has left
 * several, the one with the newest epoch that is not newer than the local log has won.
 */
export async function restoreLostEpochs({ storage, logger }: TieringContext, remote: RemoteLog): Promise<void> {
  const { log, id } = remote
  const offset = log.logStartOffset - 1
  const epochMax = log.epochs[0]?.epoch ?? Number.POSITIVE_INFINITY
  let best: { readonly segment: RemoteSegment; readonly epoch: number } | undefined
  for (const segment of remote.segments?.segments({ state: 'copy-finished', fromOffset: offset }) ?? []) {
    if (segment.startOffset > offset) break
    const epoch = segment.epochs.findLast(({ startOffset }) => startOffset <= offset)?.epoch ?? -1
    if (epoch <= epochMax && epoch >= (best?.epoch ?? 0)) best = { segment, epoch }
  }
  const epochs = best && parseEpochs(await storage.fetchIndex(best.segment, 'leaderEpoch'), best.segment.id)
  // The log start offset may have been lost with the epochs, and deleted records must stay deleted.
  const saved = best && (await readPartitionInfo(storage, id))
  if (!log.areRemoteEpochsLost || log.logStartOffset !== offset + 1) return
  log.restoreRemoteEpochs(epochs ?? [])
  log.incrementLogStartOffset(Math.min(saved?.logStartOffset ?? 0, log.logStartOffset))
  // A log start offset inside a local segment comes either from DeleteRecords or from another replica's local log start
  // offset. In the second case, whole remote segments precede it without a gap.
  const [oldest] = remote.matching({})
  const hasSegmentsBefore = oldest !== undefined && best !== undefined && oldest.segment.endOffset <= offset
  if (log.logStartOffset > log.firstSegmentOffset && !hasSegmentsBefore) log.incrementLogStartOffset(log.logStartOffset)
  if (best !== undefined && log.retainedStartOffset < log.logStartOffset) {
    const fields = { ...id, segmentId: best.segment.id, logStartOffset: log.retainedStartOffset }
    const remedy = 'if DeleteRecords had moved the log start offset further, repeat it'
    logger.warn({ ...fields, remedy }, 'leader epochs restored from remote storage')
  }
}
