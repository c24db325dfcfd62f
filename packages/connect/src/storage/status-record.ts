/** The records of the status topic, as Kafka Connect writes them. */
import { z } from 'zod'
import { CONNECTOR, type Job, jobOf, parseJob, parseTaskId } from './job.ts'
import type { TextRecord } from './record-log.ts'

const jobStatus = z.object({
  state: z.enum(['UNASSIGNED', 'RUNNING', 'PAUSED', 'FAILED', 'RESTARTING', 'STOPPED', 'DESTROYED']),
  trace: z.string().nullable().default(null),
  worker_id: z.string(),
  generation: z.int(),
  version: z.string().nullable().default(null),
  /** Only Ottla writes this field, and only for a task that is behind. */
  lag_ms: z.number().optional(),
  /** Only Ottla writes this field, and only while a connector or task waits. */
  wait: z.object({ reason: z.string(), sinceMs: z.number(), remedy: z.string().optional() }).optional(),
  /** Only Ottla writes this field, and only for a task that has written dead letters since it started. */
  dead_letters: z.object({ count: z.number(), lastMs: z.number(), lastError: z.string() }).optional(),
})
const topicUse = z.object({ task: z.int(), discoverTimestamp: z.number() })

export type JobStatus = Readonly<z.infer<typeof jobStatus>>
export type JobState = JobStatus['state']

export type StatusRecord =
  | { readonly job: Job; readonly status: JobStatus | null }
  | { readonly topic: string; readonly connector: string; readonly use: z.infer<typeof topicUse> | null }

export function encodeStatusRecord(record: StatusRecord): TextRecord {
  if ('topic' in record) {
    const { topic, connector, use } = record
    const value = use && JSON.stringify({ topic: { name: topic, connector, ...use } })
    return { key: `status-topic-${topic}:connector-${connector}`, value }
  }
  const { connector, task } = parseJob(record.job)
  const key = task === CONNECTOR ? `status-connector-${connector}` : `status-task-${connector}-${task}`
  return { key, value: record.status && JSON.stringify(record.status) }
}

/** Decodes a status topic record. Throws if it is invalid. */
export function decodeStatusRecord({ key, value }: TextRecord): StatusRecord {
  const fields = JSON.parse(value ?? 'null') as { readonly topic?: unknown } | null
  const [, topic, connector = ''] = /^status-topic-([^:]+):connector-(.*)$/s.exec(key) ?? []
  if (topic !== undefined) return { topic, connector, use: fields === null ? null : topicUse.parse(fields.topic) }
  const [, kind, name] = /^status-(connector|task)-(.*)$/s.exec(key) ?? []
  if (name === undefined) throw new SyntaxError(`${key} is not a key of the status topic`)
  return {
    job: kind === 'task' ? parseTaskId(name) : jobOf(name),
    status: fields === null ? null : jobStatus.parse(fields),
  }
}
