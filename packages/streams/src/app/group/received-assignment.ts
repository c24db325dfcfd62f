import type { TopicPartition } from '@ottla/client'
import { type AssignmentInfo, comparePartitions } from '../../assignment/assignment-info.ts'
import { assignorErrors } from '../../assignment/subscription-info.ts'
import { parseTaskId, type TaskId } from '../../assignment/task-id.ts'
import { StreamsError } from '../../errors.ts'
import type { TaskPlan, TopicPlanner } from '../topic-plan.ts'
import { ShutdownRequested, type ThreadAssignment } from './task-group.ts'

/**
 * Converts the leader's assignment to task plans. Throws if the leader sent an error code, or if the tasks do not match
 * this instance's topology.
 */
export function receivedAssignment(
  planner: TopicPlanner,
  partitions: readonly TopicPartition[],
  { activeTasks, standbyTasks, hosts, errorCode }: AssignmentInfo,
): ThreadAssignment {
  if (errorCode !== assignorErrors.none) throw errorOf(errorCode)
  if (activeTasks.length !== partitions.length) {
    throw new StreamsError(
      'assignment',
      `the leader named tasks for ${activeTasks.length} of ${partitions.length} partitions`,
    )
  }
  const ordered = [...partitions].sort(comparePartitions).map((one, index) => ({ ...one, id: activeTasks[index]! }))
  return {
    hosts,
    active: [...Map.groupBy(ordered, ({ id }) => id)].map(([id, inputs]) => planOf(planner, id, inputs)),
    standby: [...standbyTasks].map(([id, inputs]) => planOf(planner, id, inputs)),
  }
}

function planOf(planner: TopicPlanner, id: TaskId, inputs: readonly TopicPartition[]): TaskPlan {
  const { subtopology: number, partition } = parseTaskId(id)
  const subtopology = planner.subtopologies.find((one) => one.id === number)
  const topics = new Map(inputs.map((one) => [one.topic, one]))
  // The order of the sources breaks ties between records with equal timestamps.
  const read = planner.sources.of(subtopology?.nodes ?? [], topics).filter((topic) => topics.has(topic))
  if (subtopology !== undefined && read.length === inputs.length) return planner.taskOf(subtopology, partition, read)
  throw new StreamsError(
    'assignment',
    `the leader's task ${id} reads ${[...topics.keys()].join(', ')}, which differs from this instance: all instances need the same topology`,
  )
}

function errorOf(code: number): StreamsError {
  if (code === assignorErrors.shutdownRequested) return new ShutdownRequested()
  const reason = code === assignorErrors.missingSourceTopic ? 'a source topic is missing' : `error code ${code}`
  return new StreamsError('assignment', `the group's leader could not assign tasks: ${reason}; its log has the details`)
}
