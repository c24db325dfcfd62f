/**
 * Finds from names alone which columns of a subquery its reader may use. The others are left out, so that neither their
 * types nor their migrations concern the view.
 */
import { type Expression, findParts, mapChildren } from '../../syntax/expression.ts'
import { type FlinkQuery, type FlinkRelation, type FlinkSelect, ONE_ROW } from '../../syntax/flink/tree.ts'
import { isSubquery } from '../../syntax/postgres/parse-expression.ts'
import type { Call } from '../calls.ts'
import { findColumns } from '../columns.ts'
import { AGGREGATES } from './aggregates.ts'
import { FUNCTIONS } from './calls.ts'
import { nameOfItem } from './item-names.ts'
import { WINDOW_FUNCTIONS } from './windows.ts'

export type IsUsed = (column: string) => boolean

export const USES_ALL: IsUsed = () => true

type Order = Pick<FlinkQuery, 'orderBy'>

function listKeys(select: FlinkSelect, { orderBy }: Order): Expression[] {
  const { groupBy, distinctOn = [], windowKeys = [] } = select
  const ofWindows = windowKeys.filter((node) => !canLeaveOut(node, select))
  return [...groupBy, ...distinctOn, ...orderBy.map(({ expression }) => expression), ...ofWindows]
}

/** Adds the columns that a SELECT needs itself to those that its reader uses. */
export function findKeptColumns(select: FlinkSelect, order: Order, isUsed: IsUsed): IsUsed {
  const keys = listKeys(select, order)
  if ((select.isDistinct && !select.distinctOn) || keys.some(({ kind }) => kind === 'number')) return USES_ALL
  return (name) => isUsed(name) || keys.some((key) => key.kind === 'column' && key.name === name)
}

export function withoutUnusedItems(select: FlinkSelect, isKept: IsUsed): FlinkSelect {
  const items = select.items.filter(
    (item) => item.kind !== 'expression' || isKept(nameOfItem(item)) || !canLeaveOut(item.expression, select),
  )
  return { ...select, items }
}

/**
 * Returns whether a SELECT has the same rows without an expression whose value is not needed. An aggregate without GROUP BY
 * decides the number of rows, and so may a function that a view does not know.
 */
export function canLeaveOut(node: Expression, select: FlinkSelect): boolean {
  const isNeutral = (call: Call) => {
    const { name, over } = call
    if (isSubquery(call)) return !mayBeOneGroup(select) || !aggregatesColumns(call.query)
    if (AGGREGATES.has(name)) return over !== undefined || select.groupBy.length > 0
    return FUNCTIONS.has(name) || WINDOW_FUNCTIONS.has(name) || /^([^a-z]|(now|current_date|age|random)$)/.test(name)
  }
  return findParts(node, (part): part is Call => part.kind === 'call' && !isNeutral(part)).length === 0
}

/** Returns false if no further aggregate can make one group of a SELECT's rows. Selecting a column rules that out. */
function mayBeOneGroup({ items, from, joins, groupBy }: FlinkSelect): boolean {
  if (groupBy.length > 0 || (from.kind === 'source' && from.name === ONE_ROW)) return false
  const aliases = [undefined, from.alias, ...joins.map((join) => (join.kind === 'join' ? join.relation : join).alias)]
  return items.every(
    (item) =>
      item.kind === 'expression' && !findColumns(item.expression).some(({ source }) => aliases.includes(source)),
  )
}

/** An aggregate in a subquery belongs to the outer SELECT if it has only columns of that, which names alone do not show. */
function aggregatesColumns(query: FlinkQuery): boolean {
  const matches = (part: Expression): part is Call =>
    isSubquery(part)
      ? aggregatesColumns(part.query)
      : part.kind === 'call' && AGGREGATES.has(part.name) && findColumns(part).length > 0
  return query.selects.some(({ items, where, having }) =>
    [...items.map((item) => (item.kind === 'expression' ? item.expression : undefined)), where, having]
      .concat(query.orderBy.map(({ expression }) => expression))
      .some((node) => node !== undefined && findParts(node, matches).length > 0),
  )
}

/** Returns the columns that a SELECT may use of one of its relations. `isKept` has those of its own. */
export function findUsedColumns(
  select: FlinkSelect,
  order: Order,
  isKept: IsUsed,
  { alias, columnNames }: FlinkRelation,
): IsUsed {
  const names = new Set<string>()
  addNames(select, order, names, false)
  if (columnNames !== undefined || (alias !== undefined && names.has(alias))) return USES_ALL
  const hasStar = select.items.some((item) => item.kind === 'allColumns' && (item.source ?? alias) === alias)
  return (name) => names.has(name) || (hasStar && isKept(name))
}

/** Adds the names of the columns in a SELECT and in the subqueries that can use its rows, and the alias of each whole row. */
function addNames(select: FlinkSelect, order: Order, names: Set<string>, isNested: boolean): void {
  const visitQuery = (query: FlinkQuery) => {
    for (const one of query.selects) addNames(one, query, names, true)
  }
  const visit = (node: Expression): Expression => {
    if (node.kind === 'column') names.add(node.name === '*' ? node.source! : node.name)
    if (isSubquery(node)) visitQuery(node.query)
    if (node.kind === 'call') for (const { expression } of node.orderBy ?? []) visit(expression)
    return mapChildren(node, visit)
  }
  for (const node of [select.where, select.having, ...listKeys(select, order)]) if (node) visit(node)
  for (const item of select.items) {
    if (item.kind === 'expression') visit(item.expression)
    else if (isNested && item.source !== undefined) names.add(item.source)
  }
  for (const join of select.joins) {
    if (join.kind !== 'join') continue
    if (join.on) visit(join.on)
    for (const name of join.using) names.add(name)
    if (join.relation.kind === 'subquery' && join.relation.isLateral) visitQuery(join.relation.query)
  }
}
