import { parseEpochs, type RemoteSegment } from '@ottla/tiered-storage'
import type { RemoteLog } from './remote-log.ts'
import type { TieringContext } from './tiering-context.ts'

/**
 * Restores the leader epochs of a log's remote part after its `leader-epoch-checkpoint` was lost. Without them no remote
 * segment would match the log, and its leader would delete them all. The metadata must be up to date.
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
  if (!log.areRemoteEpochsLost) return
  log.restoreRemoteEpochs(epochs ?? [])
  if (best !== undefined)
    logger.warn({ ...id, segmentId: best.segment.id }, 'leader epochs restored from remote storage')
}
