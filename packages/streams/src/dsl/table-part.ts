import type { Serde } from '@ottla/client'
import type { Graph } from '../graph/graph.ts'
import type { GraphNode } from '../graph/graph-node.ts'
import type { TableOperator } from '../operators/table-operator.ts'
import type { TableView } from '../operators/table-view.ts'

/** What the builder knows of a table. */
export interface TablePart<K, V> {
  readonly graph: Graph
  readonly node: GraphNode
  readonly key: Serde<K> | undefined
  readonly value: Serde<V> | undefined
  readonly sources: ReadonlySet<string>
  readonly operator: TableOperator<K, V>
  /** Undefined where its store has no name to ask by. */
  readonly store: string | undefined
  /** How long after the end of a window its value may still change; undefined for tables without windows. */
  readonly graceMs?: number | undefined
  /** How far back it knows what its values were; undefined if it does not. */
  readonly historyMs?: number | undefined
  /** Whether its changes come from a versioned store. If undefined, `historyMs` decides. */
  readonly isVersioned?: boolean | undefined
}

/** What the builder knows of a table that is grouped by another key. */
export interface GroupedTablePart<K, V> {
  readonly graph: Graph
  readonly node: GraphNode
  readonly key: Serde<K> | undefined
  readonly value: Serde<V> | undefined
  /** Of the topic that brings the values of a key together. */
  readonly name: string | undefined
}

/** What the builder knows of a global table. */
export interface GlobalTablePart<K, V> {
  readonly graph: Graph
  readonly key: Serde<K> | undefined
  readonly value: Serde<V> | undefined
  readonly view: TableView<K, V>
  readonly store: string | undefined
}
