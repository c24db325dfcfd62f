import type { AssignableTopic, MemberSubscription } from './assignor.ts'

/**
 * Whether rack awareness can affect the assignment: some member shares a rack with a replica, and not every partition
 * has a replica in every rack (KIP-881).
 */
export function needsRacks(topics: readonly AssignableTopic[], members: readonly MemberSubscription[]): boolean {
  const everywhere = new Set<string>()
  for (const { racks = [] } of topics)
    for (const ofPartition of racks) for (const rack of ofPartition) everywhere.add(rack)
  if (!members.some(({ rackId }) => rackId !== null && everywhere.has(rackId))) return false
  return topics.some(({ racks = [], partitionCount }) => {
    for (let partition = 0; partition < partitionCount; partition += 1) {
      if (new Set(racks[partition]).size !== everywhere.size) return true
    }
    return false
  })
}

/** Whether a replica of the partition is in this rack. */
export function hasReplicaInRack({ racks }: AssignableTopic, partition: number, rackId: string | null): boolean {
  return rackId !== null && (racks?.[partition]?.includes(rackId) ?? false)
}
