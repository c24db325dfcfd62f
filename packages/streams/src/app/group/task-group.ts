import type { TopicPartition, TransactionGroup } from '@ottla/client'
import type { GroupOffset } from '@ottla/client/parts'
import type { TaskId } from '../../assignment/task-id.ts'
import { StreamsError } from '../../errors.ts'
import type { HostPartitions } from '../../runtime/instance-view.ts'
import type { Instance } from '../instance.ts'
import type { TaskPlan } from '../topic-plan.ts'
import type { Wakeup } from '../wakeup.ts'

export type InputOffset = TopicPartition & GroupOffset & { readonly fetchedTopicId?: string | undefined }

export interface ThreadAssignment {
  readonly active: readonly TaskPlan[]
  readonly standby: readonly TaskPlan[]
  readonly hosts: readonly HostPartitions[]
}

/**
 * A change of a thread's tasks. After `lost`, other members may already own the active tasks, so the thread must not
 * commit them.
 */
export type GroupChange =
  { readonly kind: 'lost' } | { readonly kind: 'assigned'; readonly assignment: ThreadAssignment }

export interface TaskGroupParts {
  readonly instance: Instance
  readonly threadIndex: number
  /** The name of the member's connection, unique within the client. */
  readonly name: string
  readonly wakeup: Wakeup
  offsetSums(): Promise<ReadonlyMap<TaskId, number>>
  endOffsetSums(): ReadonlyMap<TaskId, number>
}

/** A stream thread's membership in its group. Threads know nothing else about the group protocol. */
export interface TaskGroup {
  /** The change that the thread has to apply next. The member does not rejoin before it is acknowledged. */
  readonly change: GroupChange | undefined
  /** True while the coordinator assigns no tasks because a topic is missing. */
  readonly lacksTopics?: boolean
  acknowledge(change: GroupChange): void
  /** Joins the group. Has no effect if the member is already in it. */
  join(): void
  /** Leaves the group until the next `join`, so that other members take over the tasks of a stuck thread. */
  resign(reason: string): Promise<void>
  /**
   * Fetches committed offsets, keyed by topic partition (see `partitionKey`). Waits for open transactions that would change
   * them.
   */
  committed(partitions: readonly TopicPartition[], signal?: AbortSignal): Promise<ReadonlyMap<string, GroupOffset>>
  /** Returns false if a rebalance or an outage prevents the commit for now. */
  commit(offsets: readonly InputOffset[]): Promise<boolean>
  /** Runs `send` with the identity that fences a transactional commit. Throws if the member has lost its tasks. */
  commitInTransaction(send: (member: TransactionGroup) => Promise<void>): Promise<void>
  /** Tells all other instances to stop. */
  requestShutdown(): Promise<void>
  /** Leaves the group. A static member keeps its membership unless `isForGood` is set. */
  close(options: { readonly isForGood: boolean }): Promise<void>
}

/** Thrown when the error handler of another instance has returned `shutdown-application`. */
export class ShutdownRequested extends StreamsError {
  constructor() {
    super('assignment', 'another instance has failed and shut the application down')
  }
}
