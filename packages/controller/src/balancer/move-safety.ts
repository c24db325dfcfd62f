import type { PartitionImage } from '@ottla/metadata'
import { NO_LEADER } from '../operations/replicas/partition-change.ts'
import type { Move } from './stored-state.ts'

export function isReassigning({ addingReplicas, removingReplicas }: PartitionImage): boolean {
  return addingReplicas.length > 0 || removingReplicas.length > 0
}

/** Returns the replicas that a partition will have after its reassignment, or its replicas if it has none. */
export function targetReplicas({ replicas, removingReplicas }: PartitionImage): number[] {
  return replicas.filter((id) => !removingReplicas.includes(id))
}

/** Whether the partition's reassignment is this move. If not, the move has ended or an operator has replaced it. */
export function isInFlight(partition: PartitionImage, move: Move): boolean {
  return isReassigning(partition) && targetReplicas(partition).join() === move.newReplicas.join()
}

export function isFullyInSync({ replicas, isr, leader }: PartitionImage): boolean {
  return leader !== NO_LEADER && isr.length === replicas.length
}

/** Returns the reason why a partition cannot safely move to `newReplicas` now, if there is one. */
export function findHazard(
  { replicas, isr, leader }: PartitionImage,
  newReplicas: readonly number[],
  minInsyncReplicas: number,
): 'no-leader' | 'min-isr' | undefined {
  if (leader === NO_LEADER) return 'no-leader'
  const adding = newReplicas.filter((id) => !replicas.includes(id))
  if (adding.length === 0) return undefined
  // A leader needs min(min.insync.replicas, number of replicas) in sync. If the setting exceeds the replication factor,
  // adding a replica raises that number, and writes with acks=all would fail until the copy has caught up.
  if (minInsyncReplicas > replicas.length) return 'min-isr'
  // The controller completes a reassignment only if enough of the remaining replicas are in sync.
  const inSyncCount = adding.length + newReplicas.filter((id) => isr.includes(id)).length
  return inSyncCount < minInsyncReplicas ? 'min-isr' : undefined
}

/** Whether the ISR stays large enough if the new replicas, some of which may already be in it, are removed again. */
export function canCancel({ isr, addingReplicas }: PartitionImage, minInsyncReplicas: number): boolean {
  const keptCount = isr.filter((id) => !addingReplicas.includes(id)).length
  return keptCount === isr.length || keptCount >= minInsyncReplicas
}
