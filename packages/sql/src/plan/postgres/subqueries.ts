/** Writes a subquery in an expression as a LEFT JOIN that finds at most one row, so that it keeps the outer rows. */
import { type Expression, findParts, mapChildren } from '../../syntax/expression.ts'
import type { FlinkJoin, FlinkRelation, FlinkSelect } from '../../syntax/flink/tree.ts'
import { rejectDifference } from '../../syntax/postgres/differences.ts'
import type { Subquery } from '../../syntax/postgres/parse-expression.ts'
import { findColumns, splitConjunction } from '../columns.ts'
import { choose, compare } from '../flink/casts.ts'
import { allOf } from '../flink/rows.ts'
import { columnName, type FromScope } from './scope.ts'
import { BOOL, bigintOf, not, type Typed } from './typed.ts'

/** The translated FROM and WHERE of a SELECT. */
export interface SelectedRows extends Pick<FlinkSelect, 'from' | 'where'> {
  readonly joins: readonly FlinkJoin[]
  readonly scope: FromScope
}

const ENGINE_AGGREGATES = ['COUNT', 'SUM', 'MIN', 'MAX']
const TRUE: Expression = { kind: 'boolean', value: true }

export const isAggregate = (node: Expression): node is Expression =>
  node.kind === 'call' && ENGINE_AGGREGATES.includes(node.name)

export const hasAggregate = (node: Expression) => findParts(node, isAggregate).length > 0

export function relationOf(
  select: Omit<FlinkSelect, 'items'>,
  values: readonly Expression[],
  alias: string,
): FlinkRelation {
  const { position } = select
  const items = values.map(
    (expression, index) => ({ kind: 'expression', expression, alias: columnName(index), position }) as const,
  )
  const query = { position, selects: [{ ...select, items }], distinctCount: 0, orderBy: [], limit: undefined } as const
  return { kind: 'subquery', query, alias, position }
}

/** Without `value`, the result says whether the subquery has a row. */
export function joinSubquery(
  { query: { position } }: Subquery,
  { scope, from, joins, where }: SelectedRows,
  value: Typed | undefined,
  outerScope: FromScope,
): { readonly join: FlinkJoin; readonly result: Typed } {
  const isInner = (node: Expression) => findColumns(node).every((column) => scope.owns(column))
  const isOuter = (node: Expression) => !findColumns(node).some((column) => scope.owns(column))
  const [inner, outer]: [Expression[], Expression[]] = [[], []]
  const pairs: (readonly [inner: Expression, outer: Expression])[] = []
  for (const node of where ? splitConjunction(where) : []) {
    const [a, b] = node.kind === 'comparison' && node.operator === '=' ? [node.left, node.right] : []
    if (hasAggregate(node)) throw rejectDifference('subquery', position)
    if (isInner(node)) inner.push(node)
    else if (isOuter(node)) outer.push(node)
    else if (a && b && isInner(a) && isOuter(b)) pairs.push([a, b])
    else if (a && b && isInner(b) && isOuter(a)) pairs.push([b, a])
    else throw rejectDifference('correlation', position)
  }
  const keys = pairs.length > 0 ? pairs.map(([key]) => key) : [TRUE]
  const aggregates = value ? findParts(value.node, isAggregate) : []
  const selected = [...keys, ...(value && aggregates.length === 0 ? [value.node] : aggregates)]
  if (![...selected, ...joins.flatMap(({ on }) => on ?? [])].every(isInner))
    throw rejectDifference('correlation', position)
  if (value && aggregates.length === 0 && !scope.follow(keys, allOf(inner)).isOneRow)
    throw rejectDifference('severalRows', position)

  const alias = outerScope.addLookup([...pairs.map(([, node]) => node), ...outer])
  const columnAt = (index: number): Expression => ({ kind: 'column', source: alias, name: columnName(index), position })
  const groupBy = aggregates.length > 0 ? keys : []
  const select = { position, isDistinct: !value, from, joins, where: allOf(inner), groupBy, having: undefined }
  const on = allOf([...pairs.map(([, node], index) => compare(columnAt(index), '=', node)), ...outer]) ?? TRUE
  const relation = relationOf(select, selected, alias)
  const join = { kind: 'join', type: 'LEFT', relation, on, using: [], asOf: undefined, position } as const
  if (value === undefined) return { join, result: { node: not({ kind: 'isNull', operand: columnAt(0) }), type: BOOL } }
  const readColumns = (node: Expression): Expression => {
    if (!selected.includes(node, keys.length)) return mapChildren(node, readColumns)
    const operand = columnAt(selected.indexOf(node, keys.length))
    // A subquery without rows has no group.
    return node.kind === 'call' && node.name === 'COUNT'
      ? choose({ kind: 'isNull', operand }, bigintOf(0), operand)
      : operand
  }
  const node = readColumns(value.node)
  if (!isOuter(node)) throw rejectDifference('subquery', position)
  return { join, result: { node, type: value.type } }
}
