import type { Serde } from '@ottla/client'
import type { Graph } from '../graph/graph.ts'
import type { GraphNode } from '../graph/graph-node.ts'
import type { TableOperator } from '../operators/table-operator.ts'
import type { TableView } from '../operators/table-view.ts'

/** The build-time state of a table. */
export interface TablePart<K, V> {
  readonly graph: Graph
  readonly node: GraphNode
  readonly key: Serde<K> | undefined
  readonly value: Serde<V> | undefined
  readonly sources: ReadonlySet<string>
  readonly operator: TableOperator<K, V>
  /** The name for interactive queries, or undefined if the table has no named store. */
  readonly store: string | undefined
  /** How long after a window's end its value may still change. Undefined for tables without windows. */
  readonly graceMs?: number | undefined
  /** The history retention of a versioned table. Undefined for other tables. */
  readonly historyMs?: number | undefined
}

/** The build-time state of a table grouped by a new key. */
export interface GroupedTablePart<K, V> {
  readonly graph: Graph
  readonly node: GraphNode
  readonly key: Serde<K> | undefined
  readonly value: Serde<V> | undefined
  /** The name of the repartition topic, if the user chose one. */
  readonly name: string | undefined
}

/** The build-time state of a global table. */
export interface GlobalTablePart<K, V> {
  readonly graph: Graph
  readonly key: Serde<K> | undefined
  readonly value: Serde<V> | undefined
  readonly view: TableView<K, V>
  readonly store: string | undefined
}
