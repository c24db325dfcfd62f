/** Finds the implementation of a call in a stored plan. */
import { SqlError } from '../errors.ts'
import type { CallSite, FunctionEnvironment, Overload } from '../functions/definition.ts'
import { type Argument, resolveCall } from '../functions/resolve.ts'
import { formatType, isSameType, type SqlType } from '../types/sql-type.ts'
import type { Value } from '../types/value.ts'
import { type BoundExpression, decodeLiteral } from './bound.ts'

export interface LinkedCall<O> {
  readonly overload: O
  readonly site: CallSite
  /** The operands that are evaluated for each row. The others are in `site.constants`. */
  readonly operands: readonly BoundExpression[]
}

/**
 * Resolves a call again. A plan stores only the function's name, and its operands already have the types of the
 * parameters, so the same overload is found unless the operator has changed the function.
 */
export function linkCall<O extends Overload>(
  definition: { readonly name: string; readonly overloads: readonly O[] },
  call: { readonly type: SqlType | undefined; readonly operands: readonly BoundExpression[] },
  environment: FunctionEnvironment,
): LinkedCall<O> {
  const { overload, parameters, types, resultType } = resolveCall(definition, call.operands.map(toArgument))
  const constants: Value[] = []
  const operands: BoundExpression[] = []
  for (const [index, operand] of call.operands.entries()) {
    checkUnchanged(definition.name, operand.type, types[index]!)
    if (parameters[index]!.isConstant && operand.kind === 'literal') {
      constants.push(decodeLiteral(operand.text, operand.type))
    } else {
      operands.push(operand)
    }
  }
  checkUnchanged(definition.name, call.type, resultType)
  const { settings } = environment
  const now = () => environment.now()
  const random = () => environment.random()
  return { overload, operands, site: { types, resultType, constants, settings, now, random } }
}

function toArgument(operand: BoundExpression): Argument {
  if (operand.kind === 'unit') return { kind: 'unit' }
  if (operand.kind === 'lambda') return { kind: 'lambda', arity: operand.arity, infer: () => operand.type }
  return { kind: 'value', type: operand.type, isConstant: operand.kind === 'literal' }
}

function checkUnchanged(name: string, planned: SqlType | undefined, current: SqlType): void {
  if (planned === undefined || isSameType(planned, current)) return
  throw functionChanged(name, `it uses ${formatType(current)} instead of ${formatType(planned)}`)
}

export function functionChanged(name: string, change: string): SqlError {
  return new SqlError('invalid-arguments', `The function ${name} has changed since the query was created: ${change}.`, {
    hint: 'Restore the function, or create the query again.',
  })
}
