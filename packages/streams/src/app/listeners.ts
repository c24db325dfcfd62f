import type { Gap, GapPolicy } from '@ottla/platform/gaps'
import type { InstanceView } from '../runtime/instance-view.ts'

/**
 * The state of an instance:
 *
 * - `created`: `start` has not been called
 * - `rebalancing`: a thread is waiting for its assignment or restoring an active task
 * - `running`: every thread is processing all of its active tasks
 * - `stopping`, `stopped`: `close` was called
 * - `failed`: an error has stopped the instance
 */
export type StreamsState = InstanceView['state']

/** The reaction to a failed thread: replace the thread, stop this instance, or stop all instances. */
export type ThreadFailureResponse = 'replace-thread' | 'shutdown-client' | 'shutdown-application'

/** The restore progress of one store from one changelog partition. */
export interface RestoreEvent {
  /** The phase. `suspended` means that the task has moved away or changed its role. A standby never reaches `end`. */
  readonly kind: 'start' | 'batch' | 'end' | 'suspended'
  /** The id of the task, such as `0_2` for partition 2 of subtopology 0. */
  readonly taskId: string
  /** The name of the store. */
  readonly store: string
  /** The changelog topic of the store. */
  readonly topic: string
  /** The number of the partition, counted from 0. */
  readonly partition: number
  /** The next offset to read. */
  readonly offset: number
  /** The end offset of the changelog. */
  readonly endOffset: number
  /** The number of records restored since `start`. */
  readonly restoredCount: number
}

/** Callbacks for the state changes, failures and restoration of an instance. */
export interface StreamsListeners {
  /** Called when the state of the instance changes. */
  readonly onStateChange?: (state: StreamsState, before: StreamsState) => void
  /** Chooses the reaction to a failed thread. By default, this instance stops. */
  readonly onFailure?: (error: unknown) => ThreadFailureResponse
  /**
   * Called for each gap, after which results may differ from the input. A returned choice overrides `task.on.gap`, which
   * lets an application pass one gap.
   */
  // biome-ignore lint/suspicious/noConfusingVoidType: most callbacks return nothing
  readonly onGap?: (gap: Gap) => GapPolicy | void
  /**
   * Awaited before each commit, which fails if it rejects. A caller that stores the gaps of `onGap` thereby loses none.
   * @internal
   */
  readonly storeGaps?: () => Promise<void>
  /**
   * Called when a thread has been assigned its tasks. The thread processes nothing until it has resolved. It must not reject.
   * @internal
   */
  readonly confirmAssignment?: () => Promise<void>
  /** Reports the restore progress of active tasks. */
  readonly onRestore?: (event: RestoreEvent) => void
  /** Reports the progress of standby and warm-up tasks. */
  readonly onStandbyUpdate?: (event: RestoreEvent) => void
}

export const listenerNames: readonly (keyof StreamsListeners)[] = [
  'onStateChange',
  'onFailure',
  'onGap',
  'storeGaps',
  'confirmAssignment',
  'onRestore',
  'onStandbyUpdate',
]
