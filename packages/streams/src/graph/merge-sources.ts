import { StreamsError } from '../errors.ts'
import type { GraphNode } from './graph-node.ts'

/** Merges streams that read the same topics into one source node, because a topic can have only one. */
export function mergeSources(root: GraphNode, renamed: Map<string, string>): void {
  const sources: GraphNode[] = []
  for (const node of [...root.children]) {
    const { source } = node.traits
    if (source === undefined || source.isTable) continue
    const same = sources.find((other) => readsTheSame(other, node))
    if (same === undefined) {
      sources.push(node)
      continue
    }
    if (JSON.stringify(same.traits.source!.reset) !== JSON.stringify(source.reset)) {
      throw new StreamsError('topology', `the streams of ${String(source.topics)} begin at different offsets`)
    }
    if (same.traits.source!.skipsTombstones !== source.skipsTombstones) {
      throw new StreamsError('topology', `all streams of ${String(source.topics)} must skip tombstones, or none`)
    }
    renamed.set(node.name, same.name)
    // A stream that reads records in its own way keeps its children. The topology adds it to the first stream's node.
    const { serdes = [], timestamps } = same.traits.source!
    if (timestamps !== source.timestamps || serdes.some((serde, index) => serde !== source.serdes?.[index])) continue
    for (const child of [...node.children]) {
      node.removeChild(child)
      same.addChild(child)
    }
    root.removeChild(node)
  }
}

function readsTheSame(a: GraphNode, b: GraphNode): boolean {
  const [first, second] = [a.traits.source!.topics, b.traits.source!.topics]
  if (first instanceof RegExp || second instanceof RegExp) return String(first) === String(second)
  return first.length === second.length && first.every((topic) => second.includes(topic))
}
