import type { Topology } from '../../topology/topology.ts'
import type { TopologyNode } from '../../topology/topology-node.ts'
import type { TopicPlanner } from '../topic-plan.ts'

/** Some nodes with all of their ancestors in the same subtopology. The table of a stream-table join is no ancestor. */
export type Lineage = readonly TopologyNode[]

/** The paths on which records reach the windows, joins and versioned tables of one subtopology. */
export interface TimePaths {
  /** The lineage of the nodes that keep state by time. */
  readonly own: Lineage
  /** For each of these nodes, by its name, the lineage of all nodes with which it shares such a store. */
  readonly steps: ReadonlyMap<string, Lineage>
  /** The lineage of the sinks of each repartition topic on the paths. A topic comes after those that feed it. */
  readonly writers: ReadonlyMap<string, Lineage>
  /** True if results of these nodes reach other such nodes through a repartition topic, or from an outer join. */
  readonly isAwaited: boolean
  /**
   * The nodes that read the source topics of these paths, and of the paths that await their results. An idle partition
   * takes its time from all of them. Otherwise its held results would stop a later window that has other sources too.
   */
  readonly origins: Lineage
  /** True if a writer comes after another such node, whose results are not in time order. */
  readonly hasTimedWriters: boolean
}

/** Returns the paths of the subtopologies that keep state by time, by their ids. */
export function findTimePaths(topology: Topology, { subtopologies, sources }: TopicPlanner): Map<number, TimePaths> {
  const nodes = [...topology.nodes.values()]
  const storeUsers = [...topology.stores.values()]
    .filter(({ builder }) => builder.queryable !== undefined && builder.queryable.kind !== 'keyValue')
    .map(({ users }) => [...users])
  const timed = new Set(storeUsers.flat())
  const lineageOf = (last: readonly TopologyNode[]): Lineage => {
    // Iterating over a set also visits the entries that the loop adds.
    const found = new Set(last)
    for (const node of found)
      if (node.kind !== 'source') for (const name of node.parents) found.add(topology.nodes.get(name)!)
    return [...found]
  }
  const paths = subtopologies.flatMap(({ id, nodes: members }) => {
    const keepers = members.filter(({ name }) => timed.has(name))
    const own = lineageOf(keepers)
    const steps = new Map(
      keepers.map(({ name }) => {
        const sharing = storeUsers.filter((users) => users.includes(name)).flat()
        return [name, lineageOf(keepers.filter((node) => sharing.includes(node.name)))]
      }),
    )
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
    return own.length === 0 ? [] : [{ id, own, steps, writers }]
  })
  const isOrigin = (node: TopologyNode) =>
    node.kind === 'source' && !sources.of([node], new Map()).some((topic) => sources.isRepartition(topic))
  const delaying = [...topology.stores.values()].flatMap(({ builder, users }) =>
    builder.delaysRecords ? [...users] : [],
  )
  const followsDelay = (node: TopologyNode) =>
    node.kind !== 'source' && node.parents.some((name) => delaying.includes(name))
  const timedWritersOf = ({ writers }: Pick<TimePaths, 'writers'>) =>
    [...writers.values()].flat().filter(({ name }) => timed.has(name))
  return new Map(
    paths.map(({ id, ...path }) => {
      const awaiting = paths.filter((other) => timedWritersOf(other).some((node) => path.own.includes(node)))
      const origins = [path, ...awaiting]
        .flatMap(({ own, writers }) => [own, ...writers.values()].flat())
        .filter(isOrigin)
      return [
        id,
        {
          ...path,
          origins,
          hasTimedWriters: timedWritersOf(path).length > 0,
          isAwaited: awaiting.length > 0 || path.own.some(followsDelay),
        },
      ]
    }),
  )
}
