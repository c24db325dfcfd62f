import type { StateStore } from '../state/state-store.ts'
import type { Topology } from '../topology/topology.ts'

/** The `application.server` of an instance. */
export interface HostInfo {
  /** The host of the instance's `application.server`. */
  readonly host: string
  /** The port of the instance's `application.server`. */
  readonly port: number
}

/** One partition of a store on this instance. A rebalance may close it, so look it up again after each `await`. */
export interface LocalStore {
  readonly store: StateStore
  /** The id of the task, such as `0_2` for partition 2 of subtopology 0. */
  readonly taskId: string
  /** The partition number, or -1 for a global store. */
  readonly partition: number
  /** The role of the store's task. `restoring` is an active task that is still reading its changelog. */
  readonly role: 'active' | 'restoring' | 'standby' | 'global'
  /** The offset of the last processed record of each input partition. Empty for a standby or restoring task. */
  readonly position: readonly { readonly topic: string; readonly partition: number; readonly offset: number }[]
}

/** The tasks of an instance that has an `application.server`, as of the last rebalance. */
export interface HostPartitions {
  readonly host: HostInfo
  /** The input partitions of its active tasks. */
  readonly active: readonly {
    /** The name of the topic. */
    readonly topic: string
    /** The number of the partition, counted from 0. */
    readonly partition: number
  }[]
  /** The input partitions of its standby tasks. */
  readonly standby: readonly { readonly topic: string; readonly partition: number }[]
}

/** The parts of a running instance that interactive queries need. */
export interface InstanceView {
  readonly applicationId: string
  readonly topology: Topology
  readonly state: 'created' | 'rebalancing' | 'running' | 'stopping' | 'stopped' | 'failed'
  readonly host: HostInfo | undefined
  /** True until the application is known to have caught up once. Its stores may then have only a part of the input. */
  readonly isCatchingUp?: boolean
  /** True while a stopping instance waits for its calls. It still owns its tasks, so no other instance can answer for them. */
  readonly isFinishingCalls?: boolean
  /** `onlyPartition` leaves out the other partitions of a store that is not global. */
  localStores(name: string, onlyPartition?: number): LocalStore[]
  hosts(): readonly HostPartitions[]
  /** Returns the full input topic names and the task count of a store's subtopology. Undefined for global stores. */
  inputOf(store: string): { readonly topics: readonly string[]; readonly partitionCount: number } | undefined
  /** Calls the listener whenever local stores or hosts change. Returns a function that removes it. */
  onChange(listener: () => void): () => void
}
