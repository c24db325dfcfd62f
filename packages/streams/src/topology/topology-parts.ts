import type { StoreBuilder } from '../state/store-builder.ts'
import type { TopologyNode } from './topology-node.ts'

/** An internal topic that the application creates for itself, such as a repartition topic. */
export interface InternalTopic {
  /** The topic name without the application id prefix. */
  readonly name: string
  /** The number of partitions, or `undefined` to take it from the topics before it. */
  readonly partitionCount: number | undefined
}

export interface StoreEntry {
  /** Creates the store for a task. */
  readonly builder: StoreBuilder
  /** The processors connected to the store. */
  readonly users: Set<string>
  /** The input topic that serves as the store's changelog, if any. */
  sourceTopic: string | undefined
  /** Whether every instance has all of the store's entries. */
  readonly isGlobal: boolean
}

/** A read-only view of a topology's nodes, stores and internal topics. */
export interface TopologyParts {
  readonly connectedStores?: ReadonlyMap<string, readonly string[]>
  readonly nodes: ReadonlyMap<string, TopologyNode>
  readonly stores: ReadonlyMap<string, StoreEntry>
  readonly internalTopics: ReadonlyMap<string, InternalTopic>
}
