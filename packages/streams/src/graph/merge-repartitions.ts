import type { Serde } from '@ottla/client'
import { StreamsError } from '../errors.ts'
import { fallbackSerde } from '../serde/fallback-serde.ts'
import type { DefaultSerdes } from '../topology/topology.ts'
import type { GraphNode } from './graph-node.ts'
import { repartitionNode } from './repartition.ts'

/**
 * The `merge.repartition.topics` optimization. It replaces the repartition steps downstream of a key change with a
 * single one directly after that change. The merged step keeps the topic name of the first step that it replaces.
 */
export function mergeRepartitions(root: GraphNode, renamed: Map<string, string>, defaults: DefaultSerdes): void {
  const changes: GraphNode[] = []
  visit(root, (node) => {
    if (node.traits.changesKey) changes.push(node)
  })
  for (const keyChange of changes.sort((a, b) => b.order - a.order)) {
    const found = downstreamRepartitions(keyChange)
    const first = found[0]
    if (first === undefined) continue
    const traits = first.traits.repartition!
    const merged = repartitionNode(traits.topic, {
      ...traits,
      value: chooseValueSerde(keyChange, first, defaults),
      keepsNullKeys: found.some((one) => hasSideBranch(keyChange, one)),
    })
    merged.order = keyChange.order
    if (new Set(found.map((one) => childLeadingTo(keyChange, one))).size < found.length) {
      throw new StreamsError(
        'topology',
        `merge.repartition.topics cannot merge repartitions that share a step after ${keyChange.name}: call repartition() before the stream is used twice`,
      )
    }
    for (const repartition of found) {
      const entry = childLeadingTo(keyChange, repartition)
      renamed.set(repartition.name, merged.name)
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

function chooseValueSerde(keyChange: GraphNode, repartition: GraphNode, defaults: DefaultSerdes) {
  const standard = defaults.value as Serde<unknown> | undefined
  const { value = standard } = repartition.traits.repartition!
  for (let node = keyChange; node !== repartition; node = childLeadingTo(node, repartition)) {
    if (node.traits.globalJoin === undefined) continue
    return value && fallbackSerde(value, node.traits.globalJoin.input, standard)
  }
  return value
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

/** Whether a step between the two nodes has another child, whose records did not pass a repartition before. */
function hasSideBranch(from: GraphNode, repartition: GraphNode): boolean {
  const next = childLeadingTo(from, repartition)
  return next !== repartition && (next.children.length > 1 || hasSideBranch(next, repartition))
}
