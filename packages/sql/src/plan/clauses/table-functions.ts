import { SqlError } from '../../errors.ts'
import { bindTableFunction } from '../../expressions/bind.ts'
import type { Scope } from '../../expressions/scope.ts'
import { formatExpression } from '../../syntax/format-expression.ts'
import { type Call, distinctCalls, rejectSetFunctions } from '../calls.ts'
import type { Planning } from '../planning.ts'
import type { Relation } from '../relation.ts'

/**
 * Plans the table functions of a SELECT list. Returns the relation with their result columns, and a scope that resolves
 * those columns.
 */
export function planTableFunctions(
  input: Relation,
  inputScope: Scope,
  allCalls: readonly Call[],
  { context, mode }: Planning,
): [Relation, Scope] {
  const calls = distinctCalls(allCalls)
  if (input.type === 'TABLE' && mode !== 'pull') {
    throw new SqlError(
      'invalid-table-function',
      `The table function ${calls[0]!.name} needs a stream, but this query reads a table.`,
      { position: calls[0]!.position },
    )
  }
  rejectSetFunctions(
    'the arguments of a table function',
    calls.flatMap((call) => call.arguments),
    context.functions,
  )
  const functions = calls.map((call) => bindTableFunction(call, inputScope, context.functions))
  const slots = new Map(
    calls.map((call, index) => [formatExpression(call), { index: input.width + index, type: functions[index]!.type }]),
  )
  return [
    { ...input, step: { kind: 'flatten', input: input.step, functions }, width: input.width + calls.length },
    (node) => (node.kind === 'call' ? slots.get(formatExpression(node)) : inputScope(node)),
  ]
}
