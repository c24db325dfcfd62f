import type { Difference, DifferenceKind } from './difference.ts'
import type { SchemaNode } from './node.ts'

/** The requirement that a reader's subschema accepts the data of a writer's subschema. */
export interface Obligation {
  readonly writer: SchemaNode
  readonly reader: SchemaNode
  /** The path of the subschema, relative to the pair of schemas being compared. */
  readonly path: string
}

/**
 * One result of comparing two schemas at their top level: either a difference, or a pair of subschemas that must also
 * be compatible.
 */
export type Claim = Difference | Obligation

/** Provides the facts about subschemas on which the comparison of two schemas depends. */
export interface Oracle {
  /**
   * Whether the reader's subschema accepts all data that the writer's subschema allows. The result is provisional: it
   * can later change from true to false, but never from false to true.
   */
  accepts(writer: SchemaNode, reader: SchemaNode): boolean
  /** Whether a property name matches a key of `patternProperties`. */
  matches(pattern: string, name: string): boolean
  /** Counts work towards the limit of the comparison. */
  spend(steps: number): void
}

export function difference(kind: DifferenceKind, path = '', subject?: string): Difference {
  return subject === undefined ? { kind, path } : { kind, path, subject }
}
