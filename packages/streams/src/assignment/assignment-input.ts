import type { TopicPartition } from '@ottla/client'
import { RUNNING } from './subscription-info.ts'
import type { TaskId } from './task-id.ts'

/**
 * The client tag shared by instances that are worker threads of one process. They fail together, so standbys are placed
 * elsewhere.
 */
export const PROCESS_TAG = 'ottla.process'

export interface AssignableTask {
  readonly id: TaskId
  readonly subtopology: number
  readonly partitions: readonly TopicPartition[]
  /** The sum of the task's changelog end offsets, or undefined if it has no changelogs. */
  readonly endOffsetSum: number | undefined
  /** The racks that have a replica, for each input and changelog partition of the task. */
  readonly racks: readonly (readonly string[])[]
}

/** The tasks and local state that an instance or thread has before the rebalance. */
export interface TaskHolder {
  readonly ownedTasks: ReadonlySet<TaskId>
  readonly offsetSums: ReadonlyMap<TaskId, number>
}

export interface AssignableInstance extends TaskHolder {
  readonly threadCount: number
  readonly rack: string | null
  readonly tags: ReadonlyMap<string, string>
}

export interface AssignmentSettings {
  readonly taskAssignor: 'high_availability' | 'sticky'
  readonly numStandbyReplicas: number
  readonly acceptableRecoveryLag: number
  readonly maxWarmupReplicas: number
  readonly probingRebalanceIntervalMs: number
  readonly rackAwareAssignmentTags: readonly string[]
  readonly rackAwareAssignmentStrategy: 'none' | 'min_traffic' | 'balance_subtopology'
  readonly rackAwareAssignmentTrafficCost: number
  readonly rackAwareAssignmentNonOverlapCost: number
}

/** Returns the number of changelog records that an instance or thread would have to restore for a task. */
export function lagOf({ id, endOffsetSum = 0 }: AssignableTask, holder: TaskHolder): number {
  const sum = holder.offsetSums.get(id) ?? 0
  if (sum === RUNNING) return 0
  // State beyond the end offset comes from a deleted changelog and will be wiped.
  return sum < 0 || sum > endOffsetSum ? endOffsetSum : endOffsetSum - sum
}

export const COLD_MOVE_COST = 256
/**
 * The base cost of moving a task to an instance that has some of its state. Even with the logarithm of the lag added,
 * two such moves cost less than one move to an instance without any state.
 */
const WARM_MOVE_COST = 64

export function moveCost(task: AssignableTask, holder: TaskHolder): number {
  if (holder.ownedTasks.has(task.id)) return 0
  if (!holder.offsetSums.has(task.id)) return COLD_MOVE_COST
  return WARM_MOVE_COST + Math.ceil(Math.log2(1 + lagOf(task, holder)))
}

export function isStateful(task: AssignableTask): boolean {
  return task.endOffsetSum !== undefined
}
