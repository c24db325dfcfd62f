import type { Assignor } from './assignor.ts'
import { cooperativeStickyAssignor } from './cooperative-sticky-assignor.ts'
import { rangeAssignor } from './range-assignor.ts'
import { roundRobinAssignor } from './round-robin-assignor.ts'
import { stickyAssignor } from './sticky-assignor.ts'

export type {
  AssignableTopic,
  Assignments,
  Assignor,
  MemberSubscription,
  TopicPartitions,
} from './assignor.ts'

/** The built-in assignors of classic groups, by protocol name. */
export const assignors = {
  /**
   * Gives each member a contiguous range of each topic's partitions, so that equal partition numbers of several topics
   * go to one member.
   */
  range: rangeAssignor,
  /** Deals all partitions of all topics to the members in turn. */
  roundrobin: roundRobinAssignor,
  /**
   * Balances the partitions, and leaves as many as possible with their members. All partitions are revoked during a
   * rebalance.
   */
  sticky: stickyAssignor,
  /** Like `sticky`, but a rebalance revokes only the partitions that move. */
  'cooperative-sticky': cooperativeStickyAssignor,
} as const satisfies Record<string, Assignor>

/** The built-in assignors by the Java class names used in `partition.assignment.strategy`. */
const byClassName: Readonly<Record<string, Assignor>> = {
  'org.apache.kafka.clients.consumer.RangeAssignor': rangeAssignor,
  'org.apache.kafka.clients.consumer.RoundRobinAssignor': roundRobinAssignor,
  'org.apache.kafka.clients.consumer.StickyAssignor': stickyAssignor,
  'org.apache.kafka.clients.consumer.CooperativeStickyAssignor': cooperativeStickyAssignor,
}

/** Finds an assignor by protocol name or Java class name. Throws a `RangeError` for an unknown name. */
export function assignorOf(name: string): Assignor {
  const found = Object.hasOwn(assignors, name)
    ? assignors[name as keyof typeof assignors]
    : Object.hasOwn(byClassName, name)
      ? byClassName[name]
      : undefined
  if (found === undefined) {
    throw new RangeError(`partition.assignment.strategy: '${name}' is not one of ${Object.keys(assignors).join(', ')}`)
  }
  return found
}
