import type { StoreBuilder } from '../state/store-builder.ts'
import type { TopologyNode } from './topology-node.ts'

/** A topic that the application makes and uses alone. */
export interface InternalTopic {
  /** Without the application's id. */
  readonly name: string
  readonly partitionCount: number | undefined
}

export interface StoreEntry {
  readonly builder: StoreBuilder
  /** The processors that may use it. */
  readonly users: Set<string>
  /** A topic of the program that serves as the changelog. */
  sourceTopic: string | undefined
  readonly isGlobal: boolean
}

/** What a topology is made of, for those who read it. */
export interface TopologyParts {
  readonly connectedStores?: ReadonlyMap<string, readonly string[]>
  readonly nodes: ReadonlyMap<string, TopologyNode>
  readonly stores: ReadonlyMap<string, StoreEntry>
  readonly internalTopics: ReadonlyMap<string, InternalTopic>
}
