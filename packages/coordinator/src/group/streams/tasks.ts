/** A task id in the form `subtopology_partition`, as Kafka Streams prints it. */
export type TaskId = string

/**
 * An active task processes records. A standby task keeps a replica of its state, and so does a warm-up task until it
 * becomes active.
 */
export type Role = 'active' | 'standby' | 'warmup'

/** A member's tasks, each with its one role. */
export type Tasks = ReadonlyMap<TaskId, Role>

export const NO_TASKS: Tasks = new Map()

export interface TasksOfSubtopology {
  subtopologyId: string
  partitions: number[]
}

/** Tasks by role, in the form used by requests, responses and records. */
export type TaskLists<Entry = TasksOfSubtopology> = Record<`${Role}Tasks`, Entry[]>

export const ROLES: readonly Role[] = ['active', 'standby', 'warmup']

export function taskId(subtopologyId: string, partition: number): TaskId {
  return `${subtopologyId}_${partition}`
}

export function parseTaskId(task: TaskId): { readonly subtopologyId: string; readonly partition: number } {
  const at = task.lastIndexOf('_')
  return { subtopologyId: task.slice(0, at), partition: Number(task.slice(at + 1)) }
}

export function tasksOf(lists: TaskLists): Tasks {
  const tasks = new Map<TaskId, Role>()
  // A task that is listed in two roles counts as active, so that no other member gets it.
  for (const role of ROLES.toReversed()) {
    for (const { subtopologyId, partitions } of lists[`${role}Tasks`]) {
      for (const partition of partitions) tasks.set(taskId(subtopologyId, partition), role)
    }
  }
  return tasks
}

export function taskLists(tasks: Tasks): TaskLists {
  return {
    activeTasks: listOf(tasks, 'active'),
    standbyTasks: listOf(tasks, 'standby'),
    warmupTasks: listOf(tasks, 'warmup'),
  }
}

function listOf(tasks: Tasks, wanted: Role): TasksOfSubtopology[] {
  const bySubtopology = new Map<string, number[]>()
  for (const [task, role] of tasks) {
    if (role !== wanted) continue
    const { subtopologyId, partition } = parseTaskId(task)
    const partitions = bySubtopology.get(subtopologyId)
    if (partitions === undefined) bySubtopology.set(subtopologyId, [partition])
    else partitions.push(partition)
  }
  return [...bySubtopology.keys()].sort().map((subtopologyId) => ({
    subtopologyId,
    partitions: bySubtopology.get(subtopologyId)!.sort((one, other) => one - other),
  }))
}

export function areTasksEqual(one: Tasks, other: Tasks): boolean {
  if (one === other) return true
  if (one.size !== other.size) return false
  for (const [task, role] of one) if (other.get(task) !== role) return false
  return true
}
