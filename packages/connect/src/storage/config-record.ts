/** The records of the config topic, as Kafka Connect writes them. */
import { z } from 'zod'
import type { Properties } from '../config/config-def.ts'
import { parseJob, parseTaskId } from './job.ts'
import type { TextRecord } from './record-log.ts'

const targetState = z.enum(['STARTED', 'PAUSED', 'STOPPED'])
export type TargetState = z.infer<typeof targetState>

export interface SessionKey {
  /** The key, base64-encoded. */
  readonly key: string
  readonly algorithm: string
  readonly createdMs: number
}

export interface RestartOptions {
  readonly includeTasks: boolean
  readonly onlyFailed: boolean
}

export type ConfigRecord =
  | { readonly type: 'connector'; readonly name: string; readonly properties: Properties | null }
  | { readonly type: 'target-state'; readonly name: string; readonly state: TargetState | null }
  | { readonly type: 'task'; readonly name: string; readonly task: number; readonly properties: Properties }
  | { readonly type: 'commit' | 'tasks-fencing'; readonly name: string; readonly count: number }
  | ({ readonly type: 'restart-connector'; readonly name: string } & RestartOptions)
  | { readonly type: 'logger-cluster'; readonly name: string; readonly level: string }
  | ({ readonly type: 'session-key' } & SessionKey)

export function encodeConfigRecord(record: ConfigRecord): TextRecord {
  const fields = fieldsOf(record)
  return { key: keyOf(record), value: fields && JSON.stringify(fields) }
}

function keyOf(record: ConfigRecord): string {
  if (record.type === 'session-key') return record.type
  return record.type === 'task' ? `task-${record.name}-${record.task}` : `${record.type}-${record.name}`
}

function fieldsOf(record: ConfigRecord): object | null {
  switch (record.type) {
    case 'connector':
    case 'task':
      return record.properties && { properties: record.properties }
    case 'target-state':
      // Workers from before KIP-875 read only `state`, and do not know STOPPED.
      return record.state && { state: record.state === 'STOPPED' ? 'PAUSED' : record.state, 'state.v2': record.state }
    case 'commit':
      return { tasks: record.count }
    case 'tasks-fencing':
      return { 'task-count': record.count }
    case 'restart-connector':
      return { 'include-tasks': record.includeTasks, 'only-failed': record.onlyFailed }
    case 'logger-cluster':
      return { level: record.level }
    case 'session-key':
      return { key: record.key, algorithm: record.algorithm, 'creation-timestamp': record.createdMs }
  }
}

/**
 * An upper bound on a connector's task count. It limits the memory that a corrupt record or a wrong `tasks.max` can
 * make a worker allocate.
 */
export const TASK_COUNT_MAX = 100_000

const text = z.string()
const count = z.int().min(0).max(TASK_COUNT_MAX)
const timestamp = z.number()
const properties = z.record(
  text,
  text.nullable().transform((value) => value ?? undefined),
)
const KEY = /^(connector|target-state|task|commit|tasks-fencing|restart-connector|logger-cluster)-(.*)$/s

/** Decodes a config topic record. Throws if it is invalid. */
export function decodeConfigRecord({ key, value }: TextRecord): ConfigRecord {
  const fields = JSON.parse(value ?? 'null') as Readonly<Record<string, unknown>> | null
  const [, type = key, name = ''] = KEY.exec(key) ?? []
  switch (type) {
    case 'connector':
      return { type, name, properties: fields === null ? null : properties.parse(fields.properties) }
    case 'target-state':
      return { type, name, state: fields === null ? null : targetState.parse(fields['state.v2'] ?? fields.state) }
    case 'task': {
      const { connector, task } = parseJob(parseTaskId(name))
      return { type, name: connector, task, properties: properties.parse(fields?.properties) }
    }
    case 'commit':
      return { type, name, count: count.parse(fields?.tasks) }
    case 'tasks-fencing':
      return { type, name, count: count.parse(fields?.['task-count']) }
    case 'restart-connector':
      return {
        type,
        name,
        includeTasks: fields?.['include-tasks'] === true,
        onlyFailed: fields?.['only-failed'] === true,
      }
    case 'logger-cluster':
      return { type, name, level: text.parse(fields?.level) }
    case 'session-key': {
      const createdMs = timestamp.parse(fields?.['creation-timestamp'])
      return { type, key: text.parse(fields?.key), algorithm: text.parse(fields?.algorithm), createdMs }
    }
    default:
      throw new SyntaxError(`${key} is not a key of the config topic`)
  }
}
