import { pushAll } from '@ottla/platform'
import { type DefaultSerdes, type StoreDefaults, Topology } from '../topology/topology.ts'
import { GraphNode } from './graph-node.ts'
import { mergeRepartitions } from './merge-repartitions.ts'
import { mergeSelfJoins } from './merge-self-joins.ts'
import { mergeSources } from './merge-sources.ts'
import { StepNames } from './step-names.ts'

/** A value of Kafka's `topology.optimization` setting. */
export type Optimization = 'reuse.ktable.source.topics' | 'merge.repartition.topics' | 'single.store.self.join'

/** The logical graph that the DSL calls build, before optimization. */
export class Graph extends StepNames {
  readonly root: GraphNode = new GraphNode('', () => {})
  readonly optimizations: ReadonlySet<Optimization>
  #order = 0
  readonly #merged = new Map<string, string>()
  readonly #copartitioned: ReadonlySet<string>[] = []

  constructor(optimizations: ReadonlySet<Optimization>) {
    super()
    this.optimizations = optimizations
  }

  add(parents: readonly GraphNode[], node: GraphNode): GraphNode {
    node.order = this.#order++
    for (const parent of parents) parent.addChild(node)
    return node
  }

  /** Records source nodes whose topics must have the same number of partitions. */
  copartition(...groups: readonly ReadonlySet<string>[]): void {
    this.#copartitioned.push(new Set(groups.flatMap((sources) => [...sources])))
  }

  /**
   * Optimizes the graph and converts it to a topology. Nodes are added in creation order, each after all of its
   * parents.
   */
  toTopology(defaults: DefaultSerdes, storeDefaults: StoreDefaults): Topology {
    mergeSources(this.root, this.#merged)
    if (this.optimizations.has('merge.repartition.topics')) mergeRepartitions(this.root, this.#merged, defaults)
    const topology = new Topology(defaults, storeDefaults)
    for (const [name, merged] of this.#merged) topology.mergedSources.set(name, merged)
    if (this.optimizations.has('single.store.self.join')) mergeSelfJoins(this.root, topology)
    const written = new Set<GraphNode>([this.root])
    const waiting = [...this.root.children]
    while (waiting.length > 0) {
      waiting.sort((a, b) => a.order - b.order)
      const node = waiting.shift()!
      if (written.has(node)) continue
      // The node is queued again when its last parent has been added.
      if (!node.parents.every((parent) => written.has(parent))) continue
      node.write(topology)
      written.add(node)
      pushAll(waiting, node.children)
    }
    pushAll(
      topology.copartitioned,
      this.#copartitioned.map((sources) => [...sources]),
    )
    return topology
  }
}
