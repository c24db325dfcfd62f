/** The interface between a worker and one of its tasks. All of its data can be sent to another thread. */

import type { Logger } from '@ottla/platform'
import type { Gap, GapEntry, GapPolicy } from '@ottla/platform/gaps'
import type { Properties } from '../config/config-def.ts'
import type { PlaceOffset, RepairedGaps, SourceContext } from '../define/connector.ts'
import type { SourcePosition } from '../record.ts'
import type { NoteChanges, NoteKind } from '../storage/connector-notes.ts'
import type { OffsetRecords } from '../storage/connector-offsets.ts'
import type { Diagnosis, LoginScope } from './outage-policy.ts'
import type { TaskCounters } from './task-counters.ts'
import type { Wait } from './task-waits.ts'

/** Everything needed to start a task. Config provider references are already resolved in all settings. */
export interface TaskSpec {
  readonly connectorName: string
  readonly taskId: number
  readonly worker: Properties
  readonly connection: Properties | undefined
  readonly connector: Properties
  readonly task: Properties
  /** Set for an exactly-once source. */
  readonly transactionalId: string | undefined
  /** Secret values that must be redacted from logs and statuses. */
  readonly secrets: readonly string[]
  /** The connector's gaps at the task's start. */
  readonly gaps: readonly GapEntry[]
}

/** The services that a worker provides to a task. */
export interface TaskHost {
  started(): void
  usedTopic(topic: string): void
  reportWait(wait: Wait | null): void
  noteDeadLetter(reason: string): void
  /** Called once in a run for each scope, when a success proves that its logins work. */
  loggedIn(scope: LoginScope): void
  /** Called before the task ends with this failure. */
  failing(failure: Diagnosis): void
  /** Resolves when the gap is stored, and never rejects. With `stop`, the task is about to fail. */
  reportGap(report: { readonly gap: Gap; readonly policy: GapPolicy }): Promise<void>
  closeGaps(repaired: RepairedGaps): Promise<void>
  listGapsOf: NonNullable<SourceContext['listGapsOf']>
  /** Returns the notes of the task's connector. They may be a few seconds old, unless `isFresh` is set. */
  readNotes(wanted: { readonly kind: NoteKind; readonly isFresh?: boolean }): Promise<ReadonlyMap<string, unknown>>
  storeNotes(notes: { readonly kind: NoteKind; readonly changes: NoteChanges }): Promise<void>
  /** Notes are in the worker's offset store, and belong to no connector. */
  readNote(key: SourcePosition): Promise<SourcePosition | null>
  storeNote(note: PlaceOffset): Promise<void>
  readOffset(partition: SourcePosition): Promise<SourcePosition | null>
  storeOffsets(offsets: readonly PlaceOffset[]): Promise<void>
  /** Returns the records that the task must write in its transaction to store these offsets. */
  prepareOffsets(offsets: readonly PlaceOffset[]): Promise<OffsetRecords>
  committedOffsets(offsets: readonly PlaceOffset[]): void
  /** Rejects if the task has been replaced since it was launched. */
  checkCurrent(): Promise<void>
}

export interface TaskLaunch {
  readonly spec: TaskSpec
  readonly host: TaskHost
  readonly counters: TaskCounters
  readonly logger: Logger
}

/** The worker's handle for controlling a running task. */
export interface TaskHandle {
  /** Settles when the task ends. Rejects with the error that failed the task. */
  readonly ended: Promise<void>
  setPaused(isPaused: boolean): void
  /** Asks the task to commit and end. */
  stop(): void
  /** Disconnects the task from Kafka, regardless of what its code is doing. */
  kill(): Promise<void>
}
