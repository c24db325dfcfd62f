import type { GroupLog } from '../../checkers/groups/group-log.ts'
import type { Owner } from '../../checkers/groups/ownership.ts'
import type { PartitionName } from './assignors.ts'
import type { Held } from './work.ts'

/** One incarnation of a group member, of either protocol. */
export interface Member extends Owner {
  /** The topics that the member subscribes to, by name or by pattern. */
  readonly topics: readonly string[]
  readonly held: ReadonlyMap<PartitionName, Held>
  /** Whether the member was permanently fenced. */
  readonly isFenced: boolean
  /** Whether the member has applied its assignment and knows of no pending change. */
  readonly isSettled: boolean
  /** Runs the member until it leaves, crashes or is fenced. */
  run(): Promise<void>
  /** Stops the member without notifying the coordinator. */
  crash(): void
  /** Leaves the group gracefully. */
  close(): Promise<void>
  /** Subscribes to another topic, which need not exist, to force a rebalance. */
  subscribeAlso(topic: string): void
}

/**
 * Whether the coordinator's log lists the member in its group. With `isWhereItThinks`, the generation or epoch must
 * match too.
 */
export function isMemberOf(log: GroupLog, { groupId, memberId, generation }: Owner, isWhereItThinks: boolean): boolean {
  if (isWhereItThinks) return log.isCurrent(groupId, { memberId, generation })
  const consumers = log.consumers.group(groupId)
  return (consumers?.current.has(memberId) ?? log.group(groupId)?.members.has(memberId)) === true
}
