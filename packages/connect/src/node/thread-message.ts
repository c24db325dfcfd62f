/**
 * The data that the Connect worker passes to a task's thread. Records never cross threads, because the thread has its
 * own Kafka connections.
 */
import type { FailureClass, LogFields, LogLevel } from '@ottla/platform'
import type { TaskHost, TaskSpec } from '../runtime/task.ts'

export interface ThreadData {
  readonly spec: TaskSpec
  readonly counters: SharedArrayBuffer
  /** The log levels that were enabled when the task started. */
  readonly levels: readonly LogLevel[]
}

export type ToThread =
  | { readonly type: 'pause'; readonly isPaused: boolean }
  | { readonly type: 'stop' }
  | {
      readonly type: 'reply'
      readonly id: number
      readonly result?: unknown
      readonly error?: string
      readonly failureClass?: FailureClass
    }

export type FromThread =
  /** A call without an ID expects no reply. */
  | { readonly type: 'call'; readonly id?: number; readonly method: keyof TaskHost; readonly argument: unknown }
  | { readonly type: 'log'; readonly level: LogLevel; readonly fields: LogFields; readonly message: string }
  | { readonly type: 'ended'; readonly trace?: string }
