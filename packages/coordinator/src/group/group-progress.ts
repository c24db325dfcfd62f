import type { CommittedOffset } from './offsets/committed-offset.ts'

/** A group's committed offsets, for measuring its lag. */
export interface GroupProgress {
  readonly groupId: string
  readonly memberCount: number
  /** Whether this is a share group. Its offsets are kept by the share coordinator, so `offsets` is empty. */
  readonly isShare: boolean
  readonly offsets: readonly OffsetProgress[]
}

interface OffsetProgress {
  readonly topic: string
  readonly partition: number
  readonly offset: number
  /** False if the group has members and none of them subscribes to the topic. */
  readonly isRead: boolean
}

export function offsetProgressOf(
  committed: ReadonlyMap<string, ReadonlyMap<number, CommittedOffset>> | undefined,
  isSubscribed: ((topic: string) => boolean) | undefined,
): OffsetProgress[] {
  return [...(committed ?? [])].flatMap(([topic, partitions]) => {
    const isRead = isSubscribed?.(topic) ?? true
    return Array.from(partitions, ([partition, { offset }]) => ({ topic, partition, offset, isRead }))
  })
}
