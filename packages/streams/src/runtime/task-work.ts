import type { MaybePromise } from '../maybe-promise.ts'
import type { StreamClock } from '../operators/operator.ts'
import type { Cancellable, Schedule } from '../processor.ts'
import type { RecordMetadata, StreamRecord } from '../record.ts'
import type { RecordContext, StateStore } from '../state/state-store.ts'
import type { TaskSettings } from './settings.ts'
import type { RecordToProcess, SinkTopic, TaskHost } from './task-host.ts'

/** What the steps of a task know of it. */
export interface TaskWork {
  readonly id: string
  readonly host: TaskHost
  readonly settings: TaskSettings
  readonly globalStores: ReadonlyMap<string, StateStore>
  /** The record that the step works on that has its turn. */
  current: StreamRecord<unknown, unknown> | undefined
  readonly record: RecordContext
  readonly recordWithoutSource: RecordContext
  readonly metadata: RecordMetadata | undefined
  readonly streamTime: number
  /** The input record with its bytes; undefined in punctuations. */
  readonly sourceRecord: RecordToProcess | undefined
  readonly sinkTopics: SinkTopic[]
  /** Numbers that are committed with the task's offsets, by name. */
  readonly processorMetadata: Map<string, number>
  readonly shared: Map<object, unknown>
  /** Runs once at the next commit, after the caches have flushed. */
  readonly beforeCommit: (() => MaybePromise<void>)[]
  droppedCount: number
  isCommitRequested: boolean
  topicName(name: string): string
  isInternalTopic(fullName: string): boolean
  streamClock(name: string, lowerBound: number): StreamClock
  runFor(record: RecordContext, act: () => MaybePromise<void>): MaybePromise<void>
  waitFor(work: Promise<void>): void
  schedule(step: string, schedule: Schedule, punctuate: (timestamp: number) => MaybePromise<void>): Cancellable
  /** Asks the application what a failure means; returns if the work goes on without that record. */
  failed(step: string, error: unknown): void
  /** As `failed`, for a record whose bytes the serde does not read. */
  notRead(step: string, source: RecordToProcess, error: unknown): undefined
  /** As `failed`, for a result that the serde has no bytes for. */
  notWritten(step: string, topic: string, error: unknown): void
  /** As `failed`, for a result that the producer or a broker has refused. */
  refused(target: SinkTopic, source: RecordToProcess | undefined, error: unknown): void
}
