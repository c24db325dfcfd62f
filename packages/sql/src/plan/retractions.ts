import type { Step } from '../catalog/query-plan.ts'
import { hasUnreliableOldRows, isVolatile } from '../catalog/volatility.ts'
import type { BoundExpression } from '../expressions/bound.ts'
import type { Planning } from './planning.ts'
import type { Relation } from './relation.ts'

// When a row of a table changes, later steps retract its old version. They must retract the values that they once
// received, so the results of volatile expressions are stored with the row instead of being computed again.

type Rows = Pick<Relation, 'step' | 'type' | 'width' | 'keyEncoding'>

export interface Pinned {
  readonly step: Step
  readonly width: number
  /** Returns the column that holds the result of one of the pinned expressions, or the expression if it needs none. */
  resolve<T extends BoundExpression>(expression: T): T
}

/** Appends the results of the volatile ones among `expressions` to the rows of a table. */
export function appendVolatile(rows: Rows, expressions: readonly BoundExpression[], planning: Planning): Pinned {
  const { step, width } = rows
  const isRetracted = rows.type === 'TABLE' && planning.mode !== 'pull'
  const pinned = isRetracted ? expressions.filter((one) => isVolatile(one, planning.context.functions)) : []
  const columns = Array.from({ length: width }, (_, index) => ({ kind: 'slot', index, type: undefined }) as const)
  return {
    step: pinned.length === 0 ? step : { kind: 'project', input: step, expressions: [...columns, ...pinned] },
    width: width + pinned.length,
    resolve(expression) {
      const index = pinned.indexOf(expression)
      return index < 0 ? expression : ({ kind: 'slot', index: width + index, type: expression.type } as never)
    },
  }
}

/** Like `appendVolatile`, and stores the rows unless their old versions can be computed again. */
export function storeVolatile(rows: Rows, expressions: readonly BoundExpression[], planning: Planning): Pinned {
  const pinned = appendVolatile(rows, expressions, planning)
  const { step: input, width } = pinned
  if (rows.type !== 'TABLE' || planning.mode === 'pull' || !hasUnreliableOldRows(input, planning.context.functions))
    return pinned
  const name = planning.nameStep('Emitted')
  return { ...pinned, step: { kind: 'materialize', input, name, key: rows.keyEncoding, width } }
}
