/** Turns a subquery that uses the outer row into one that is computed once for all outer rows, and joined by keys. */
import { type Expression, type ExpressionOf, mapChildren } from '../../syntax/expression.ts'
import type { FlinkJoin, FlinkRelation } from '../../syntax/flink/tree.ts'
import { formatExpression } from '../../syntax/format-expression.ts'
import { rejectDifference } from '../../syntax/postgres/differences.ts'
import { findColumns, splitConjunction } from '../columns.ts'
import { compare } from '../flink/casts.ts'
import { allOf } from '../flink/rows.ts'
import { clausesOver, columnOf, joinOf, relationOf } from './relations.ts'
import type { FromScope } from './scope.ts'

type Column = ExpressionOf<'column'>

/** The translated FROM and WHERE of a SELECT. */
export interface SelectedRows {
  readonly scope: FromScope
  readonly from: FlinkRelation
  readonly joins: readonly FlinkJoin[]
  readonly where: Expression | undefined
}

/** How an outer row finds its rows of a subquery. */
export interface Correlation {
  /** The subquery's values that are compared. */
  readonly keys: readonly Expression[]
  /** The outer row's value for each key. */
  readonly values: readonly Expression[]
  /** True if a null value finds the rows with a null key. */
  readonly matchesNulls: boolean
  /** The outer row finds no rows unless it meets these. */
  readonly conditions: readonly Expression[]
}

export const UNCORRELATED: Correlation = { keys: [], values: [], matchesNulls: false, conditions: [] }

/** Returns the conditions of the join with a relation that has the keys in its columns from `firstIndex` on. */
export function listConditions(
  { values, matchesNulls, conditions }: Correlation,
  alias: string,
  firstIndex: number,
): Expression[] {
  const matches = values.map((right, index): Expression => {
    const left = columnOf(alias, firstIndex + index)
    return matchesNulls
      ? { kind: 'comparison', operator: 'IS NOT DISTINCT FROM', left, right }
      : compare(left, '=', right)
  })
  return [...matches, ...conditions]
}

export const listOuterParts = ({ values, conditions }: Correlation) => [...values, ...conditions]

const pads = ({ type }: FlinkJoin) => type === 'RIGHT' || type === 'FULL'

/**
 * Returns a relation with the distinct values that the outer rows have in some columns. It can have more, because it
 * leaves out WHERE and the joins that neither supply nor pad these columns.
 */
export function selectDomain(outer: SelectedRows, used: readonly Column[], alias: string) {
  const columns = new Map(used.map((column) => [formatExpression(column), column]))
  const values = [...columns.values()]
  const isNeeded = (join: FlinkJoin) => pads(join) || values.some(({ source }) => source === join.relation.alias)
  const joins = outer.joins.slice(0, outer.joins.findLastIndex(isNeeded) + 1)
  const foreign = [...values, ...joins.flatMap(({ on }) => (on ? findColumns(on) : []))].find(
    (one) => !outer.scope.owns(one),
  )
  if (foreign !== undefined) throw rejectDifference('correlation', foreign.position)
  const keys = values.map((_, index) => columnOf(alias, index))
  /** Replaces the columns of the outer row with those of the domain. */
  const localize = (node: Expression): Expression =>
    node.kind === 'column'
      ? (keys[values.indexOf(columns.get(formatExpression(node))!)] ?? node)
      : mapChildren(node, localize)
  const relation = relationOf(clausesOver(outer.from, { joins, isDistinct: true }), values, alias)
  return { relation, localize, correlation: { keys, values, matchesNulls: true, conditions: [] } satisfies Correlation }
}

/**
 * Removes the outer row from a subquery's rows, and with `localize` from the `outputs` that are computed from those.
 * Equalities become keys. Any other use needs a join with the outer row's values, which are then the keys.
 */
export function decorrelate(rows: SelectedRows, outputs: readonly Expression[], outer: SelectedRows | undefined) {
  const { scope, joins, where } = rows
  const listOuter = (node: Expression | undefined) =>
    node ? findColumns(node).filter((column) => !scope.owns(column)) : []
  const isInner = (node: Expression | undefined) => listOuter(node).length === 0
  const isOuter = (node: Expression) => !isInner(node) && !findColumns(node).some((column) => scope.owns(column))
  const conjuncts = where ? splitConjunction(where) : []
  const [conditions, others] = [conjuncts.filter(isOuter), conjuncts.filter((node) => !isOuter(node))]
  const mixed = others.filter((node) => !isInner(node))
  const pairs = mixed.flatMap((node) => {
    const sides = node.kind === 'comparison' && node.operator === '=' ? [node.left, node.right] : []
    const [key, value] = [sides.find(isInner), sides.find(isOuter)]
    return key && value ? { key, value } : []
  })
  const elsewhere = [...outputs, ...joins.map(({ on }) => on)].flatMap(listOuter)
  if (pairs.length === mixed.length && elsewhere.length === 0) {
    const correlation: Correlation = {
      keys: pairs.map(({ key }) => key),
      values: pairs.map(({ value }) => value),
      matchesNulls: false,
      conditions,
    }
    return {
      rows: { ...rows, where: allOf(others.filter(isInner)) },
      correlation,
      localize: (node: Expression) => node,
    }
  }
  const { relation, localize, correlation } = selectDomain(
    outer!,
    [...mixed.flatMap(listOuter), ...elsewhere],
    scope.addLookup([]),
  )
  // As the last join, the domain gets the equalities of WHERE as its keys.
  const firstUse = joins.findIndex(({ on }) => !isInner(on))
  if (firstUse >= 0 && joins.slice(firstUse).some(pads))
    throw rejectDifference('correlation', joins[firstUse]!.position)
  const localized = joins.map((join) => ({ ...join, on: join.on && localize(join.on) }))
  return {
    rows: {
      ...rows,
      joins: localized.toSpliced(firstUse < 0 ? joins.length : firstUse, 0, joinOf('INNER', relation, [])),
      where: allOf(others.map(localize)),
    },
    correlation: { ...correlation, conditions } as Correlation,
    localize,
  }
}
