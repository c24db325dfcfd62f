import { javaHashCode } from '@ottla/protocol'
import { RedBlackTree } from './red-black-tree.ts'
import { type Subtopology, subtopologiesOf } from './subtopologies.ts'
import type { TopologyNode } from './topology-node.ts'
import type { TopologyParts } from './topology-parts.ts'

interface DescribedNode {
  readonly node: TopologyNode
  readonly parents: RedBlackTree<DescribedNode>
  readonly children: RedBlackTree<DescribedNode>
  /** The size of the node's subtree: one plus the sizes of its children. */
  size: number
}

/**
 * Formats a topology exactly as Kafka's `Topology.describe()` does, including whitespace, because tools compare and
 * parse that output.
 */
export function describeTopology(topology: TopologyParts): string {
  let text = 'Topologies:\n '
  for (const subtopology of subtopologiesOf(topology)) {
    const { id, isGlobal } = subtopology
    text += `  Sub-topology: ${id}${isGlobal ? ' for global store (will not generate tasks)' : ''}\n`
    for (const node of connectedNodes(subtopology).sort(compareNodes)) text += describeNode(node, topology)
    if (!isGlobal) text += '\n'
  }
  return text
}

/** Builds the description that a member of a streams group sends to its coordinator. */
export function describeForGroup(topology: TopologyParts, fullName: (topic: string) => string) {
  const nodesOf = (subtopology: Subtopology) =>
    connectedNodes(subtopology)
      .sort(compareNodes)
      .map(({ node, children }) => ({
        name: node.name,
        nodeType: { source: 1, processor: 2, sink: 3 }[node.kind],
        sourceTopics: node.kind === 'source' && !(node.topics instanceof RegExp) ? node.topics.map(fullName) : [],
        sinkTopic: node.kind === 'sink' && typeof node.topic === 'string' ? fullName(node.topic) : null,
        stores: storesOf(node, topology),
        successors: children.toArray().map((child) => child.node.name),
      }))
  const all = subtopologiesOf(topology)
  return {
    subtopologies: all
      .filter(({ isGlobal }) => !isGlobal)
      .map((one) => ({ subtopologyId: `${one.id}`, nodes: nodesOf(one) })),
    globalStores: all
      .filter(({ isGlobal }) => isGlobal)
      .map(nodesOf)
      .map(([source, processor]) => ({ source: source!, processor: processor! })),
  }
}

function storesOf({ name }: TopologyNode, topology: TopologyParts): string[] {
  const stores = [...topology.stores].filter(([, { users }]) => users.has(name)).map(([store]) => store)
  // Store names that fall into the same bucket of Java's hash set are listed in the order in which the stores were
  // connected.
  return inHashOrder([...new Set([...(topology.connectedStores?.get(name) ?? []), ...stores])])
}

function describeNode({ node, parents, children }: DescribedNode, topology: TopologyParts): string {
  const names = (nodes: RedBlackTree<DescribedNode>) =>
    nodes
      .toArray()
      .map((other) => other.node.name)
      .join(', ') || 'none'
  const behind = `      --> ${names(children)}\n`
  const before = `      <-- ${names(parents)}\n`
  switch (node.kind) {
    case 'source': {
      const topics = node.topics instanceof RegExp ? node.topics.source : `[${node.topics.join(', ')}]`
      return `    Source: ${node.name} (topics: ${topics})\n${behind}`
    }
    case 'processor':
      return `    Processor: ${node.name} (stores: [${storesOf(node, topology).join(', ')}])\n${behind}${before}`
    case 'sink': {
      const topic =
        typeof node.topic === 'string' ? `topic: ${node.topic}` : `extractor class: ${node.topic.name || 'function'}`
      return `    Sink: ${node.name} (${topic})\n${before}`
    }
  }
}

/**
 * Links the nodes to their parents and children as Java does, because that determines the order of the names after
 * `-->` and `<--` in the topology description. Nodes are visited in the order of Java's `HashMap`. Each is inserted
 * into sorted sets of parents and children, which are ordered by the subtree sizes known at that moment.
 */
function connectedNodes({ nodes }: Subtopology): DescribedNode[] {
  const byName = new Map<string, DescribedNode>()
  const newSet = () => new RedBlackTree(compareNodes)
  for (const node of nodes) byName.set(node.name, { node, parents: newSet(), children: newSet(), size: 1 })
  const grow = (node: DescribedNode, by: number) => {
    node.size += by
    for (const parent of node.parents.toArray()) grow(parent, by)
  }
  const visited = inHashOrder(nodes.map(({ name }) => name)).map((name) => byName.get(name)!)
  for (const described of visited) {
    const { node } = described
    if (node.kind === 'source') continue
    for (const name of node.parents) {
      const parent = byName.get(name)!
      described.parents.add(parent)
      parent.children.add(described)
      grow(parent, described.size)
    }
  }
  return visited
}

function compareNodes(a: DescribedNode, b: DescribedNode): number {
  return b.size - a.size || (a.node.name < b.node.name ? -1 : 1)
}

/** Sorts names in the iteration order of Java's `HashMap`. */
function inHashOrder(names: readonly string[]): string[] {
  let buckets = 16
  while (names.length > buckets * 0.75) buckets *= 2
  const bucketOf = (name: string) => {
    const hash = javaHashCode(name)
    return (hash ^ (hash >>> 16)) & (buckets - 1)
  }
  return [...names].sort((a, b) => bucketOf(a) - bucketOf(b))
}
