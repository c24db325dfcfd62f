import type { Oracle } from './claim.ts'
import { type Branch, type ResolvedNode, resolved } from './node.ts'

/**
 * Pairs as many branches of the writer as possible with a branch of the reader that accepts them, each used once.
 * Returns the index of the reader's branch for each of the writer's.
 */
export function matchBranches(
  writers: readonly Branch[],
  readers: readonly Branch[],
  oracle: Oracle,
): readonly (number | undefined)[] {
  const accepts = (writer: number, reader: number) => oracle.accepts(writers[writer]!.node, readers[reader]!.node)
  const readerOf = new Array<number | undefined>(writers.length).fill(undefined)
  const writerOf = new Array<number | undefined>(readers.length).fill(undefined)

  // First try to pair each of the writer's branches with a reader's branch that looks the same. Most branches are
  // unchanged between schema versions, so this keeps the work linear even if they were reordered.
  for (const likeness of ['exact', 'rough'] as const) {
    const alike = new Map<string, number[]>()
    for (let reader = readers.length - 1; reader >= 0; reader--) {
      if (writerOf[reader] !== undefined) continue
      const outline = outlineOf(resolved(readers[reader]!.node))[likeness]
      if (!alike.has(outline)) alike.set(outline, [])
      alike.get(outline)!.push(reader)
    }
    for (const [writer, { node }] of writers.entries()) {
      if (readerOf[writer] !== undefined) continue
      const reader = alike.get(outlineOf(resolved(node))[likeness])?.pop()
      if (reader === undefined || !accepts(writer, reader)) continue
      readerOf[writer] = reader
      writerOf[reader] = writer
    }
  }

  /**
   * Searches breadth first for a chain of reassignments that ends at an unmatched branch of the reader's schema, and
   * applies it.
   */
  const augment = (start: number): void => {
    const reachedFrom = new Map<number, number>()
    const queue = [start]
    for (const writer of queue) {
      const candidates = [...readers.keys()].filter((reader) => !reachedFrom.has(reader) && accepts(writer, reader))
      for (const reader of candidates) reachedFrom.set(reader, writer)
      let free = candidates.find((reader) => writerOf[reader] === undefined)
      if (free === undefined) {
        for (const reader of candidates) queue.push(writerOf[reader]!)
        continue
      }
      while (free !== undefined) {
        const taker: number = reachedFrom.get(free)!
        const released: number | undefined = readerOf[taker]
        readerOf[taker] = free
        writerOf[free] = taker
        free = released
      }
      return
    }
  }
  for (const writer of writers.keys())
    if (readerOf[writer] === undefined && writerOf.includes(undefined)) augment(writer)
  return readerOf
}

/**
 * A summary of a branch, used to guess which branches of two schema versions correspond. It has the features by which
 * the branches of real schemas differ.
 */
interface Outline {
  /** A summary of the branch's type, title and constants, which seldom change between schema versions. */
  readonly rough: string
  /** The `rough` summary of the branch, plus all its property names. */
  readonly exact: string
}

const outlines = new WeakMap<ResolvedNode, Outline>()

function outlineOf(node: ResolvedNode): Outline {
  let outline = outlines.get(node)
  if (outline === undefined) {
    const properties = node.kind === 'object' ? [...node.properties] : []
    const constants = properties.map(([, member]) => constantOf(resolved(member))).filter((one) => one !== '')
    const rough = [node.kind, node.notes.title, constantOf(node), ...constants.sort()].join()
    outline = { rough, exact: [rough, ...properties.map(([name]) => name).sort()].join() }
    outlines.set(node, outline)
  }
  return outline
}

/** The first value of an enum, which may be combined with a type. */
function constantOf(node: ResolvedNode): string {
  const first = node.kind === 'combined' ? resolved(node.branches[0]!.node) : node
  return first.kind === 'enum' ? (first.values.values().next().value ?? '').slice(0, 100) : ''
}
