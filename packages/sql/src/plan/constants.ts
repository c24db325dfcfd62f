import { SqlError } from '../errors.ts'
import type { BoundExpression } from '../expressions/bind.ts'
import { compileStrict, type ExpressionEnvironment } from '../expressions/compile.ts'
import type { Scope } from '../expressions/scope.ts'
import type { Expression } from '../syntax/expression.ts'
import { formatExpression } from '../syntax/format-expression.ts'
import type { Value } from '../types/value.ts'

/** The environment for evaluating an expression that refers to no columns. */
export type ConstantEnvironment = Omit<ExpressionEnvironment, 'onError'>

/** The scope of an expression that has no input row. */
export const constantScope: Scope = (node) => {
  if (node.kind !== 'column') return undefined
  throw new SqlError('constant-required', `${formatExpression(node)} is a column name, but a value is needed here.`, {
    position: node.position,
    hint: 'Put a string in single quotes.',
  })
}

/** Evaluates an expression that has no columns. Any failure rejects the statement. */
export function evaluateConstant(
  bound: BoundExpression,
  environment: ConstantEnvironment,
  position?: Expression['position'],
): Value {
  const onError = (error: Error) => {
    throw error
  }
  try {
    return compileStrict(bound, { ...environment, onError })([])
  } catch (cause) {
    throw new SqlError('invalid-literal', `The value cannot be computed: ${(cause as Error).message}`, {
      position,
      cause,
    })
  }
}
