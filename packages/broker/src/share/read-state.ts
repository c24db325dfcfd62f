import type { SharePartitionId, StoredState } from '@ottla/coordinator'
import type { Partition } from '../replica/partition.ts'
import type { ShareContext } from './share-context.ts'

/**
 * Reads a share partition's state for its leader. After an unclean election or a power loss, the state can describe
 * records that the log has lost. New records get their offsets, and would count as finished without being delivered.
 */
export async function readState(
  { states, logger }: ShareContext,
  id: SharePartitionId,
  { log, leaderEpoch, linked }: Partition,
  isOpen: () => boolean,
): Promise<StoredState> {
  const { logEndOffset } = log
  // The read replaces the stored leader epoch.
  const storedEpoch = leaderEpoch === 0 ? 0 : (await states.summary(id, isOpen)).leaderEpoch
  const stored = await states.read(id, leaderEpoch, isOpen)
  if (storedEpoch >= leaderEpoch || linked !== undefined || !isOpen()) return stored
  const stateEndOffset = Math.max(stored.startOffset, (stored.stateBatches.at(-1)?.lastOffset ?? -1) + 1)
  const epochEndOffset = log.endOffsetForEpoch(storedEpoch)?.endOffset ?? logEndOffset
  if (stateEndOffset <= epochEndOffset) return stored
  const fields = { ...id, fromOffset: epochEndOffset, toOffset: stateEndOffset }
  if (stateEndOffset <= logEndOffset) {
    // A reset by Kafka or an earlier release keeps the old leader epoch, and so looks the same.
    logger.warn(fields, 'a share group skips records; unless its offsets were set on purpose, reset it to fromOffset')
    return stored
  }
  logger.warn(fields, 'the log has lost records that a share group had read; moving the group back')
  // The coordinator would take a request with the same state epoch for a retry.
  await states.initialize(id, stored.stateEpoch + 1, Math.min(stored.startOffset, epochEndOffset), isOpen)
  return states.read(id, leaderEpoch, isOpen)
}
