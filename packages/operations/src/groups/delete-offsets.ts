import type { Admin } from '@ottla/client'
import { KafkaError } from '@ottla/protocol'
import type { TopicScope } from './topic-scope.ts'

export interface OffsetDeletion {
  readonly topic: string
  /** `null` if the outcome applies to the whole topic. */
  readonly partition: number | null
  readonly error: KafkaError | undefined
}

/**
 * Deletes a consumer group's committed offsets, one topic at a time. `onGroupError` decides whether a group-level
 * error, such as GROUP_ID_NOT_FOUND, is thrown or reported for each partition.
 */
export async function deleteGroupOffsets(
  admin: Admin,
  groupId: string,
  scopes: readonly TopicScope[],
  onGroupError: 'throw' | 'report',
): Promise<OffsetDeletion[]> {
  const outcomes: OffsetDeletion[] = []
  for (const { topic, partitions: named } of scopes) {
    const [found] = named.length > 0 ? [] : await admin.topics.describe([topic])
    if (found?.error !== undefined) {
      outcomes.push({ topic, partition: null, error: found.error })
      continue
    }
    const numbers = found?.partitions.map(({ partition }) => partition) ?? named
    const partitions = numbers.map((partition) => ({ topic, partition }))
    const report = (error: unknown) => {
      if (onGroupError === 'throw' || !(error instanceof KafkaError)) throw error
      return partitions.map((one) => ({ ...one, error }))
    }
    for (const one of await admin.groups.deleteOffsets(groupId, partitions).catch(report)) outcomes.push(one)
  }
  return outcomes
}
