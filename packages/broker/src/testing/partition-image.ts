import type { PartitionImage } from '@ottla/metadata'

/** A partition in epoch 0 without a reassignment. By default, the first replica leads and all are in sync. */
export function partitionImage(replicas: readonly number[], fields: Partial<PartitionImage> = {}): PartitionImage {
  return {
    replicas,
    directories: [],
    isr: replicas,
    removingReplicas: [],
    addingReplicas: [],
    eligibleLeaderReplicas: [],
    lastKnownElr: [],
    leader: replicas[0]!,
    leaderRecoveryState: 0,
    leaderEpoch: 0,
    partitionEpoch: 0,
    ...fields,
  }
}
