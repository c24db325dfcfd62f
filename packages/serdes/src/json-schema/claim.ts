import type { Difference, DifferenceKind } from './difference.ts'
import type { SchemaNode } from './node.ts'

/** States that the reader must accept the data of the writer in a subschema. */
export interface Obligation {
  readonly writer: SchemaNode
  readonly reader: SchemaNode
  /** Relative to the pair of schemas that has this obligation. */
  readonly path: string
}

/** One result of comparing two schemas without looking inside their subschemas. */
export type Claim = Difference | Obligation

/** Answers the questions on which the claims about a pair of schemas depend. */
export interface Oracle {
  /** Whether the reader accepts all data of the writer, as far as is known. An answer can only change from true to false. */
  accepts(writer: SchemaNode, reader: SchemaNode): boolean
  /** Whether a property name matches a key of `patternProperties`. */
  matches(pattern: string, name: string): boolean
}

export function difference(kind: DifferenceKind, path = '', subject?: string): Difference {
  return subject === undefined ? { kind, path } : { kind, path, subject }
}
