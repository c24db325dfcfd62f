import type { KeyEncoding, Step } from '../catalog/query-plan.ts'
import type { Source } from '../catalog/source.ts'
import type { Expression } from '../syntax/expression.ts'
import type { SourceType } from '../syntax/statement.ts'
import type { Field, SqlType } from '../types/sql-type.ts'

/** A column that the expressions of a query can name. */
export interface RelationColumn extends Field {
  /** The alias of its stream or table. It is undefined for the key column that a join generates. */
  readonly source: string | undefined
  readonly role: 'key' | 'value' | 'system' | 'window'
  /** Its position in the row, or -1 if the query does not use it. */
  readonly index: number
}

/** A column of the record key. */
export interface KeyColumn {
  readonly type: SqlType
  /** The expressions that equal this column. Grouping or joining by one of them needs no repartitioning. */
  readonly equals: readonly Expression[]
  /** Those of `equals` that come from the optional side of an outer join, and differ from the key in unmatched rows. */
  readonly optionals?: readonly Expression[]
  /** The expressions by which a SELECT can name this column, in the order of preference. */
  readonly selectors: readonly Expression[]
  /** Describes the column in messages, such as "grouping expression". */
  readonly origin: string
}

/** A partly planned query: its last step, and what the planner knows about that step's output. */
export interface Relation {
  readonly step: Step
  readonly type: SourceType
  readonly columns: readonly RelationColumn[]
  /** The length of the rows. */
  readonly width: number
  readonly key: readonly KeyColumn[]
  readonly keyEncoding: KeyEncoding
  /** True if each record is in the partition that its key has under `keyEncoding`. */
  readonly isPartitioned: boolean
  /** The leftmost stream or table, from which a sink inherits its formats and its partition count. */
  readonly leftmost: Source
}

/** Returns the expression that names a column unambiguously. */
export function referenceTo({ source, name }: Pick<RelationColumn, 'source' | 'name'>): Expression {
  return { kind: 'column', source, name }
}
