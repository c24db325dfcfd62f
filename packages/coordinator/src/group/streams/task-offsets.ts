import type { StreamsGroupHeartbeatRequest } from '@ottla/protocol/messages'
import { type TaskId, taskId } from './tasks.ts'
import type { TopicPlan } from './topic-plan.ts'

type Reported = NonNullable<StreamsGroupHeartbeatRequest['taskOffsets']>

/** For each task, the sum of its stores' changelog offsets and the sum of its changelogs' end offsets. */
export interface TaskOffsets {
  readonly offsets: ReadonlyMap<TaskId, number>
  readonly endOffsets: ReadonlyMap<TaskId, number>
}

/**
 * Merges a heartbeat's task offsets with the previous report. Unknown tasks are dropped, which bounds the report's
 * memory.
 */
export function reportedOffsets(
  before: TaskOffsets | undefined,
  { taskOffsets, taskEndOffsets }: StreamsGroupHeartbeatRequest,
  { subtopologies }: TopicPlan,
): TaskOffsets | undefined {
  if (taskOffsets === null && taskEndOffsets === null) return before
  const byTask = (reported: Reported) =>
    new Map(
      reported
        .filter(
          ({ subtopologyId, partition }) =>
            partition >= 0 && partition < (subtopologies.get(subtopologyId)?.taskCount ?? 0),
        )
        .map(({ subtopologyId, partition, offset }) => [taskId(subtopologyId, partition), offset]),
    )
  return {
    offsets: taskOffsets === null ? (before?.offsets ?? new Map()) : byTask(taskOffsets),
    endOffsets: taskEndOffsets === null ? (before?.endOffsets ?? new Map()) : byTask(taskEndOffsets),
  }
}

/** Returns a task's changelog lag, or infinity if the member has not reported both sums. */
export function lagOf(report: TaskOffsets | undefined, task: TaskId): number {
  const offset = report?.offsets.get(task)
  const endOffset = report?.endOffsets.get(task)
  return offset === undefined || endOffset === undefined ? Number.POSITIVE_INFINITY : endOffset - offset
}
