/**
 * The unit that the leader assigns to a worker: a connector or one of its tasks. It is a string so that it can be a key
 * in sets and maps.
 */
export type Job = `${number}:${string}`

/** The task number that represents the connector itself, here and in the group protocol. */
export const CONNECTOR = -1

export function jobOf(connector: string, task: number = CONNECTOR): Job {
  return `${task}:${connector}`
}

export function parseJob(job: Job): { readonly connector: string; readonly task: number } {
  const separator = job.indexOf(':')
  return { connector: job.slice(separator + 1), task: Number(job.slice(0, separator)) }
}

export function isTask(job: Job): boolean {
  return !job.startsWith('-')
}

/** Parses `NAME-N`, the form of a task ID in the keys of the internal topics. */
export function parseTaskId(text: string): Job {
  const [, connector, task] = /^(.*)-(\d{1,9})$/s.exec(text) ?? []
  if (connector === undefined) throw new SyntaxError(`${text} is not a valid task id`)
  return jobOf(connector, Number(task))
}
