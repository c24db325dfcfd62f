import type { Check } from '../finding.ts'
import { importsOf } from '../tree.ts'

/**
 * The classes of the Streams DSL return each other, so their folder counts as one module. None of them uses another while
 * it is being loaded.
 */
const moduleOf = (path: string) => /^packages\/streams\/src\/dsl\/classes\//.exec(path)?.[0] ?? path

/** Checks that there are no import cycles within or between packages, including type-only imports. */
export const cycles: Check = {
  name: 'no import cycle',
  level: 'fails',
  run(tree) {
    const edges = new Map<string, string[]>()
    for (const file of tree.sources.values()) {
      const targets = importsOf(file)
        .map(({ specifier }) => tree.resolve(file.path, specifier))
        .filter((path) => path !== undefined && tree.sources.has(path))
      const module = moduleOf(file.path)
      const others = (targets as string[]).map(moduleOf).filter((target) => target !== module || target === file.path)
      edges.set(module, [...new Set([...(edges.get(module) ?? []), ...others])])
    }
    return [...findCycles(edges)].map((cycle) => ({ file: cycle[0] as string, message: cycle.join(' -> ') }))
  },
}

/** Returns one cycle for each cyclic strongly connected component, using an iterative Tarjan's algorithm. */
export function findCycles(edges: ReadonlyMap<string, readonly string[]>): string[][] {
  const index = new Map<string, number>()
  const low = new Map<string, number>()
  const onStack = new Set<string>()
  const stack: string[] = []
  const groups: string[][] = []
  for (const start of edges.keys()) {
    if (index.has(start)) continue
    const work: { node: string; next: number }[] = [{ node: start, next: 0 }]
    while (work.length > 0) {
      const frame = work[work.length - 1] as { node: string; next: number }
      if (frame.next === 0) {
        index.set(frame.node, index.size)
        low.set(frame.node, index.get(frame.node) as number)
        stack.push(frame.node)
        onStack.add(frame.node)
      }
      const target = edges.get(frame.node)?.[frame.next]
      frame.next++
      if (target === undefined) {
        work.pop()
        const parent = work[work.length - 1]
        const own = low.get(frame.node) as number
        if (parent !== undefined) low.set(parent.node, Math.min(low.get(parent.node) as number, own))
        if (own === index.get(frame.node)) groups.push(popGroup(stack, onStack, frame.node))
      } else if (!index.has(target)) work.push({ node: target, next: 0 })
      else if (onStack.has(target)) {
        low.set(frame.node, Math.min(low.get(frame.node) as number, index.get(target) as number))
      }
    }
  }
  return groups
    .filter((group) => group.length > 1 || edges.get(group[0] as string)?.includes(group[0] as string))
    .map((group) => cycleThrough(group, edges))
}

function popGroup(stack: string[], onStack: Set<string>, root: string): string[] {
  const group: string[] = []
  for (;;) {
    const node = stack.pop() as string
    onStack.delete(node)
    group.push(node)
    if (node === root) return group.reverse()
  }
}

/** Finds the shortest cycle through the component's first file, to keep the message short. */
function cycleThrough(group: readonly string[], edges: ReadonlyMap<string, readonly string[]>): string[] {
  const start = group[0] as string
  const inside = new Set(group)
  const cameFrom = new Map<string, string>()
  const queue = [start]
  for (let node = queue.shift(); node !== undefined; node = queue.shift()) {
    for (const target of edges.get(node) ?? []) {
      if (target === start) {
        const way = [start]
        for (let step: string | undefined = node; step !== undefined && step !== start; step = cameFrom.get(step)) {
          way.splice(1, 0, step)
        }
        return [...way, start]
      }
      if (inside.has(target) && !cameFrom.has(target)) {
        cameFrom.set(target, node)
        queue.push(target)
      }
    }
  }
  return [...group]
}
