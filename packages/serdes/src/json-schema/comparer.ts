import type { Difference, DifferenceKind } from './difference.ts'
import type { SchemaNode } from './node.ts'

/** What the comparisons of the single types need of the whole. */
export interface Comparer {
  /** What differs, with paths that begin at these schemas. */
  compare(original: SchemaNode, update: SchemaNode): readonly Difference[]
  /** The same below `path`, where `undefined` stands for no schema at all. */
  compareOptional(original: SchemaNode | undefined, update: SchemaNode | undefined, path: string): readonly Difference[]
  /** Whether data of the older schema do for the newer one. */
  isCompatible(differences: readonly Difference[]): boolean
  /** Counts work, and throws when it is too much. */
  countStep(steps?: number): void
}

export function at(path: string, differences: readonly Difference[]): readonly Difference[] {
  return path === '' ? differences : differences.map((one) => ({ ...one, path: path + one.path }))
}

export function difference(kind: DifferenceKind, path: string): Difference {
  return { kind, path }
}
