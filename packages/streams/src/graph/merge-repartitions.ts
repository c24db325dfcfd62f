import type { GraphNode } from './graph-node.ts'
import { repartitionNode } from './repartition.ts'

/**
 * The `merge.repartition.topics` optimization. It replaces the repartition steps downstream of a key change with a
 * single one directly after that change. The merged step keeps the topic name of the first step that it replaces.
 */
export function mergeRepartitions(root: GraphNode): void {
  const changes: GraphNode[] = []
  visit(root, (node) => {
    if (node.traits.changesKey) changes.push(node)
  })
  for (const keyChange of changes.sort((a, b) => b.order - a.order)) {
    const found = downstreamRepartitions(keyChange)
    const first = found[0]
    if (first === undefined) continue
    const merged = repartitionNode(first.traits.repartition!.topic, first.traits.repartition!)
    merged.order = keyChange.order
    for (const repartition of found) {
      const entry = childLeadingTo(keyChange, repartition)
      for (const parent of [...repartition.parents]) {
        parent.removeChild(repartition)
        for (const child of repartition.children) {
          if (parent === keyChange) merged.addChild(child)
          else parent.addChild(child)
        }
      }
      for (const child of [...repartition.children]) repartition.removeChild(child)
      if (entry !== repartition) {
        keyChange.removeChild(entry)
        merged.addChild(entry)
      }
    }
    keyChange.addChild(merged)
  }
}

/** Finds the mergeable repartitions downstream of a key change with no other key or value change in between. */
function downstreamRepartitions(keyChange: GraphNode): GraphNode[] {
  const found = new Set<GraphNode>()
  const look = (node: GraphNode) => {
    for (const child of node.children) {
      if (child.traits.repartition?.canMerge) found.add(child)
      else if (!child.traits.repartition && !child.traits.changesKey && !child.traits.changesValue) look(child)
    }
  }
  look(keyChange)
  return [...found].sort((a, b) => a.order - b.order)
}

function childLeadingTo(from: GraphNode, to: GraphNode): GraphNode {
  const leadsThere = (node: GraphNode): boolean => node === to || node.children.some(leadsThere)
  return from.children.find(leadsThere)!
}

function visit(node: GraphNode, act: (node: GraphNode) => void, seen: Set<GraphNode> = new Set()): void {
  if (seen.has(node)) return
  seen.add(node)
  act(node)
  for (const child of node.children) visit(child, act, seen)
}
