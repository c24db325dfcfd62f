import { pushAll } from '@ottla/platform'
import type { TopologyNode } from './topology-node.ts'
import type { TopologyParts } from './topology-parts.ts'

/** A set of nodes connected by edges or shared stores. It runs as one task per input partition. */
export interface Subtopology {
  readonly id: number
  /** The nodes in the order in which they were added. */
  readonly nodes: readonly TopologyNode[]
  /** True if the subtopology fills a global store. It then has no tasks. */
  readonly isGlobal: boolean
}

export function subtopologiesOf(topology: TopologyParts): Subtopology[] {
  const groups = new Map<string, { nodes: TopologyNode[] }>()
  const join = (first: string, second: string) => {
    const into = groups.get(first)!
    const from = groups.get(second)!
    if (into === from) return
    pushAll(into.nodes, from.nodes)
    for (const { name } of from.nodes) groups.set(name, into)
  }
  for (const node of topology.nodes.values()) {
    groups.set(node.name, { nodes: [node] })
    if (node.kind !== 'source') for (const parent of node.parents) join(parent, node.name)
  }
  const globals = new Set<string>()
  for (const { users, isGlobal } of topology.stores.values()) {
    const [first, ...others] = users
    if (first === undefined) continue
    if (isGlobal) globals.add(first)
    for (const user of others) join(first, user)
  }
  const order = new Map([...topology.nodes.keys()].map((name, index) => [name, index]))
  return [...new Set([...topology.nodes.keys()].map((name) => groups.get(name)!))].map(({ nodes }, id) => ({
    id,
    nodes: nodes.sort((a, b) => order.get(a.name)! - order.get(b.name)!),
    isGlobal: nodes.some(({ name }) => globals.has(name)),
  }))
}
