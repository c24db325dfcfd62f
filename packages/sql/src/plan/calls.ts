import { SqlError } from '../errors.ts'
import type { FunctionCatalog } from '../functions/catalog.ts'
import { type Expression, type ExpressionOf, findParts } from '../syntax/expression.ts'
import { formatExpression } from '../syntax/format-expression.ts'

export type Call = ExpressionOf<'call'>

/** Returns the outermost calls of aggregates or of table functions. */
export function findCalls(
  nodes: readonly (Expression | undefined)[],
  kind: 'aggregate' | 'table',
  functions: FunctionCatalog,
): Call[] {
  const isMatch = (part: Expression): part is Call => part.kind === 'call' && functions.kindOf(part.name) === kind
  return nodes.flatMap((node) => (node === undefined ? [] : findParts(node, isMatch)))
}

/** Keeps one of each group of equal calls, so that it is computed once. */
export function distinctCalls(calls: readonly Call[]): Call[] {
  return [...new Map(calls.map((call) => [formatExpression(call), call])).values()]
}

/** Rejects aggregates and table functions in a clause that is evaluated for each input row. */
export function rejectSetFunctions(
  clause: string,
  nodes: readonly (Expression | undefined)[],
  functions: FunctionCatalog,
): void {
  const [aggregate] = findCalls(nodes, 'aggregate', functions)
  if (aggregate !== undefined) {
    const hint = clause === 'WHERE' ? 'Use HAVING to filter by an aggregate.' : undefined
    throw new SqlError('invalid-aggregate', `The aggregate ${aggregate.name} is not allowed in ${clause}.`, {
      position: aggregate.position,
      hint,
    })
  }
  const [table] = findCalls(nodes, 'table', functions)
  if (table === undefined) return
  throw new SqlError('invalid-table-function', `The table function ${table.name} is not allowed in ${clause}.`, {
    position: table.position,
    hint: 'Call it in the SELECT list of a subquery.',
  })
}
