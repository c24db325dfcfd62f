import type { Topology } from '../../topology/topology.ts'
import type { TopologyNode } from '../../topology/topology-node.ts'
import type { TopicPlanner } from '../topic-plan.ts'

/** Some nodes with all of their ancestors in the same subtopology. The table of a stream-table join is no ancestor. */
export type Lineage = readonly TopologyNode[]

/** The paths on which records reach the windows, joins and versioned tables of one subtopology. */
export interface TimePaths {
  /** The lineage of the nodes that keep state by time. */
  readonly own: Lineage
  /** The lineage of the sinks of each repartition topic on the paths. A topic comes after those that feed it. */
  readonly writers: ReadonlyMap<string, Lineage>
  /** True if results of these nodes reach other such nodes through a repartition topic. */
  readonly isAwaited: boolean
  /** True if a writer comes after another such node, whose results are not in time order. */
  readonly hasTimedWriters: boolean
}

/** Returns the paths of the subtopologies that keep state by time, by their ids. */
export function findTimePaths(topology: Topology, { subtopologies, sources }: TopicPlanner): Map<number, TimePaths> {
  const nodes = [...topology.nodes.values()]
  const timed = new Set(
    [...topology.stores.values()]
      .filter(({ builder }) => builder.queryable !== undefined && builder.queryable.kind !== 'keyValue')
      .flatMap(({ users }) => [...users]),
  )
  const lineageOf = (last: readonly TopologyNode[]): Lineage => {
    // Iterating over a set also visits the entries that the loop adds.
    const found = new Set(last)
    for (const node of found)
      if (node.kind !== 'source') for (const name of node.parents) found.add(topology.nodes.get(name)!)
    return [...found]
  }
  const paths = subtopologies.flatMap(({ id, nodes: members }) => {
    const own = lineageOf(members.filter(({ name }) => timed.has(name)))
    const writers = new Map<string, Lineage>()
    const visited = new Set<string>()
    const visit = (lineage: Lineage) => {
      for (const topic of sources.of(lineage, new Map())) {
        if (!sources.isRepartition(topic) || visited.has(topic)) continue
        visited.add(topic)
        const writes = (node: TopologyNode) =>
          node.kind === 'sink' && typeof node.topic === 'string' && sources.fullName(node.topic) === topic
        const writer = lineageOf(nodes.filter(writes))
        visit(writer)
        writers.set(topic, writer)
      }
    }
    visit(own)
    return own.length === 0 ? [] : [{ id, own, writers }]
  })
  const upstream = new Set(paths.flatMap(({ writers }) => [...writers.values()].flat()))
  return new Map(
    paths.map(({ id, own, writers }) => [
      id,
      {
        own,
        writers,
        hasTimedWriters: [...writers.values()].flat().some(({ name }) => timed.has(name)),
        isAwaited: own.some((node) => timed.has(node.name) && upstream.has(node)),
      },
    ]),
  )
}
