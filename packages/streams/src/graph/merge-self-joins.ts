import type { Topology } from '../topology/topology.ts'
import type { GraphNode } from './graph-node.ts'

/** `single.store.self.join`: a stream that is joined with itself needs only the window store of its left side. */
export function mergeSelfJoins(root: GraphNode, topology: Topology): void {
  const nodes = new Set([root])
  for (const node of nodes) for (const child of node.children) nodes.add(child)
  for (const join of nodes) {
    const [left, right] = join.parents
    if (!join.traits.joinsStreams || left === undefined || right === undefined) continue
    const [stream, other] = [left.parents[0]!, right.parents[0]!]
    if (topology.resolveSource(stream.name) !== topology.resolveSource(other.name)) continue
    if (stream !== other) topology.selfJoinedStreams.push([stream.name, other.name])
    other.removeChild(right)
    right.removeChild(join)
  }
}
