import type { TopicPartitions } from '../consumer/partitions.ts'
import type { AssignedMember } from './simple-assignor.ts'

/**
 * Assigns each member all partitions of its topics, so that no record waits for a busy member while another is idle.
 * Returns `undefined` if that makes more than `sizeMax` pairs of a member and a partition, because the stored assignment
 * and the work of each fetch grow with them.
 */
export function assignFully(
  members: readonly AssignedMember[],
  assignable: TopicPartitions,
  sizeMax: number,
): Map<string, TopicPartitions> | undefined {
  const targets = new Map<string, TopicPartitions>()
  let size = 0
  for (const { memberId, topicIds } of members) {
    const topics = [...assignable].filter(([topicId, partitions]) => topicIds.has(topicId) && partitions.size > 0)
    size += topics.reduce((sum, [, partitions]) => sum + partitions.size, 0)
    if (size > sizeMax) return undefined
    targets.set(memberId, new Map(topics))
  }
  return targets
}
