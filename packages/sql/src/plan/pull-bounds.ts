import { SqlError } from '../errors.ts'
import { type BoundExpression, bindAs } from '../expressions/bind.ts'
import type { FunctionCatalog } from '../functions/catalog.ts'
import type { Expression } from '../syntax/expression.ts'
import { BIGINT, type Field, type SqlType, TIMESTAMP } from '../types/sql-type.ts'
import { findColumns, splitConjunction } from './columns.ts'
import { constantScope } from './constants.ts'

// Bounds and lookups narrow what a pull query reads. They may include rows that its WHERE clause then drops.

/** A query with more key combinations than this scans the table. */
const MAX_LOOKUPS = 100_000

/** A comparison of a system column with a constant. */
export interface ColumnBound {
  readonly column: string
  readonly operator: '=' | '<' | '<=' | '>' | '>='
  readonly value: BoundExpression
}

const MIRRORED = { '=': '=', '<': '>', '<=': '>=', '>': '<', '>=': '<=' } as const

interface Comparison {
  readonly column: string
  readonly operator: ColumnBound['operator']
  readonly constant: Expression
}

/** Returns the comparisons of a column with a constant that a condition consists of. */
export function toComparisons(node: Expression): Comparison[] {
  const compare = (column: Expression, operator: Comparison['operator'], constant: Expression): Comparison[] =>
    column.kind === 'column' && findColumns(constant).length === 0 ? [{ column: column.name, operator, constant }] : []
  if (node.kind === 'between')
    return [...compare(node.operand, '>=', node.low), ...compare(node.operand, '<=', node.high)]
  if (node.kind !== 'comparison' || !Object.hasOwn(MIRRORED, node.operator)) return []
  const operator = node.operator as Comparison['operator']
  return [...compare(node.left, operator, node.right), ...compare(node.right, MIRRORED[operator], node.left)]
}

/** Binds a constant as a value of a type. Returns undefined if it has none, as 1.5 has no INTEGER. */
function bindConstant(node: Expression, type: SqlType, functions: FunctionCatalog): BoundExpression | undefined {
  try {
    return bindAs(node, type, constantScope, functions)
  } catch (error) {
    if (error instanceof SqlError) return undefined
    throw error
  }
}

/** Returns the bounds that every matching row has on the named system columns. */
export function findColumnBounds(
  where: Expression | undefined,
  names: readonly string[],
  functions: FunctionCatalog,
): ColumnBound[] {
  return (where === undefined ? [] : splitConjunction(where))
    .flatMap(toComparisons)
    .flatMap(({ column, operator, constant }) => {
      if (!names.includes(column)) return []
      const value = bindConstant(constant, constant.kind === 'string' ? TIMESTAMP : BIGINT, functions)
      return value === undefined ? [] : [{ column, operator, value }]
    })
}

/** The values that a condition requires of some key columns. */
type PartialKey = readonly (BoundExpression | undefined)[]

/** Returns all keys that a matching row can have, or undefined if the condition does not restrict every key column. */
export function findKeyLookups(
  where: Expression,
  key: readonly Field[],
  functions: FunctionCatalog,
): BoundExpression[][] | undefined {
  const anyKey: PartialKey[] = [key.map(() => undefined)]
  const requiring = (name: string, constants: readonly Expression[]): PartialKey[] => {
    const index = key.findIndex((column) => column.name === name)
    if (index < 0 || constants.some((constant) => findColumns(constant).length > 0)) return anyKey
    const values = constants.map((constant) => bindConstant(constant, key[index]!.type, functions))
    return values.includes(undefined) ? anyKey : values.map((value) => anyKey[0]!.with(index, value))
  }
  // Ignoring one side of an AND only widens the lookup, so that is what happens once combining has cost too much.
  let remainingWork = 10 * MAX_LOOKUPS
  const both = (left: PartialKey[], right: PartialKey[]): PartialKey[] => {
    if (right === anyKey || left.length * right.length > MAX_LOOKUPS) return left
    remainingWork -= left.length * right.length
    if (remainingWork < 0 || left.every((one) => !one.includes(undefined))) return left
    return left.flatMap((a) => right.map((b) => a.map((value, index) => value ?? b[index])))
  }
  const visit = (node: Expression): PartialKey[] => {
    if (node.kind === 'in') return node.operand.kind === 'column' ? requiring(node.operand.name, node.list) : anyKey
    if (node.kind === 'logical' && node.operator === 'AND') return node.operands.map(visit).reduce(both)
    if (node.kind === 'logical') {
      const choices: PartialKey[] = []
      for (const operand of node.operands)
        for (const choice of visit(operand)) if (choices.push(choice) > MAX_LOOKUPS) return anyKey
      return choices
    }
    const [equality] = toComparisons(node).filter(({ operator }) => operator === '=')
    return equality === undefined ? anyKey : requiring(equality.column, [equality.constant])
  }
  const lookups = visit(where)
  return lookups.some((lookup) => lookup.includes(undefined)) ? undefined : (lookups as BoundExpression[][])
}
