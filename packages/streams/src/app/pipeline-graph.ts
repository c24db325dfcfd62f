import type { Topology } from '../topology/topology.ts'
import type { TopologyNode } from '../topology/topology-node.ts'
import type { AppSettings } from './settings.ts'
import { SourceTopics } from './source-topics.ts'

/** Some nodes with all of their ancestors in the same subtopology. The table of a stream-table join is no ancestor. */
export type Lineage = readonly TopologyNode[]

interface Application {
  readonly applicationId: string
  readonly topology: Topology
  readonly sources: SourceTopics
}

/** The nodes of an application and of the earlier applications of its pipeline, connected by their topics. */
export class PipelineGraph {
  readonly #owners = new Map<TopologyNode, Application>()
  /** The sinks of each repartition topic, and of each topic between two applications. */
  readonly #sinks = new Map<string, TopologyNode[]>()

  constructor(own: Topology, settings: AppSettings) {
    this.#add(own, settings)
    for (const [topic, writers] of settings.pipeline?.writers ?? []) {
      this.#sinks.set(topic, [])
      for (const { applicationId, topology } of writers) this.#add(topology, { ...settings, applicationId }, topic)
    }
  }

  ownerOf(node: TopologyNode): Application {
    return this.#owners.get(node)!
  }

  hasWriters(topic: string): boolean {
    return this.#sinks.has(topic)
  }

  /** Returns whether a node reads topics that any producer may write, rather than a repartition topic. */
  isOrigin(node: TopologyNode): boolean {
    const { sources } = this.ownerOf(node)
    return node.kind === 'source' && !sources.of([node], new Map()).some((topic) => sources.isRepartition(topic))
  }

  lineageOf(last: readonly TopologyNode[]): Lineage {
    // Iterating over a set also visits the entries that the loop adds.
    const found = new Set(last)
    for (const node of found)
      if (node.kind !== 'source')
        for (const name of node.parents) found.add(this.ownerOf(node).topology.nodes.get(name)!)
    return [...found]
  }

  /** Returns the lineage of the sinks of each topic before some nodes. A topic comes after those that feed it. */
  findWriters(readers: Lineage): Map<string, Lineage> {
    const writers = new Map<string, Lineage>()
    const visited = new Set<string>()
    const visit = (lineage: Lineage) => {
      for (const topic of lineage.flatMap((node) => this.ownerOf(node).sources.of([node], new Map()))) {
        const sinks = this.#sinks.get(topic)
        if (sinks === undefined || visited.has(topic)) continue
        visited.add(topic)
        const writer = this.lineageOf(sinks)
        visit(writer)
        writers.set(topic, writer)
      }
    }
    visit(readers)
    return writers
  }

  #add(topology: Topology, settings: AppSettings, output?: string): void {
    const sources = new SourceTopics(topology, settings)
    for (const node of topology.nodes.values()) {
      this.#owners.set(node, { applicationId: settings.applicationId, topology, sources })
      if (node.kind !== 'sink' || typeof node.topic !== 'string') continue
      const topic = sources.fullName(node.topic)
      if (topic === output || sources.isRepartition(topic))
        this.#sinks.set(topic, [...(this.#sinks.get(topic) ?? []), node])
    }
  }
}
