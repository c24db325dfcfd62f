import type { Client } from '@ottla/client'
import type { HandlerWatch } from '@ottla/client/internal/user-code'
import type { Logger } from '@ottla/platform'
import type { TaskId } from '../assignment/task-id.ts'
import type { StateDirectory } from '../disk/state-directory.ts'
import type { StateStore } from '../state/state-store.ts'
import type { Topology } from '../topology/topology.ts'
import type { InstanceGaps } from './gaps.ts'
import type { StreamsListeners } from './listeners.ts'
import type { AppSettings } from './settings.ts'
import type { TimedOutTransactions } from './timed-out-transactions.ts'
import type { TopicPlanner } from './topic-plan.ts'

/** The state that all threads of a started instance share. */
export interface Instance {
  readonly processId: string
  readonly clientId: string
  readonly client: Client
  readonly logger: Logger
  readonly topology: Topology
  readonly planner: TopicPlanner
  readonly settings: AppSettings
  readonly listeners: StreamsListeners
  readonly gaps: InstanceGaps
  readonly timedOutTransactions: TimedOutTransactions
  /** Undefined for a topology without stores. */
  readonly directory: StateDirectory | undefined
  readonly globalStores: Map<string, StateStore>
  /**
   * The tasks open in any thread. A task that moves between threads opens only after the previous thread has closed it.
   */
  readonly openTasks: Set<TaskId>
  /** False until the application has first caught up, and undefined without `tracks.catch.up`. */
  hasCaughtUp: boolean | undefined
  /** Follows the calls and dead letters of all threads. */
  readonly watch: HandlerWatch
  /** Returns how long a thread that stops waits for its running calls. */
  closeTimeoutMs(): number
  isPaused(): boolean
}
