import type { Subtopology } from '../../topology/subtopologies.ts'
import type { Topology } from '../../topology/topology.ts'
import type { TopologyNode } from '../../topology/topology-node.ts'
import type { TopicPlanner } from '../topic-plan.ts'

/** Everything that a record passes before it reaches a repartition topic. */
export interface Upstream {
  readonly subtopologyIds: ReadonlySet<number>
  /** The repartition topics, including the one that the record reaches. */
  readonly topics: ReadonlySet<string>
}

/** Describes how the repartition topics of a topology connect its subtopologies. */
export class RepartitionGraph {
  readonly #planner: TopicPlanner
  readonly #writers = new Map<string, Subtopology[]>()
  readonly #upstreams = new Map<string, Upstream>()
  /** The nodes that edges connect to a repartition topic. Nodes that only share a store with them are not included. */
  readonly #connected = new Set<string>()

  constructor(topology: Topology, planner: TopicPlanner) {
    this.#planner = planner
    const repartitionsOf = (node: TopologyNode): string[] => {
      const named = node.kind === 'sink' ? [node.topic] : node.kind === 'source' ? [node.topics].flat() : []
      return named.flatMap((name) =>
        typeof name === 'string' && topology.internalTopics.has(name) ? planner.sources.fullName(name) : [],
      )
    }
    const reads = new Map<Subtopology, string[]>()
    for (const subtopology of planner.subtopologies) {
      const { nodes } = subtopology
      reads.set(subtopology, nodes.filter(({ kind }) => kind === 'source').flatMap(repartitionsOf))
      for (const topic of nodes.filter(({ kind }) => kind === 'sink').flatMap(repartitionsOf))
        this.#writers.set(topic, [...(this.#writers.get(topic) ?? []), subtopology])
      for (const node of nodes) if (repartitionsOf(node).length > 0) this.#connected.add(node.name)
    }
    // Iterating over a set also visits the entries that the loop adds.
    for (const name of this.#connected) {
      for (const node of topology.nodes.values()) {
        if (node.kind === 'source') continue
        if (node.name === name) for (const parent of node.parents) this.#connected.add(parent)
        else if (node.parents.includes(name)) this.#connected.add(node.name)
      }
    }
    for (const topic of this.#writers.keys()) {
      const upstream = { subtopologyIds: new Set<number>(), topics: new Set([topic]) }
      for (const passed of upstream.topics) {
        for (const writer of this.#writers.get(passed) ?? []) {
          upstream.subtopologyIds.add(writer.id)
          for (const read of reads.get(writer)!) upstream.topics.add(read)
        }
      }
      const isCycle = [...reads].some(([{ id }, read]) => read.includes(topic) && upstream.subtopologyIds.has(id))
      if (!isCycle) this.#upstreams.set(topic, upstream)
    }
  }

  writesRepartition(subtopologyId: number): boolean {
    return [...this.#writers.values()].flat().some(({ id }) => id === subtopologyId)
  }

  /**
   * Returns undefined for an ordinary topic, and for a repartition topic that its reader feeds, as in a foreign-key
   * join. A task that waited for such a topic would need a round trip to the broker for every record.
   */
  upstreamOf(topic: string): Upstream | undefined {
    return this.#upstreams.get(topic)
  }

  /** Returns false for a topic whose records never meet repartitioned ones, such as the table of a stream-table join. */
  isConnected(topic: string): boolean {
    const node = this.#planner.sources.nodeOf(topic)
    return node !== undefined && this.#connected.has(node.name)
  }
}
