import type { Serde } from '@ottla/client'
import type { Topology } from '../topology/topology.ts'
import type { OffsetReset, TimestampExtractor } from '../topology/topology-node.ts'

export interface SourceTraits {
  readonly topics: readonly string[] | RegExp
  readonly reset: OffsetReset | undefined
  readonly timestamps: TimestampExtractor | undefined
  readonly isTable: boolean
  readonly skipsTombstones?: boolean
  /** The key and value serdes of a stream, as the user gave them. */
  readonly serdes?: readonly unknown[]
}

export interface RepartitionTraits {
  /** The topic name, including the `-repartition` suffix. */
  readonly topic: string
  readonly key: Serde<unknown> | undefined
  readonly value: Serde<unknown> | undefined
  /** Whether the optimizer may merge this repartition with others. False for explicit `repartition()` calls. */
  readonly canMerge: boolean
}

export interface NodeTraits {
  readonly changesKey?: boolean
  readonly changesValue?: boolean
  /** True if the node sees only its current record, so that it can run ahead of the stores for a call. */
  readonly isStateless?: boolean
  /**
   * True for a stream-stream join. The node's parents write the join's two window stores. The self-join optimization
   * removes the right store.
   */
  readonly joinsStreams?: boolean
  /** Set for a join with a global table. It changes the value, but as in Kafka a repartition may move in front of it. */
  readonly globalJoin?: { readonly input: Serde<unknown> | undefined }
  readonly source?: SourceTraits
  readonly repartition?: RepartitionTraits
  /** True if the node handles records with a null key, so upstream repartitions must not drop them. */
  readonly acceptsNullKeys?: boolean
}

/** Adds the processors, sources and sinks of a graph node to the topology. */
export type WriteStep = (topology: Topology, parents: readonly string[], node: GraphNode) => void

/**
 * A node of the logical graph that the DSL builds. The optimizer may move, merge or replace it before the topology is
 * created.
 */
export class GraphNode {
  /** The name of the topology node that this node's children use as their parent. */
  readonly name: string
  readonly parents: GraphNode[] = []
  readonly children: GraphNode[] = []
  readonly traits: NodeTraits
  /** The creation order, which determines when the node is added to the topology. */
  order = -1
  readonly #write: WriteStep

  constructor(name: string, write: WriteStep, traits: NodeTraits = {}) {
    this.name = name
    this.#write = write
    this.traits = traits
  }

  addChild(child: GraphNode): void {
    if (this.children.includes(child)) return
    this.children.push(child)
    child.parents.push(this)
  }

  removeChild(child: GraphNode): void {
    const index = this.children.indexOf(child)
    if (index < 0) return
    this.children.splice(index, 1)
    child.parents.splice(child.parents.indexOf(this), 1)
  }

  hasBehind(wanted: (traits: NodeTraits) => boolean | undefined): boolean {
    return this.children.some((child) => wanted(child.traits) || child.hasBehind(wanted))
  }

  write(topology: Topology): void {
    const parents = this.parents.map(({ name }) => name).filter((name) => name !== '')
    this.#write(topology, parents, this)
  }
}
