import type { MaybePromise } from '../maybe-promise.ts'
import type { Cancellable, Schedule } from '../processor.ts'
import type { RecordMetadata, StreamRecord } from '../record.ts'
import type { RecordContext, StateStore } from '../state/state-store.ts'
import type { EventTime } from './event-time.ts'
import type { RecordOutcomes } from './record-outcomes.ts'
import type { TaskSettings } from './settings.ts'
import type { RecordToProcess, SinkTopic, TaskHost } from './task-host.ts'

/** The interface through which running processors, sources and sinks use their task. */
export interface TaskWork {
  readonly id: string
  readonly host: TaskHost
  readonly settings: TaskSettings
  readonly globalStores: ReadonlyMap<string, StateStore>
  /** The record that the current topology node is processing. */
  current: StreamRecord<unknown, unknown> | undefined
  readonly record: RecordContext
  readonly recordWithoutSource: RecordContext
  readonly metadata: RecordMetadata | undefined
  readonly time: EventTime
  readonly outcomes: RecordOutcomes
  /** The input record or the delayed update that the steps are working on, if any. */
  readonly subject: object | undefined
  /** The serialized input record, or undefined in a punctuation. */
  readonly sourceRecord: RecordToProcess | undefined
  readonly sinkTopics: SinkTopic[]
  /** Numbers that are committed with the task's offsets, by name. */
  readonly processorMetadata: Map<string, number>
  readonly shared: Map<object, unknown>
  /** Callbacks that run once at the next commit, after the caches have flushed. */
  readonly beforeCommit: (() => MaybePromise<void>)[]
  droppedCount: number
  /** The number of records that were skipped as late. */
  lateCount: number
  isCommitRequested: boolean
  topicName(name: string): string
  isInternalTopic(fullName: string): boolean
  runFor(record: RecordContext, act: () => MaybePromise<void>): MaybePromise<void>
  waitFor(work: Promise<void>): void
  schedule(step: string, schedule: Schedule, punctuate: (timestamp: number) => MaybePromise<void>): Cancellable
  /** Passes an error to the processing exception handler. Returns if the record is skipped, and throws otherwise. */
  failed(step: string, error: unknown, isAsynchronous?: boolean): void
  /** Like `failed`, for an input record that cannot be deserialized. */
  notRead(step: string, source: RecordToProcess, error: unknown): undefined
  /** Like `failed`, for an input record whose timestamp extractor has thrown. */
  notTimed(step: string, source: RecordToProcess, error: unknown): void
  /** Like `failed`, for a result that cannot be serialized. */
  notWritten(step: string, topic: string, error: unknown): void
  /** Like `failed`, for a result that the producer or a broker has rejected. */
  rejected(target: SinkTopic, source: RecordToProcess | undefined, error: unknown): void
}
