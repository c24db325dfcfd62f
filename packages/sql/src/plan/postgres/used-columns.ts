/**
 * Finds from names alone which columns of a subquery its reader may use. The others are left out, so that neither their
 * types nor their migrations concern the view.
 */
import { type Expression, findParts, mapChildren } from '../../syntax/expression.ts'
import type { FlinkQuery, FlinkRelation, FlinkSelect } from '../../syntax/flink/tree.ts'
import { isSubquery } from '../../syntax/postgres/parse-expression.ts'
import type { Call } from '../calls.ts'
import { AGGREGATES } from './aggregates.ts'
import { FUNCTIONS } from './calls.ts'
import { nameOfItem } from './item-names.ts'
import { WINDOW_FUNCTIONS } from './windows.ts'

export type IsUsed = (column: string) => boolean

export const USES_ALL: IsUsed = () => true

type Order = Pick<FlinkQuery, 'orderBy'>

function listKeys({ groupBy, distinctOn = [] }: FlinkSelect, { orderBy }: Order): Expression[] {
  return [...groupBy, ...distinctOn, ...orderBy.map(({ expression }) => expression)]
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

/** An aggregate without GROUP BY decides the number of rows, and so may a function that a view does not know. */
function canLeaveOut(node: Expression, { groupBy }: FlinkSelect): boolean {
  const isNeutral = ({ name, over }: Call) =>
    AGGREGATES.has(name)
      ? over !== undefined || groupBy.length > 0
      : FUNCTIONS.has(name) || WINDOW_FUNCTIONS.has(name) || /^([^a-z]|(now|current_date|age)$)/.test(name)
  return findParts(node, (part): part is Call => part.kind === 'call' && !isNeutral(part)).length === 0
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
