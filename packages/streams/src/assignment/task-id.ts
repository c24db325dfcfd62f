/** A task id: subtopology and partition, such as `0_3`. */
export type TaskId = string

export function taskIdOf(subtopology: number, partition: number): TaskId {
  return `${subtopology}_${partition}`
}

export function parseTaskId(id: TaskId): { readonly subtopology: number; readonly partition: number } {
  const [subtopology, partition] = id.split('_')
  return { subtopology: Number(subtopology), partition: Number(partition) }
}
