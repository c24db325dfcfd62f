import type { Expression } from '../syntax/expression.ts'
import type { SqlType } from '../types/sql-type.ts'

/** A position in the input row of an expression. */
export interface Slot {
  readonly index: number
  readonly type: SqlType
  /** True for ROWTIME, WINDOWSTART and WINDOWEND: a string literal that is compared with one of them is read as a time. */
  readonly isTimeColumn?: boolean | undefined
}

/**
 * Maps parts of an expression to the input row. It is called for each node before the node's children, and a slot
 * replaces the whole node. That is how the planner substitutes columns, grouping expressions and the results of
 * aggregates and table functions. For a column, it returns a slot or throws.
 */
export type Scope = (node: Expression) => Slot | undefined
